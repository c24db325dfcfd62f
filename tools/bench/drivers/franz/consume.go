package main

import "github.com/twmb/franz-go/pkg/kgo"

// consume reads a topic that `produce` has filled with the same options.
func consume(o options) result {
	expectStored(o, o.records)
	consumer := newConsumer(o, kgo.FetchMaxBytes(64<<20), kgo.FetchMaxPartitionBytes(8<<20))
	defer consumer.Close()
	return measure(o, o.records, func() { readRecords(o, consumer, o.records, func(*kgo.Record) {}) })
}

// readRecords polls until `count` records have arrived. It checks their sizes, and that the offsets of each partition
// start at 0 and have no gaps or duplicates.
func readRecords(o options, consumer *kgo.Client, count int, onRecord func(*kgo.Record)) {
	nextOffsets := map[int32]int64{}
	received := 0
	for received < count {
		fetches := consumer.PollFetches(ctx)
		check(fetches.Err())
		fetches.EachPartition(func(fetched kgo.FetchTopicPartition) {
			next := nextOffsets[fetched.Partition]
			for _, record := range fetched.Records {
				if record.Offset != next || len(record.Value) != o.recordBytes {
					fail("partition %d returned %d bytes at offset %d instead of %d bytes at offset %d",
						record.Partition, len(record.Value), record.Offset, o.recordBytes, next)
				}
				onRecord(record)
				next++
			}
			nextOffsets[fetched.Partition] = next
			received += len(fetched.Records)
		})
	}
	if received != count {
		fail("received %d records instead of %d", received, count)
	}
}
