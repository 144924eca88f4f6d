// SPDX-License-Identifier: Apache-2.0

// Package cli contains the commands of the program other than start, and the flags that they share with
// start. The packages below it contain the work of the larger commands.
package cli
