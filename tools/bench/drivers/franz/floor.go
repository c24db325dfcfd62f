package main

import (
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"sync"
	"time"
)

const floorFetchBytes = 8 << 20

// floor measures the CPU time in which a minimal server moves the bytes of the command that `-like` names.
func floor(o options) result {
	server := exec.Command(os.Args[0], append([]string{"floor-server"}, os.Args[2:]...)...)
	server.Stderr = os.Stderr
	input, output := must(server.StdinPipe()), must(server.StdoutPipe())
	check(server.Start())
	o.brokerPids = []int{server.Process.Pid}
	var address string
	must(fmt.Fscanln(output, &address))
	// The last connection is the consumer's.
	connections := make([]net.Conn, o.clients+1)
	for index := range connections {
		connections[index] = must(net.Dial("tcp", address))
		if o.authority != "" {
			connections[index] = tls.Client(connections[index], &tls.Config{InsecureSkipVerify: true})
		}
		defer connections[index].Close()
		newExchange(connections[index], appendRequest, 0)()
	}
	measured := measure(o, o.records, prepareFloorWork(o, connections[:o.clients], connections[o.clients]))
	check(input.Close())
	check(server.Wait())
	return measured
}

func prepareFloorWork(o options, producers []net.Conn, consumer net.Conn) func() {
	repeat := func(connection net.Conn, kind byte, size, count int) {
		exchange := newExchange(connection, kind, size)
		for range count {
			exchange()
		}
	}
	recordBytes := o.storedBytes / o.records
	switch o.like {
	case "produce":
		count := 1 + o.records*o.recordBytes/o.batchBytes
		return func() { repeat(producers[0], appendRequest, o.storedBytes/count, count) }
	case "consume":
		count := 1 + o.storedBytes/floorFetchBytes
		repeat(producers[0], appendRequest, o.storedBytes/count, count)
		return func() { repeat(consumer, readRequest, o.storedBytes/count, count) }
	case "latency":
		repeat(consumer, tailRequest, 0, 1)
		return func() {
			start, exchange := time.Now(), newExchange(producers[0], appendRequest, recordBytes)
			for index := range o.records {
				time.Sleep(time.Until(start.Add(time.Duration(index) * time.Second / time.Duration(o.rate))))
				exchange()
				must(io.CopyN(io.Discard, consumer, int64(recordBytes)))
			}
		}
	}
	return func() {
		var running sync.WaitGroup
		for _, producer := range producers {
			running.Go(func() { repeat(producer, appendRequest, recordBytes, max(1, o.records/o.clients)) })
		}
		running.Wait()
	}
}

// newExchange returns a function that sends one request and reads its response.
func newExchange(connection net.Conn, kind byte, size int) func() {
	request := binary.BigEndian.AppendUint32([]byte{kind}, uint32(size))
	response := make([]byte, size)
	if kind != readRequest {
		request, response = append(request, response...), make([]byte, responseBytes)
	}
	return func() {
		must(connection.Write(request))
		must(io.ReadFull(connection, response))
	}
}
