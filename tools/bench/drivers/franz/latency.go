package main

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// latency sends records to an empty topic at a steady rate, and measures the time until a consumer has each of them.
func latency(o options) result {
	expectStored(o, 0)
	values := makeValues(o.recordBytes)
	producer, consumer := newProducer(o, 0), newConsumer(o, kgo.FetchMaxWait(500*time.Millisecond))
	defer producer.Close()
	defer consumer.Close()
	origin := time.Now()
	// The first eight bytes of a value are replaced with the time at which it is sent.
	send := func(index int) {
		value := slices.Clone(values[index%distinctValues])
		binary.BigEndian.PutUint64(value, uint64(time.Since(origin)))
		producer.Produce(ctx, &kgo.Record{Value: value}, func(_ *kgo.Record, err error) { check(err) })
	}
	var latencies []time.Duration
	connected, finished := make(chan struct{}), make(chan struct{})
	go func() {
		readRecords(o, consumer, 1+o.records, func(record *kgo.Record) {
			latencies = append(latencies, time.Since(origin)-time.Duration(binary.BigEndian.Uint64(record.Value)))
			if len(latencies) == 1 {
				close(connected)
			}
		})
		close(finished)
	}()
	// The first record is not measured, because it waits for both clients to connect.
	send(0)
	<-connected
	measured := measure(o, o.records, func() {
		start := time.Now()
		for index := range o.records {
			time.Sleep(time.Until(start.Add(time.Duration(index) * time.Second / time.Duration(o.rate))))
			send(index)
		}
		<-finished
	})
	check(producer.Flush(ctx))
	expectStored(o, 1+o.records)
	return measured.withLatencies(latencies[1:])
}
