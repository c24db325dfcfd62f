package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

type offsets = map[string]map[int32]kgo.Offset

// steady sends keyed records at a fixed rate from several producers, and each of several groups reads them. The topic
// may have older records. A line is printed before and after the measured part, so that the caller can read CPU times.
func steady(o options) result {
	values := makeValues(o.recordBytes)
	primer := newProducer(o, 0, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	ends := must(kadm.NewClient(primer).ListEndOffsets(ctx, o.topic))
	check(ends.Error())
	origin := time.Now()
	var isMeasuring atomic.Bool
	readers := make([]*groupReader, o.groups)
	for index := range readers {
		group := fmt.Sprintf("%s-%d-%d", o.topic, origin.UnixNano(), index)
		// The groups commit nothing, because the offsets of 10,000 partitions exceed the size of a batch.
		client := newConsumer(o, kgo.ConsumerGroup(group), kgo.DisableAutoCommit(), kgo.FetchMaxWait(500*time.Millisecond),
			kgo.AdjustFetchOffsetsFn(func(context.Context, offsets) (offsets, error) { return ends.KOffsets(), nil }))
		readers[index] = &groupReader{values: values, client: client}
		go readers[index].readSteadily(ends[o.topic], origin, &isMeasuring)
	}
	sent := 0
	send := func(producer *kgo.Client, partition int32, due time.Duration) {
		value := slices.Clone(values[sent%distinctValues])
		binary.BigEndian.PutUint64(value, uint64(sent))
		binary.BigEndian.PutUint64(value[8:], uint64(due))
		record := &kgo.Record{Key: fmt.Append(nil, "user-", sent), Value: value, Partition: partition}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { check(err) })
		sent++
	}
	producers := make([]*kgo.Client, o.clients)
	for index := range producers {
		producers[index] = newProducer(o, 5*time.Millisecond, kgo.RecordPartitioner(kgo.StickyKeyPartitioner(nil)))
	}
	sendSteadily := func(count int) {
		start := time.Since(origin)
		for index := range count {
			due := start + time.Duration(index)*time.Second/time.Duration(o.rate)
			time.Sleep(due - time.Since(origin))
			send(producers[index%len(producers)], 0, due)
		}
		for _, reader := range readers {
			reader.waitFor(sent)
		}
	}

	// Before the measurement, every partition gets a record, and every producer connects.
	for partition := range ends[o.topic] {
		send(primer, partition, 0)
	}
	check(primer.Flush(ctx))
	sendSteadily(o.rate)
	isMeasuring.Store(true)
	count := int(o.seconds * float64(o.rate))
	fmt.Println("measuring")
	measured := measure(o, count, func() { sendSteadily(count) })
	fmt.Println("measured")
	var latencies []time.Duration
	for _, reader := range readers {
		latencies = append(latencies, reader.latencies...)
		reader.client.Close()
	}
	ends.Each(func(end kadm.ListedOffset) { sent += int(end.Offset) })
	expectStored(o, sent)
	return measured.withLatencies(latencies)
}

// readSteadily requires every offset after `starts` once, with the content that was sent.
func (r *groupReader) readSteadily(starts map[int32]kadm.ListedOffset, origin time.Time, isMeasuring *atomic.Bool) {
	counts := map[int32]int64{}
	for {
		fetches := r.client.PollFetches(ctx)
		if fetches.IsClientClosed() {
			return
		}
		check(fetches.Err())
		now := time.Since(origin)
		fetches.EachRecord(func(record *kgo.Record) {
			expected := r.values[binary.BigEndian.Uint64(record.Value)%distinctValues]
			if record.Offset != starts[record.Partition].Offset+counts[record.Partition] || !bytes.Equal(record.Value[stampBytes:], expected[stampBytes:]) {
				fail("partition %d returned a wrong record at offset %d", record.Partition, record.Offset)
			}
			counts[record.Partition]++
			if isMeasuring.Load() {
				r.latencies = append(r.latencies, now-time.Duration(binary.BigEndian.Uint64(record.Value[8:])))
			}
			r.received.Add(1)
		})
	}
}
