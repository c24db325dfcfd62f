package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

var ctx = context.Background()

var codecs = map[string]kgo.CompressionCodec{
	"none":   kgo.NoCompression(),
	"gzip":   kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(),
	"lz4":    kgo.Lz4Compression(),
	"zstd":   kgo.ZstdCompression(),
}

func newClient(o options, settings ...kgo.Opt) *kgo.Client {
	settings = append(settings, kgo.SeedBrokers(o.bootstrap))
	if o.authority != "" {
		trusted := x509.NewCertPool()
		if !trusted.AppendCertsFromPEM([]byte(o.authority)) {
			fail("-authority is not a certificate in PEM format")
		}
		settings = append(settings, kgo.DialTLSConfig(&tls.Config{RootCAs: trusted}))
	}
	client, err := kgo.NewClient(settings...)
	check(err)
	return client
}

func newProducer(o options, linger time.Duration, overrides ...kgo.Opt) *kgo.Client {
	codec, isKnown := codecs[o.compression]
	if !isKnown {
		fail("unknown compression %q", o.compression)
	}
	settings := []kgo.Opt{
		kgo.DefaultProduceTopic(o.topic),
		kgo.ProducerLinger(linger),
		kgo.ProducerBatchMaxBytes(int32(o.batchBytes)),
		kgo.ProducerBatchCompression(codec),
		kgo.MaxBufferedRecords(200_000),
		kgo.RecordPartitioner(kgo.StickyPartitioner()),
	}
	if o.acks == "1" {
		settings = append(settings, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	} else if o.acks != "all" {
		fail("-acks is 1 or all, not %q", o.acks)
	}
	return newClient(o, append(settings, overrides...)...)
}

// newConsumer returns a client that reads every partition of the topic from its start, without a group.
func newConsumer(o options, settings ...kgo.Opt) *kgo.Client {
	return newClient(o, append(settings, kgo.ConsumeTopics(o.topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))...)
}

// countStored returns the sum of the end offsets of the topic's partitions.
func countStored(o options) int {
	client := newClient(o)
	defer client.Close()
	ends, err := kadm.NewClient(client).ListEndOffsets(ctx, o.topic)
	check(err)
	check(ends.Error())
	total := 0
	ends.Each(func(end kadm.ListedOffset) { total += int(end.Offset) })
	return total
}

func expectStored(o options, expected int) {
	if stored := countStored(o); stored != expected {
		fail("the topic %s has %d records instead of %d", o.topic, stored, expected)
	}
}
