# Health checks for Argo CD. This file is a patch: kubectl apply would remove your other settings.
#
#   kubectl -n argocd patch configmap argocd-cm --patch-file argocd-health.yaml
#
# Each kind has its own key, because Argo CD chooses at random between two wildcards that match a kind.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.kea.crossplane.io_KeaReservation: &check |
    if (obj.metadata.annotations or {})["argocd.argoproj.io/ignore-healthcheck"] == "true" then
      return {status = "Healthy"} -- Waves and hooks do not read the annotation themselves.
    end
    local status = obj.status or {}
    local conditions = {}
    for _, c in ipairs(status.conditions or {}) do
      conditions[c.type] = c
    end
    local ready, synced = conditions.Ready or {}, conditions.Synced or {}
    local waiting = {Creating = true, Deleting = true, AwaitingLease = true, AwaitingServer = true, SubnetNotFound = true, NoSubnets = true}
    if synced.reason == "ReconcilePaused" then
      return {status = "Suspended", message = synced.message}
    elseif (status.observedGeneration or ready.observedGeneration) ~= obj.metadata.generation then
      return {status = "Progressing", message = synced.message or "The provider has not applied this generation yet"}
    elseif synced.status == "False" then
      return {status = "Degraded", message = synced.message}
    elseif ready.status == "True" then
      return {status = "Healthy", message = ready.message}
    elseif ready.status == "False" and not waiting[ready.reason] then
      return {status = "Degraded", message = ready.message}
    end
    return {status = "Progressing", message = ready.message}
  resource.customizations.health.kea.crossplane.io_KeaReservation6: *check
  resource.customizations.health.kea.crossplane.io_KeaSubnet: *check
  resource.customizations.health.kea.crossplane.io_KeaSubnet6: *check
  resource.customizations.health.kea.crossplane.io_ProviderConfig: *check
  resource.customizations.health.kea.crossplane.io_ClusterProviderConfig: *check
  resource.customizations.health.vitistack.io_NetworkConfiguration: |
    if (obj.metadata.annotations or {})["argocd.argoproj.io/ignore-healthcheck"] == "true" then
      return {status = "Healthy"} -- Waves and hooks do not read the annotation themselves.
    end
    local status = obj.status or {}
    -- List the values of --accepted-providers here, except with --strict-provider.
    local usesKea = {[""] = true, kea = true, Kea = true, KEA = true, example = true, proxmox = true}
    if not usesKea[obj.spec.provider or ""] then
      return {status = "Healthy"}
    end
    local health = {Ready = "Healthy", Error = "Degraded"}
    return {status = health[status.phase or ""] or "Progressing", message = status.message}
