// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"errors"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WriteError returns the error of a write to the API server, in a form for which kerrors.IsConflict
// is true only if an optimistic lock failed. Controllers retry such a conflict without reporting it.
// An admission webhook can also refuse a request with HTTP 409, as the webhook for Crossplane's Usages does,
// and such a refusal lasts until a user acts.
func WriteError(err error) error {
	if kerrors.IsConflict(err) && kerrors.ReasonForError(err) != metav1.StatusReasonConflict {
		return errors.New(err.Error())
	}
	return err
}
