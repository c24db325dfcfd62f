#!/bin/sh
# Creates the paths that compose files and scripts written for the apache/kafka, cp-kafka and Bitnami images rely on.
set -eu

ottla install-kafka-names /opt/kafka/bin
mkdir -p /opt/bitnami/kafka
ln -s /opt/kafka/bin /opt/bitnami/kafka/bin
ln -s /opt/kafka/bin/* /usr/bin/

# A named volume takes the owner and the mode of the directory that it is mounted on. The directories of apache/kafka under
# /tmp must not exist here: the broker takes their presence to mean that a volume is mounted.
install -d -o 1000 -g 0 -m 0775 \
  /var/lib/kafka /var/lib/kafka/data /etc/kafka/secrets \
  /bitnami /bitnami/kafka /bitnami/kafka/data

# A custom `command:` usually ends by calling the start script of its image.
for script in /etc/kafka/docker/run /etc/confluent/docker/run /opt/bitnami/scripts/kafka/run.sh; do
  mkdir -p "$(dirname "$script")"
  printf '#!/bin/sh\nexec ottla-broker "$@"\n' >"$script"
  chmod 0755 "$script"
done
