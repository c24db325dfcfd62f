//go:build !linux

package main

import "time"

// Only Linux has a CPU clock for other processes. The result then has no CPU time, and the caller measures it.
func cpuTime([]int) time.Duration { return 0 }
