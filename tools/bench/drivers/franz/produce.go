package main

import (
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// produce sends records as fast as one client can batch them.
func produce(o options) result {
	values, storedBefore := makeValues(o.recordBytes), countStored(o)
	producer := newProducer(o, 5*time.Millisecond)
	defer producer.Close()
	measured := measure(o, o.records, func() {
		onResponse := func(_ *kgo.Record, err error) { check(err) }
		for index := range o.records {
			producer.Produce(ctx, &kgo.Record{Value: values[index%distinctValues]}, onResponse)
		}
		check(producer.Flush(ctx))
	})
	expectStored(o, storedBefore+o.records)
	return measured
}

// request sends one record per request. Each client waits for the response before it sends its next record.
func request(o options) result {
	values, storedBefore := makeValues(o.recordBytes), countStored(o)
	send := func(producer *kgo.Client, index int) {
		check(producer.ProduceSync(ctx, &kgo.Record{Value: values[index%distinctValues]}).FirstErr())
	}
	// The first record of each client is not measured, because it waits for the connection and the producer id.
	producers := make([]*kgo.Client, o.clients)
	for index := range producers {
		producers[index] = newProducer(o, 0)
		defer producers[index].Close()
		send(producers[index], index)
	}
	recordsEach := max(1, o.records/o.clients)
	latencies := make([]time.Duration, recordsEach*o.clients)
	measured := measure(o, len(latencies), func() {
		var running sync.WaitGroup
		for client, producer := range producers {
			running.Go(func() {
				for index := client * recordsEach; index < (client+1)*recordsEach; index++ {
					start := time.Now()
					send(producer, index)
					latencies[index] = time.Since(start)
				}
			})
		}
		running.Wait()
	})
	expectStored(o, storedBefore+o.clients+len(latencies))
	return measured.withLatencies(latencies)
}
