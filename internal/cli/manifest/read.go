// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Options configure Read.
type Options struct {
	Kinds lifecycle.Kinds
	// Recursive includes the subdirectories of a directory.
	Recursive bool
	// Stdin is read for the path "-".
	Stdin io.Reader
	// Namespace is used for resources without a namespace. "" means "default". EnforceNamespace
	// rejects the resources of other namespaces, as kubectl does if --namespace is set.
	Namespace        string
	EnforceNamespace bool
	// Stored contains the resources in the cluster, if there is one. The manifest of a stored
	// resource is validated as an update.
	Stored map[Key]lifecycle.Resource
}

// A Key identifies a managed resource.
type Key struct{ Kind, Namespace, Name string }

// KeyOf returns the key of a managed resource.
func KeyOf(r lifecycle.Resource) Key {
	return Key{lifecycle.KindName(r), r.GetNamespace(), r.GetName()}
}

// String returns for example "KeaSubnet default/office".
func (k Key) String() string { return k.Kind + " " + k.Namespace + "/" + k.Name }

// An Object is a valid managed resource with its defaults, and without a status.
type Object struct {
	Resource lifecycle.Resource
	Source   Source

	origin *origin
}

// CheckUpdate returns the reasons why the API server would refuse to apply the object to a stored resource.
func (o Object) CheckUpdate(k lifecycle.Kind, stored lifecycle.Resource) (problems []Problem) {
	s, _ := schemaOf(k) // Read has loaded the schema.
	object := unstructured(o.Resource)
	delete(object, "metadata")
	delete(object, "status")
	for _, message := range s.validate(object, stored) {
		problems = append(problems, Problem{
			Source:  o.Source,
			Message: k.Info().Name + " " + o.Resource.GetName() + ": " + message,
			path:    message,
			origin:  o.origin,
		})
	}
	return problems
}

// Manifests is the content of the input.
type Manifests struct {
	// Objects are in the order of the input.
	Objects []Object
	// OtherKinds counts the skipped objects by kind.
	OtherKinds map[string]int
}

// A Problem is a mistake in a document. Its message may contain any text from the document.
type Problem struct {
	// Source has the line of the field concerned.
	Source  Source
	Message string

	// path begins with the path of the field.
	path   string
	origin *origin
}

// String returns the source and the message.
func (p Problem) String() string { return p.Source.String() + ": " + p.Message }

// InvalidError lists the problems of all documents.
type InvalidError struct{ Problems []Problem }

// Invalid returns the error for some problems.
func Invalid(problems []Problem) *InvalidError {
	locate(problems)
	return &InvalidError{problems}
}

// Error counts the problems.
func (e *InvalidError) Error() string {
	if len(e.Problems) == 1 {
		return "the manifests have 1 problem, so nothing was planned"
	}
	return fmt.Sprintf("the manifests have %d problems, so nothing was planned", len(e.Problems))
}

// Read reads files, directories and standard input. It returns an *InvalidError if kubectl or the
// API server would reject a document, or if two documents define the same resource.
func Read(paths []string, o Options) (Manifests, error) {
	documents, err := readDocuments(paths, o)
	if err != nil {
		return Manifests{}, err
	}
	if len(documents) == 0 {
		return Manifests{}, errors.New("the input contains no objects: check the argument of -f")
	}
	compiled := map[string]*schema{}
	for _, k := range o.Kinds {
		if compiled[k.Info().Name], err = schemaOf(k); err != nil {
			return Manifests{}, err
		}
	}

	var decoders []*decoder
	var running sync.WaitGroup
	for part := range slices.Chunk(documents, len(documents)/runtime.GOMAXPROCS(0)+1) {
		d := &decoder{Options: o, schemas: compiled, out: Manifests{OtherKinds: map[string]int{}}}
		decoders = append(decoders, d)
		running.Go(func() {
			for _, doc := range part {
				d.decode(doc)
			}
		})
	}
	running.Wait()

	out := Manifests{OtherKinds: map[string]int{}}
	var problems []Problem
	for _, d := range decoders {
		out.Objects = append(out.Objects, d.out.Objects...)
		problems = append(problems, d.problems...)
		for kind, n := range d.out.OtherKinds {
			out.OtherKinds[kind] += n
		}
	}
	problems = append(problems, duplicates(out.Objects)...)
	if len(problems) > 0 {
		return Manifests{}, Invalid(problems)
	}
	return out, nil
}

// readDocuments returns the documents of all files. A file that is named twice is read once.
func readDocuments(paths []string, o Options) ([]document, error) {
	var documents []document
	seen := map[string]bool{}
	left := budget(maxBytes)
	for _, path := range paths {
		files, err := expand(path, o.Recursive)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			if seen[filepath.Clean(file)] {
				continue
			}
			seen[filepath.Clean(file)] = true
			data, err := readFile(file, o.Stdin, &left)
			if err != nil {
				return nil, err
			}
			if file == Stdin {
				file = "<stdin>"
			}
			found, err := split(file, data, &left)
			if err != nil {
				return nil, err
			}
			documents = append(documents, found...)
			if len(documents) > maxDocuments {
				return nil, errTooMany
			}
		}
	}
	return documents, nil
}

// duplicates finds resources that are defined twice. kubectl would silently apply the later
// definition over the earlier one.
func duplicates(objects []Object) (problems []Problem) {
	first := make(map[Key]int, len(objects))
	for i, o := range objects {
		key := KeyOf(o.Resource)
		if j, defined := first[key]; defined {
			problems = append(problems, Problem{
				Source:  o.Source,
				Message: fmt.Sprintf("%s is also defined in %s: rename or remove one of them", key, objects[j].Source),
			})
			continue
		}
		first[key] = i
	}
	return problems
}
