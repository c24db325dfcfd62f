package main

import (
	"bufio"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"math/big"
	"net"
	"os"
	"runtime"
	"sync/atomic"
)

// A request to the floor server is one of these kinds, and a size of four bytes.
const (
	appendRequest = iota // The bytes follow. The response has responseBytes.
	readRequest          // The response has the next bytes of the file.
	tailRequest          // The connection receives a copy of every later append.
)

const requestHeaderBytes, responseBytes = 5, 50

// serveFloor only moves bytes between sockets and a file. It prints its address, and ends when its input is closed.
func serveFloor(o options) result {
	// Further threads would only spend CPU time looking for work.
	runtime.GOMAXPROCS(1)
	file := must(os.CreateTemp(o.folder, "floor"))
	defer os.Remove(file.Name())
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	if o.authority != "" {
		listener = tls.NewListener(listener, &tls.Config{Certificates: []tls.Certificate{newCertificate()}})
	}
	fmt.Println(listener.Addr())
	go func() {
		var tail atomic.Value
		for {
			go serveConnection(must(listener.Accept()), file, &tail)
		}
	}()
	must(io.Copy(io.Discard, os.Stdin))
	return result{}
}

func serveConnection(connection net.Conn, file *os.File, tail *atomic.Value) {
	input, stored := bufio.NewReader(connection), must(os.Open(file.Name()))
	// A buffer that fits the CPU's cache is cheaper than one that holds a whole request.
	buffer := make([]byte, 256<<10)
	for {
		must(io.ReadFull(input, buffer[:requestHeaderBytes]))
		kind, size := buffer[0], int(binary.BigEndian.Uint32(buffer[1:]))
		switch kind {
		case readRequest:
			// Without TLS, this is sendfile.
			must(io.CopyBuffer(connection, io.LimitReader(stored, int64(size)), buffer))
			continue
		case tailRequest:
			tail.Store(connection)
		}
		for size > 0 {
			count := must(input.Read(buffer[:min(size, len(buffer))]))
			must(file.Write(buffer[:count]))
			if reader, isSet := tail.Load().(net.Conn); isSet {
				must(reader.Write(buffer[:count]))
			}
			size -= count
		}
		must(connection.Write(buffer[:responseBytes]))
	}
}

func newCertificate() tls.Certificate {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	check(err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	signed := must(x509.CreateCertificate(rand.Reader, template, template, public, private))
	return tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: private}
}
