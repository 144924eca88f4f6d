// SPDX-License-Identifier: Apache-2.0

package cached

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// WithFastWatches returns a cache constructor that decodes the watch events of the given custom
// resource kinds in two passes over the JSON. client-go needs nine passes, which dominates the
// startup time, because a watch also delivers the initial list.
//
// The options must contain the scheme, the mapper and the HTTP client. The kinds are watched in all
// namespaces and without selectors.
func WithFastWatches(kinds ...runtime.Object) cache.NewCacheFunc {
	fast := map[reflect.Type]bool{}
	for _, kind := range kinds {
		fast[reflect.TypeOf(kind)] = true
	}
	return func(config *rest.Config, o cache.Options) (cache.Cache, error) {
		o.NewInformer = func(lw toolscache.ListerWatcher, empty runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
			if fast[reflect.TypeOf(empty)] {
				lw = &toolscache.ListWatch{
					ListWithContextFunc: toolscache.ToListerWithContext(lw).ListWithContext,
					WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
						return startWatch(ctx, config, &o, empty, options)
					},
				}
			}
			return toolscache.NewSharedIndexInformer(lw, empty, resync, indexers)
		}
		return cache.New(config, o)
	}
}

// startWatch is rest.Request.Watch with an eventDecoder.
func startWatch(ctx context.Context, config *rest.Config, o *cache.Options, empty runtime.Object, options metav1.ListOptions) (watch.Interface, error) {
	gvk, err := apiutil.GVKForObject(empty, o.Scheme)
	if err != nil {
		return nil, fmt.Errorf("cannot determine the kind of %T: %w", empty, err)
	}
	mapping, err := o.Mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
	if err != nil {
		return nil, fmt.Errorf("cannot determine the resource of %s: %w", gvk.Kind, err)
	}
	c, err := apiutil.RESTClientForGVK(gvk, true, false, config, serializer.NewCodecFactory(o.Scheme), o.HTTPClient)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client for %s: %w", gvk.Kind, err)
	}
	options.Watch = true
	body, err := c.Get().Resource(mapping.Resource.Resource).SetHeader("Accept", runtime.ContentTypeJSON).
		SpecificallyVersionedParams(&options, metav1.ParameterCodec, metav1.SchemeGroupVersion).Stream(ctx)
	if utilnet.IsProbableEOF(err) || utilnet.IsTimeout(err) {
		return watch.NewEmptyWatch(), nil // Like client-go, which leaves the retry to the informer.
	}
	if err != nil {
		return nil, err // Not wrapped, because the informer inspects the error.
	}
	events := &eventDecoder{body: body, stream: jsontext.NewDecoder(body, lenient), empty: empty}
	return watch.NewStreamWatcher(events, kerrors.NewClientErrorReporter(http.StatusInternalServerError, http.MethodGet, "ClientWatchDecoding")), nil
}

// lenient accepts the same JSON as client-go, so that one object cannot stop a watch.
var lenient = json.JoinOptions(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))

// eventDecoder implements watch.Decoder for a JSON stream of one kind.
type eventDecoder struct {
	body   io.Closer
	stream *jsontext.Decoder
	empty  runtime.Object
	// event is reused, so that the buffer of its object is allocated only once.
	event struct {
		Type   watch.EventType `json:"type"`
		Object jsontext.Value  `json:"object"`
	}
}

// Decode implements watch.Decoder.
func (d *eventDecoder) Decode() (watch.EventType, runtime.Object, error) {
	d.event.Type, d.event.Object = "", d.event.Object[:0]
	if err := json.UnmarshalDecode(d.stream, &d.event); err != nil {
		return "", nil, readError(err)
	}
	var object runtime.Object
	switch d.event.Type {
	case watch.Added, watch.Modified, watch.Deleted, watch.Bookmark:
		object = d.empty.DeepCopyObject()
	case watch.Error:
		object = &metav1.Status{}
	default:
		return "", nil, fmt.Errorf("cannot decode a watch event of type %q", d.event.Type)
	}
	if err := json.Unmarshal(d.event.Object, object, lenient); err != nil {
		return "", nil, fmt.Errorf("cannot decode the %T in a watch event: %w", object, err)
	}
	object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // Like client-go.
	return d.event.Type, object, nil
}

// readError unwraps the errors that mean a closed connection. watch.StreamWatcher compares them by
// identity, and the informer lists all objects again after any other error.
func readError(err error) error {
	for _, closed := range []error{io.ErrUnexpectedEOF, io.EOF} {
		if errors.Is(err, closed) {
			return closed
		}
	}
	return err
}

// Close implements watch.Decoder.
func (d *eventDecoder) Close() { _ = d.body.Close() }
