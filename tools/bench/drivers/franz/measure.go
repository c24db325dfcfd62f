package main

import (
	"slices"
	"time"
)

type result struct {
	Records          int     `json:"records"`
	Seconds          float64 `json:"seconds"`
	BrokerCPUSeconds float64 `json:"brokerCpuSeconds,omitempty"`
	BacklogSeconds   float64 `json:"backlogSeconds,omitempty"`
	P50Ms            float64 `json:"p50Ms,omitempty"`
	P99Ms            float64 `json:"p99Ms,omitempty"`
	P999Ms           float64 `json:"p999Ms,omitempty"`
}

// measure runs the work, and reports its duration and the CPU time that the brokers used meanwhile.
func measure(o options, records int, work func()) result {
	cpuBefore, start := cpuTime(o.brokerPids), time.Now()
	work()
	seconds := time.Since(start).Seconds()
	return result{Records: records, Seconds: seconds, BrokerCPUSeconds: (cpuTime(o.brokerPids) - cpuBefore).Seconds()}
}

func (r result) withLatencies(latencies []time.Duration) result {
	slices.Sort(latencies)
	percentileMs := func(share float64) float64 { return latencies[int(float64(len(latencies)-1)*share)].Seconds() * 1000 }
	r.P50Ms, r.P99Ms, r.P999Ms = percentileMs(0.5), percentileMs(0.99), percentileMs(0.999)
	return r
}
