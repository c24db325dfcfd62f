#!/bin/sh
# Writes a directory for each node, and the administrator's login. The arguments are the hosts.
ottla cluster init --store "$STORE_URL" "$@"
