#!/bin/sh
# Writes a directory for each node, and the administrator's login. A node also uses the two ports after its own.
set -eu
[ $# = 4 ] || { echo 'usage: sh init.sh STORE_URL HOST:PORT HOST:PORT HOST:PORT' >&2; exit 2; }
store=$1
shift
umask 077
mkdir cluster
cd cluster

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=kafka-ca -keyout ca.key -out ca.pem
openssl genrsa -out store.pem 3072
openssl rsa -in store.pem -pubout -out store.pub.pem
openssl rand -hex 24 > admin.password
ottla storage random-uuid > cluster-id

id=0 voters=
for node; do
  id=$((id + 1))
  voters=${voters:+$voters,}$id@${node%:*}:$((${node#*:} + 2))
done

id=0
for node; do
  id=$((id + 1)) host=${node%:*} port=${node#*:}
  mkdir node-$id
  cp ca.pem store.pem store.pub.pem admin.password cluster-id node-$id
  (cd .. && sh certify.sh $id "$host")
  cat ../server.properties - > node-$id/server.properties <<END

node.id=$id
listeners=CLIENTS://$node,NODES://$host:$((port + 1)),CONTROLLER://$host:$((port + 2))
controller.quorum.voters=$voters
remote.log.storage.url=$store
END
done

read -r password < admin.password
cat > admin.properties <<END
bootstrap.servers=$1,$2,$3
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=$PWD/ca.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="$password";
END
