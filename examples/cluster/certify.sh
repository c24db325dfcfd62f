#!/bin/sh
# Issues or renews the certificate of one node. A running node uses the new file without a restart.
set -eu
[ $# = 2 ] || { echo 'usage: sh certify.sh NODE_ID HOST' >&2; exit 2; }
umask 077
cd "cluster/node-$1"
case $2 in *[!0-9.]*) name=DNS:$2 ;; *) name=IP:$2 ;; esac
openssl req -x509 -CA ../ca.pem -CAkey ../ca.key -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 \
  -subj /CN=broker -addext "subjectAltName=$name" -addext basicConstraints=CA:FALSE -keyout - > next.pem
mv next.pem node.pem
