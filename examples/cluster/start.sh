#!/bin/sh
# Starts a node. Run it in the node's directory.
exec ottla broker start server.properties "$@"
