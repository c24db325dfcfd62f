#!/bin/sh
# Creates the paths of the Kafka images in apps/broker/src/environment/replaced-images.ts. The argument is the broker's uid.
set -eu
owner=$1
here=$(dirname "$0")

# A named volume takes the owner and the mode of the directory that it is mounted on. The directories of apache/kafka under
# /tmp must not exist here: the broker takes their presence to mean that a volume is mounted.
install -d -o "$owner" -g 0 -m 0775 \
  /var/lib/kafka /var/lib/kafka/data /etc/kafka /etc/kafka/secrets /etc/confluent/docker /home/appuser /opt/kafka \
  /bitnami /bitnami/kafka /bitnami/kafka/data /kafka /kafka/data

ottla install-kafka-names /opt/kafka/bin
mkdir -p /opt/bitnami/kafka
ln -sr /opt/kafka/bin /opt/bitnami/kafka/bin
ln -sr /opt/kafka/bin /kafka/bin
ln -sf /opt/kafka/bin/* /usr/bin/
# Health checks for images whose working directory is / call ./opt/kafka/bin/...
ln -sr /opt /opt/kafka/opt

# Testcontainers and many compose files edit these scripts.
install -o "$owner" -g 0 -m 0775 "$here"/confluent/* /etc/confluent/docker/
for name in start watch-topic create-topic list-topics; do
  install -m 0755 "$here/debezium-commands" "/usr/local/bin/$name"
done

write_scripts() {
  body=$1
  shift
  for script; do
    mkdir -p "$(dirname "$script")"
    printf '#!/bin/sh\n%s\n' "$body" >"$script"
    chmod 0755 "$script"
  done
}
write_scripts 'exec ottla-broker "$@"' /etc/kafka/docker/run /opt/bitnami/scripts/kafka/run.sh /run.sh /usr/bin/start-kafka.sh
write_scripts 'exec "$@"' /__cacert_entrypoint.sh /opt/bitnami/scripts/kafka/entrypoint.sh /entrypoint.sh
write_scripts '# The broker reads its variables when it starts.' /opt/bitnami/scripts/kafka/setup.sh
