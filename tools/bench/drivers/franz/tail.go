package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// The first bytes of a value are replaced with its sequence number and the time at which it is due.
	stampBytes = 16
	// At full load the producer stays within this many records of the slowest group, so that all groups are at the tail.
	lagRecordsMax = 10_000
	stallTimeout  = time.Minute
	// At a steady rate, latencies count only after this time. Before it, partitions get their first records and the
	// groups send their first fetches.
	leadIn = time.Second
)

// tail sends records to an empty topic, and each of several consumer groups reads all of them as they arrive. The
// producer stops after `seconds`, or when one more group has read the `records` of the topic `backlog`, or else after
// it has sent `records`.
func tail(o options) result {
	// Rare garbage collections keep the clients' own pauses out of the latencies.
	debug.SetGCPercent(800)
	values := makeValues(o.recordBytes)
	producer := newProducer(o, 5*time.Millisecond)
	defer producer.Close()
	readers := make([]*groupReader, o.groups)
	for index := range readers {
		readers[index] = newGroupReader(o, o.topic, values)
	}
	for _, reader := range readers {
		<-reader.assigned
	}

	start := time.Now()
	for _, reader := range readers {
		go reader.read(start, o.rate > 0)
	}
	var backlogSeconds float64
	var isBacklogRead atomic.Bool
	if o.backlog != "" {
		go func() {
			time.Sleep(leadIn)
			reader := newGroupReader(o, o.backlog, values)
			<-reader.assigned
			assigned := time.Now()
			go reader.read(start, false)
			reader.waitFor(o.records)
			backlogSeconds = time.Since(assigned).Seconds()
			isBacklogRead.Store(true)
		}()
	}
	duration := time.Duration(o.seconds * float64(time.Second))
	if o.rate > 0 {
		duration += leadIn
	}
	isOver := func(sent int) bool {
		if o.backlog != "" {
			return isBacklogRead.Load()
		}
		if o.seconds > 0 {
			return time.Since(start) > duration
		}
		return sent == o.records
	}

	sent := 0
	onResponse := func(_ *kgo.Record, err error) { check(err) }
	for ; !isOver(sent); sent++ {
		// Latency counts from the time at which a record is due, so that a producer that is held up cannot hide the delay.
		var due time.Duration
		if o.rate > 0 {
			due = time.Duration(sent) * time.Second / time.Duration(o.rate)
			for time.Since(start) < due {
				time.Sleep(time.Millisecond)
			}
		} else {
			for _, reader := range readers {
				reader.waitFor(sent - lagRecordsMax)
			}
		}
		value := slices.Clone(values[sent%distinctValues])
		binary.BigEndian.PutUint64(value, uint64(sent))
		binary.BigEndian.PutUint64(value[8:], uint64(due))
		producer.Produce(ctx, &kgo.Record{Value: value}, onResponse)
	}
	check(producer.Flush(ctx))
	for _, reader := range readers {
		reader.waitFor(sent)
	}
	measured := result{Records: sent, Seconds: time.Since(start).Seconds(), BacklogSeconds: backlogSeconds}
	expectStored(o, sent)
	var latencies []time.Duration
	for _, reader := range readers {
		latencies = append(latencies, reader.latencies...)
	}
	if len(latencies) == 0 {
		return measured
	}
	return measured.withLatencies(latencies)
}

// groupReader is the only member of a new group. It requires each record once, with the content that was sent.
type groupReader struct {
	client    *kgo.Client
	values    [][]byte
	assigned  chan struct{}
	received  atomic.Int64
	latencies []time.Duration
}

var groupCount atomic.Int32

func newGroupReader(o options, topic string, values [][]byte) *groupReader {
	reader := &groupReader{values: values, assigned: make(chan struct{})}
	onAssigned := sync.OnceFunc(func() { close(reader.assigned) })
	group := kgo.ConsumerGroup(fmt.Sprintf("%s-%d", o.topic, groupCount.Add(1)))
	o.topic = topic
	reader.client = newConsumer(o, group, kgo.OnPartitionsAssigned(
		func(context.Context, *kgo.Client, map[string][]int32) { onAssigned() }))
	return reader
}

func (r *groupReader) read(start time.Time, measuresLatency bool) {
	nextOffsets := map[int32]int64{}
	lowestNext := map[int32]uint64{}
	for {
		fetches := r.client.PollFetches(ctx)
		check(fetches.Err())
		now := time.Since(start)
		fetches.EachPartition(func(fetched kgo.FetchTopicPartition) {
			offset, lowest := nextOffsets[fetched.Partition], lowestNext[fetched.Partition]
			for _, record := range fetched.Records {
				sequence := binary.BigEndian.Uint64(record.Value)
				expected := r.values[sequence%distinctValues]
				if record.Offset != offset || sequence < lowest || !bytes.Equal(record.Value[stampBytes:], expected[stampBytes:]) {
					fail("partition %d returned a wrong record at offset %d", record.Partition, offset)
				}
				if due := time.Duration(binary.BigEndian.Uint64(record.Value[8:])); measuresLatency && due >= leadIn {
					r.latencies = append(r.latencies, now-due)
				}
				offset, lowest = offset+1, sequence+1
			}
			nextOffsets[fetched.Partition], lowestNext[fetched.Partition] = offset, lowest
			r.received.Add(int64(len(fetched.Records)))
		})
	}
}

func (r *groupReader) waitFor(count int) {
	for waited := time.Duration(0); r.received.Load() < int64(count); waited += time.Millisecond {
		if waited > stallTimeout {
			fail("a group has received %d of %d records", r.received.Load(), count)
		}
		time.Sleep(time.Millisecond)
	}
}
