// SPDX-License-Identifier: Apache-2.0

// Command provider runs provider-kea, a Crossplane provider that manages host reservations and
// subnets in ISC Kea.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
	kongcompletion "github.com/jotaen/kong-completion"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/vitistack/provider-kea/internal/cli"
	"github.com/vitistack/provider-kea/internal/controller"
)

type commandLine struct {
	Kubeconfig  cli.KubeconfigFlag `placeholder:"FILE" help:"Path of the kubeconfig file. The default is KUBECONFIG, then the pod's service account, then ~/.kube/config."`
	Context     cli.ContextFlag    `placeholder:"NAME" help:"Context of the kubeconfig file. The default is its current context."`
	ShowVersion kong.VersionFlag   `name:"version" help:"Print the version and exit."`

	Start   startCommand       `cmd:"" default:"withargs" example:"start --leader-election" help:"Run the controllers. This is the default in pods and scripts, and if KEA_URL is set."`
	Doctor  cli.DoctorCommand  `cmd:"" example:"doctor --kea-url unix:///run/kea/kea4-ctrl-socket" help:"Check whether the provider will work with Kea servers, and find mistakes in their configuration. Changes nothing."`
	Explain cli.ExplainCommand `cmd:"" example:"explain 52:54:00:12:34:56 --kea-url http://kea1.example.com:8000" help:"Show why a machine gets its address. Changes nothing."`
	List    cli.ListCommand    `cmd:"" example:"list --kea-url http://kea1.example.com:8000 --subnet 10.1.20.0/24" help:"List the reserved and leased addresses, or the subnets. Changes nothing."`
	Import  cli.ImportCommand  `cmd:"" example:"import --kea-url http://kea1.example.com:8000 --namespace dhcp" help:"Print manifests for the subnets and reservations in Kea. Changes nothing."`
	Plan    cli.PlanCommand    `cmd:"" example:"plan --kea-url http://kea1.example.com:8000 -f kea.yaml --prune" help:"Show what the provider would create, adopt, change or delete in Kea. Changes nothing."`
	Orphans cli.OrphansCommand `cmd:"" example:"orphans --provider-config ClusterProviderConfig/default" help:"List the reservations or subnets in Kea whose owning resource no longer exists. Changes nothing."`
	Lease   cli.LeaseCommand   `cmd:"" example:"lease delete 10.1.20.15 --provider-config ClusterProviderConfig/default" help:"Delete leases, or move them to another subnet. Apart from start, only this command writes to Kea."`
	Version versionCommand     `cmd:"" example:"version" help:"Print the version and exit."`

	Help       helpCommand       `cmd:"" example:"help plan" help:"Show the commands, or the flags of one command."`
	Completion completionCommand `cmd:"" example:"completion bash" help:"Show how to enable tab completion in bash, zsh or fish."`

	Helm cli.HelmCommands `embed:"" group:"helm"`
}

type versionCommand struct{}

// Run prints the versions of the provider and of Go.
func (versionCommand) Run() error {
	_, err := fmt.Fprintln(os.Stdout, versionLine())
	return err
}

func versionLine() string { return "provider-kea " + programVersion() + " " + runtime.Version() }

func newParser() *kong.Kong {
	parser := kong.Must(&commandLine{},
		kong.Vars{"version": versionLine()},
		kong.Name(cli.ProgramName()),
		kong.Description("A Crossplane provider that manages DHCPv4 and DHCPv6 host reservations and subnets in ISC Kea.\n\n"+
			"Configure the Kea servers with a ClusterProviderConfig, or with KEA_URL and the other environment variables in docs/reference/environment.md."),
		kong.ShortUsageOnError(),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, FlagsLast: true}),
		helpGroups,
		kong.BindToProvider(commandContext),
		kong.Bind(controller.Kinds),
	)
	addExamples(parser.Model.Name, parser.Model.Children)
	if cli.ProgramName() == cli.PluginName {
		parser.Model.DefaultCmd = nil // kubectl kea with only flags must not start a second provider.
	}
	return parser
}

