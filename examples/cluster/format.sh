#!/bin/sh
# Formats a node's empty disk. Run it in the node's directory.
set -eu
read -r id < cluster-id
read -r password < admin.password
ottla storage format -c server.properties --cluster-id="$id" --add-scram "SCRAM-SHA-512=[name=admin,password=$password]"
