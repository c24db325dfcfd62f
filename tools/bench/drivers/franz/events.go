package main

import (
	"fmt"
	"math/rand/v2"
)

// A producer sends this many different values in turn. They are made in advance, so that the client's CPU time goes
// into sending. With values of 1 KB, no value occurs twice in one batch.
const distinctValues = 1024

var eventTypes = []string{"view", "click", "order", "refund"}

// makeValues returns record values that consist of JSON events with random ids. They compress two to four times, as
// production data does, and are the same in every run.
func makeValues(sizeBytes int) [][]byte {
	random := rand.New(rand.NewPCG(1, 2))
	values := make([][]byte, distinctValues)
	for index := range values {
		var value []byte
		for len(value) < sizeBytes {
			value = appendEvent(value, random)
		}
		values[index] = value[:sizeBytes]
	}
	return values
}

func appendEvent(value []byte, random *rand.Rand) []byte {
	return fmt.Appendf(value,
		`{"id":"%016x","user":"user-%d","type":"%s","amount":%d.%02d,"currency":"EUR","time":"2026-01-%02dT%02d:%02d:%02dZ"},`,
		random.Uint64(), random.IntN(100_000), eventTypes[random.IntN(len(eventTypes))], random.IntN(500), random.IntN(100),
		1+random.IntN(28), random.IntN(24), random.IntN(60), random.IntN(60))
}