func addExamples(program string, commands []*kong.Node) {
	for _, command := range commands {
		command.Detail = "Example:\n\n\t" + program + " " + command.Tag.Get("example")
		addExamples(program, command.Children)
	}
}

// commandContext returns the context of the selected command. Only the controllers shut down gracefully.
func commandContext(parsed *kong.Context) context.Context {
	if parsed.Selected().Name == "start" {
		return ctrl.SetupSignalHandler()
	}
	cli.ExitOnSignal()
	return context.Background()
}

func main() {
	parser := newParser()
	kongcompletion.Register(parser) // It exits if a shell has asked for completions.
	cli.IgnoreKubeconfigInWorkingDirectory()
	args := arguments()
	fromFile, environmentErr := prepareEnvironment(args)
	ctx, err := parse(parser, args)
	if parseErr, ok := errors.AsType[*kong.ParseError](err); ok {
		ctx = parseErr.Context
		err = withArgumentHint(ctx, err)
	}
	switch {
	case environmentErr != nil:
		err = environmentErr
	case err == nil:
		if err = checkRanges(ctx); err == nil {
			err = ctx.Run()
		}
	}
	err = withDotEnvHint(err, fromFile)
	if err != nil && reportsByStatus(ctx) {
		os.Exit(cli.ExitStatusOf(os.Stderr, err))
	}
	parser.FatalIfErrorf(err)
}

// parse parses a command line. Kong takes a misspelled command for an argument of the default command, and
// suggests the correct name only without a default command.
func parse(parser *kong.Kong, args []string) (*kong.Context, error) {
	ctx, err := parser.Parse(args)
	if isUnexpectedArgument(err) && !strings.HasPrefix(args[0], "-") {
		parser.Model.DefaultCmd = nil
		return parser.Parse(args)
	}
	return ctx, err
}

func isUnexpectedArgument(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), "unexpected argument")
}

// withArgumentHint adds the probable remedy to the error for an unexpected positional argument.
func withArgumentHint(ctx *kong.Context, err error) error {
	if ctx == nil || ctx.Selected() == nil || !isUnexpectedArgument(err) {
		return err
	}
	switch commandName(ctx) {
	case "plan":
		return fmt.Errorf("%w: name a file with -f, and a server with --kea-url", err)
	case "lease":
		return fmt.Errorf("%w: %s lease --help lists the arguments", err, cli.ProgramName())
	case "doctor", "explain", "import", "list":
		return fmt.Errorf("%w: name a server with --kea-url", err)
	default:
		return fmt.Errorf("%w: %s --help lists the commands", err, cli.ProgramName())
	}
}

// reportsByStatus reports whether the selected command reserves exit status 1 for its findings.
func reportsByStatus(ctx *kong.Context) bool {
	if ctx == nil || ctx.Selected() == nil {
		return false
	}
	return slices.Contains([]string{"doctor", "explain", "import", "lease", "list", "plan"}, commandName(ctx))
}

// commandName returns the name of the selected command, without its subcommand.
func commandName(ctx *kong.Context) string {
	command := ctx.Selected()
	for command.Parent.Type == kong.CommandNode {
		command = command.Parent
	}
	return command.Name
}

// version is set by the linker in release builds. Use programVersion, which works in every build.
var version string

func programVersion() string {
	info, _ := debug.ReadBuildInfo()
	return versionOf(version, info)
}

// versionOf returns set if it is not empty, then the module version in info (which Go derives from
// go install or from the commit), and "dev" otherwise. info may be nil.
func versionOf(set string, info *debug.BuildInfo) string {
	switch {
	case set != "":
		return set
	case info != nil && info.Main.Version != "" && info.Main.Version != "(devel)":
		return info.Main.Version
	default:
		return "dev"
	}
}
