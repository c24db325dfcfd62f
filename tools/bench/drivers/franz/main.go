// Command franz puts one kind of load on an existing topic with the franz-go client, checks the outcome, and prints
// its measurements as one line of JSON. Any error or wrong count ends it with exit code 1.
package main

import (
	"encoding/json"
	"fmt"
	"os"
)

var commands = map[string]func(options) result{
	"produce":      produce,
	"request":      request,
	"consume":      consume,
	"latency":      latency,
	"steady":       steady,
	"tail":         tail,
	"floor":        floor,
	"floor-server": serveFloor,
}

func main() {
	if len(os.Args) < 2 || commands[os.Args[1]] == nil {
		fail("usage: franz produce|request|consume|latency|steady|tail|floor [-help] [OPTION...]")
	}
	measured := commands[os.Args[1]](parseOptions(os.Args[1], os.Args[2:]))
	check(json.NewEncoder(os.Stdout).Encode(measured))
}

func check(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func fail(format string, values ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", values...)
	os.Exit(1)
}
