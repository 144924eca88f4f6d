// SPDX-License-Identifier: Apache-2.0

package cached

import (
	"hash/maphash"
	"reflect"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Share is an informer transform that reduces memory use. It drops managedFields, which is safe
// because the API server keeps them when an update omits them. It also makes the object share its
// strings, slices, maps and pointers with recent objects that contain equal values, and drops the
// spare capacity that the decoder leaves in slices. Objects in a cache must not be modified, so the
// sharing is invisible.
func Share(o any) (any, error) {
	object, ok := o.(metav1.Object)
	// client-go transforms the objects of a streamed list twice, the second time in random order. A
	// second pass would separate values that only neighboring objects have in common.
	if !ok || object.GetManagedFields() == nil {
		return o, nil
	}
	object.SetManagedFields(nil)
	recent.mu.Lock()
	defer recent.mu.Unlock()
	recent.share(reflect.ValueOf(o).Elem())
	return o, nil
}

// Share remembers two strings and two other values per slot. Each value has at most maxSize bytes,
// which limits the memory that deleted objects leave behind.
const (
	slots   = 2048
	maxSize = 1024
)

// recentValues stores values by their hash. A value replaces the older value in its slot, so
// common values are found again, and unique values such as names cost no additional memory. Package
// unique would allocate an entry for each value, and does not support slices and maps.
type recentValues struct {
	mu      sync.Mutex // guards the fields below
	strings [slots]slot[string]
	// others contains slices, maps and pointers.
	others [slots]slot[any]
}

var recent recentValues

// A slot has room for two values, because two common values with the same slot would keep replacing each other.
type slot[T any] struct{ newer, older T }

// push makes a value the newer one.
func (s *slot[T]) push(value T) { *s = slot[T]{newer: value, older: s.newer} }

// share replaces the contents of v with equal values that share memory. v must be settable.
func (r *recentValues) share(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if v.Len() > 0 && v.Len() <= maxSize {
			r.shareString(v)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				r.share(field)
			}
		}
	case reflect.Pointer, reflect.Slice, reflect.Map:
		if !v.IsNil() {
			r.shareReference(v)
		}
	}
}

func (r *recentValues) shareReference(v reflect.Value) {
	size := 0
	slot := &r.others[hashOf(v, &size)%slots]
	if size > maxSize {
		r.shareElements(v)
		return
	}
	switch {
	case reflect.DeepEqual(slot.newer, v.Interface()):
	case reflect.DeepEqual(slot.older, v.Interface()):
		slot.push(slot.older)
	default:
		r.shareElements(v)
		slot.push(v.Interface())
	}
	v.Set(reflect.ValueOf(slot.newer))
}

func (r *recentValues) shareString(v reflect.Value) {
	slot := &r.strings[maphash.String(seed, v.String())%slots]
	switch v.String() {
	case slot.newer:
	case slot.older:
		slot.push(slot.older)
	default:
		slot.push(v.String())
	}
	v.SetString(slot.newer)
}

// shareElements shares the elements of a pointer, slice or map in place.
func (r *recentValues) shareElements(v reflect.Value) {
	switch t := v.Type(); v.Kind() {
	case reflect.Pointer:
		r.share(v.Elem())
	case reflect.Slice:
		if v.Cap() > v.Len() {
			exact := reflect.MakeSlice(t, v.Len(), v.Len())
			reflect.Copy(exact, v)
			v.Set(exact)
		}
		for i := range v.Len() {
			r.share(v.Index(i))
		}
	default: // A map. Storing an entry again also replaces its key.
		key := reflect.New(t.Key()).Elem()
		value := reflect.New(t.Elem()).Elem()
		for entry := v.MapRange(); entry.Next(); {
			key.SetIterKey(entry)
			value.SetIterValue(entry)
			r.share(key)
			r.share(value)
			v.SetMapIndex(key, value)
		}
	}
}

// hashOf returns a hash that is the same for deeply equal values. It increases size by the
// approximate number of bytes that v references.
func hashOf(v reflect.Value, size *int) uint64 {
	sum := uint64(v.Kind())
	add := func(part reflect.Value) { sum = maphash.Comparable(seed, [2]uint64{sum, hashOf(part, size)}) }
	switch v.Kind() {
	case reflect.String:
		*size += v.Len()
		return maphash.String(seed, v.String())
	case reflect.Int32, reflect.Int64:
		return maphash.Comparable(seed, v.Int())
	case reflect.Bool:
		return maphash.Comparable(seed, v.Bool())
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() && v.Type() != locationType {
			add(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			add(v.Field(i))
		}
	case reflect.Slice:
		*size += v.Len() * int(v.Type().Elem().Size())
		for i := range v.Len() {
			add(v.Index(i))
		}
	case reflect.Map:
		*size += v.Len() * int(v.Type().Key().Size()+v.Type().Elem().Size())
		for entry := v.MapRange(); entry.Next(); {
			sum += hashOf(entry.Key(), size) ^ hashOf(entry.Value(), size) // The order is random.
		}
	}
	return sum
}

// locationType is not hashed, because package time initializes the local time zone lazily.
var locationType = reflect.TypeFor[*time.Location]()
