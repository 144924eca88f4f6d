// SPDX-License-Identifier: Apache-2.0

package memory

import "reflect"

// SizeOf estimates the bytes of everything that a value refers to. Shared slices and pointers count once. It
// is for values whose structure is too varied for a formula, and takes time in proportion to their size.
func SizeOf[T any](value T) int {
	return sizer{}.referenced(reflect.ValueOf(value))
}

// sizer contains the addresses that have been counted.
type sizer map[uintptr]bool

// referenced returns the bytes that v refers to, without v itself.
func (s sizer) referenced(v reflect.Value) (n int) {
	switch v.Kind() { //nolint:exhaustive // The other kinds refer to nothing that grows.
	case reflect.String:
		n = v.Len()
	case reflect.Struct:
		for i := range v.NumField() {
			n += s.referenced(v.Field(i))
		}
	case reflect.Interface:
		n = s.whole(v.Elem())
	case reflect.Pointer:
		if s.isNew(v) {
			n = s.whole(v.Elem())
		}
	case reflect.Slice:
		if !s.isNew(v) {
			return 0
		}
		n = v.Cap() * int(v.Type().Elem().Size())
		for i := range v.Len() {
			n += s.referenced(v.Index(i))
		}
	case reflect.Map:
		for key, element := range v.Seq2() {
			n += s.whole(key) + s.whole(element)
		}
	}
	return n
}

// whole returns the bytes of v and of all that it refers to. v is invalid for nil.
func (s sizer) whole(v reflect.Value) int {
	if !v.IsValid() {
		return 0
	}
	return int(v.Type().Size()) + s.referenced(v)
}

// isNew reports whether the target of a pointer or a slice has not been counted, and marks it as counted.
func (s sizer) isNew(v reflect.Value) bool {
	if s[v.Pointer()] {
		return false
	}
	s[v.Pointer()] = true
	return true
}
