// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/ast"
	"go/build"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

const keaCommandsPage = "docs/reference/servers.md"

// TestKeaCommands checks that the reference lists exactly the commands that kea.Client sends to each daemon.
func TestKeaCommands(t *testing.T) {
	common := constantCommands(t)
	for column, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		t.Run(family.Daemon(), func(t *testing.T) {
			sent := daemonSpecificCommands(t, family)
			for _, command := range common {
				sent.Insert(family.Name(command))
			}
			documented := documentedCommands(t, column)
			for _, command := range sets.List(sent.Difference(documented)) {
				t.Errorf("the provider sends %s: add the command to %s", command, keaCommandsPage)
			}
			for _, command := range sets.List(documented.Difference(sent)) {
				t.Errorf("the provider does not send %s: remove the command from %s", command, keaCommandsPage)
			}
		})
	}
}

// documentedCommands returns the commands in one column of the reference's tables.
func documentedCommands(t *testing.T, column int) sets.Set[string] {
	t.Helper()
	const title = "\n## Kea commands\n"
	_, section, found := strings.Cut(pages(t)[keaCommandsPage], title)
	if !found {
		t.Fatalf("%s has no heading %q", keaCommandsPage, title)
	}
	section, _, _ = strings.Cut(section, "\n## ")

	commands := sets.New[string]()
	for line := range strings.Lines(section) {
		row, isRow := strings.CutPrefix(line, "|")
		if !isRow {
			continue
		}
		cells := strings.Split(row, "|")
		for _, match := range inline.FindAllStringSubmatch(cells[column], -1) {
			commands.Insert(match[1])
		}
	}
	return commands
}

// daemonSpecificMethods are the methods of kea.Client whose commands depend on the daemon.
var daemonSpecificMethods = sets.New("EndLease", "LeasesOf", "ReservationsByID")

// daemonSpecificCommands calls the daemonSpecificMethods, and returns the commands that the fake Kea receives.
func daemonSpecificCommands(t *testing.T, family kea.Family) sets.Set[string] {
	t.Helper()
	const device = "02:00:00:00:00:01"
	subnet := "192.0.2.0/24"
	if family == kea.DHCPv6 {
		subnet = "2001:db8::/64"
	}
	address := netip.MustParsePrefix(subnet).Addr().Next()
	server := keatest.New(t, keatest.Options{DHCPv6: family == kea.DHCPv6})
	server.SetSubnets(keatest.Subnet(1, subnet))
	server.AddLease(kea.Lease{IPAddress: address, SubnetID: 1, HWAddress: kea.HWAddress(device), DUID: device, CLTT: time.Now()})
	client, err := kea.NewClient(server.ClientConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	lease, err := client.LeaseOfAddress(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	if err := client.EndLease(t.Context(), lease); err != nil {
		t.Fatal(err)
	}
	for idType := kea.TypeHWAddress; idType <= kea.TypeFlexID; idType++ {
		id := kea.Identifier{Type: idType, Value: device}
		if !client.CanLookUpLeases(id) {
			continue
		}
		if _, err := client.LeasesOf(t.Context(), id); err != nil {
			t.Fatal(err)
		}
	}

	// UpdateReservation decides whether to call ReservationsByID.
	reservation := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(device), Hostname: "machine"}
	if err := client.AddReservation(t.Context(), kea.TargetMemory, reservation); err != nil {
		t.Fatal(err)
	}
	if err := client.UpdateReservation(t.Context(), kea.TargetMemory, reservation); err != nil {
		t.Fatal(err)
	}
	return sets.KeySet(server.Commands())
}

// constantCommands returns the DHCPv4 names of the commands in package kea, outside the daemonSpecificMethods.
func constantCommands(t *testing.T) []string {
	t.Helper()
	positions := token.NewFileSet()
	files, info := loadKeaPackage(t, positions)
	var commands []string
	visit := func(node ast.Node) bool {
		if function, ok := node.(*ast.FuncDecl); ok {
			// send only translates the command to the client's family.
			return function.Name.Name != "send" && !daemonSpecificMethods.Has(function.Name.Name)
		}
		command := commandIn(info, node)
		if command == nil || isForwarded(info, command) {
			return true
		}
		value := info.Types[command].Value
		if value == nil {
			t.Fatalf("%s: the command is not a constant: add the method to daemonSpecificMethods and daemonSpecificCommands", positions.Position(command.Pos()))
		}
		commands = append(commands, constant.StringVal(value))
		return true
	}
	for _, file := range files {
		ast.Inspect(file, visit)
	}
	return commands
}

// commandIn returns the expression with which a node sets the command of a request, or nil.
func commandIn(info *types.Info, node ast.Node) ast.Expr {
	switch node := node.(type) {
	case *ast.KeyValueExpr: // request{Command: command}
		if key, ok := node.Key.(*ast.Ident); ok && isCommandField(info, key) {
			return node.Value
		}
	case *ast.AssignStmt: // req.Command = command
		if field, ok := node.Lhs[0].(*ast.SelectorExpr); ok && isCommandField(info, field.Sel) {
			return node.Rhs[0]
		}
	case *ast.CallExpr: // c.hosts(ctx, command, ...)
		return commandArgument(info, node)
	}
	return nil
}

// commandArgument returns the argument for a parameter named command, or nil. It ignores functions without
// a context, which only format errors and limits.
func commandArgument(info *types.Info, call *ast.CallExpr) ast.Expr {
	signature, ok := info.TypeOf(call.Fun).(*types.Signature)
	if !ok {
		return nil
	}
	parameters := signature.Params()
	if parameters.Len() == 0 || parameters.At(0).Name() != "ctx" {
		return nil
	}
	for i := range parameters.Len() {
		if parameters.At(i).Name() == "command" {
			return call.Args[i]
		}
	}
	return nil
}

// isCommandField reports whether a name refers to the field Command of the type request.
func isCommandField(info *types.Info, name *ast.Ident) bool {
	object := info.Uses[name]
	if object == nil || name.Name != "Command" {
		return false
	}
	request := object.Pkg().Scope().Lookup("request")
	field, _ := types.LookupSelection(request.Type(), false, object.Pkg(), name.Name)
	return object == field.Obj()
}

// isForwarded reports whether an expression only passes on a command that commandIn finds elsewhere.
func isForwarded(info *types.Info, command ast.Expr) bool {
	switch command := command.(type) {
	case *ast.SelectorExpr:
		return isCommandField(info, command.Sel)
	case *ast.Ident:
		variable, ok := info.Uses[command].(*types.Var)
		return ok && variable.Kind() == types.ParamVar && command.Name == "command"
	default:
		return false
	}
}

// loadKeaPackage parses package kea, and resolves the names that the package declares.
func loadKeaPackage(t *testing.T, positions *token.FileSet) ([]*ast.File, *types.Info) {
	t.Helper()
	pkg, err := build.ImportDir(filepath.Join(root, "internal", "kea"), 0)
	if err != nil {
		t.Fatal(err)
	}
	files := make([]*ast.File, 0, len(pkg.GoFiles))
	for _, name := range pkg.GoFiles {
		file, err := parser.ParseFile(positions, filepath.Join(pkg.Dir, name), nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	info := &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Uses:  map[*ast.Ident]types.Object{},
	}
	// Loading the imports is slow, and no command depends on them. Their absence causes errors.
	config := types.Config{Error: func(error) {}}
	_, _ = config.Check(pkg.Name, positions, files, info)
	return files, info
}
