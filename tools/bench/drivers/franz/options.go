package main

import (
	"flag"
	"strconv"
)

type options struct {
	bootstrap   string
	topic       string
	authority   string
	acks        string
	compression string
	records     int
	recordBytes int
	batchBytes  int
	clients     int
	rate        int
	groups      int
	seconds     float64
	backlog     string
	brokerPids  []int
	like        string
	folder      string
	storedBytes int
}

func parseOptions(command string, args []string) options {
	var o options
	flags := flag.NewFlagSet(command, flag.ExitOnError)
	flags.StringVar(&o.bootstrap, "bootstrap", "127.0.0.1:9092", "the address of a broker")
	flags.StringVar(&o.topic, "topic", "bench", "the topic, which must exist")
	flags.StringVar(&o.authority, "authority", "", "use TLS, and trust this certificate in PEM format")
	flags.StringVar(&o.acks, "acks", "1", "1, or all for an idempotent producer")
	flags.StringVar(&o.compression, "compression", "none", "none, gzip, snappy, lz4 or zstd")
	flags.IntVar(&o.records, "records", 100_000, "the number of records")
	flags.IntVar(&o.recordBytes, "record-bytes", 1000, "the size of a record's value")
	flags.IntVar(&o.batchBytes, "batch-bytes", 1<<20, "the largest batch, before compression")
	flags.IntVar(&o.clients, "clients", 1, "request, steady: the number of producers, each with its own connection")
	flags.IntVar(&o.rate, "rate", 1000, "latency, steady, tail: records per second; for tail, 0 means as many as possible")
	flags.IntVar(&o.groups, "groups", 0, "steady, tail: the number of consumer groups")
	flags.Float64Var(&o.seconds, "seconds", 0, "steady, tail: how long the producer sends")
	flags.StringVar(&o.backlog, "backlog", "", "tail: a topic that tail has filled, which one more group reads")
	flags.StringVar(&o.like, "like", "produce", "floor: the command whose traffic is imitated")
	flags.StringVar(&o.folder, "folder", "", "floor: the directory of the server's file")
	flags.IntVar(&o.storedBytes, "stored-bytes", 0, "floor: the size of the records in a broker's log")
	flags.Func("broker-pid", "a process whose CPU time is measured; can be repeated", func(text string) error {
		pid, err := strconv.Atoi(text)
		o.brokerPids = append(o.brokerPids, pid)
		return err
	})
	check(flags.Parse(args))
	return o
}
