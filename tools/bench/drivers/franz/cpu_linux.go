package main

import (
	"syscall"
	"time"
	"unsafe"
)

// cpuTime returns the CPU time of all threads of the processes. It reads their CPU clocks, because /proc counts in
// steps of 10 ms, which is a tenth of some measurements.
func cpuTime(pids []int) time.Duration {
	var total time.Duration
	for _, pid := range pids {
		// This is the clock id that clock_getcpuclockid(3) computes.
		clock := ^pid<<3 | 2
		var used syscall.Timespec
		if _, _, errno := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&used)), 0); errno != 0 {
			fail("cannot read the CPU time of process %d: %v", pid, errno)
		}
		total += time.Duration(used.Nano())
	}
	return total
}
