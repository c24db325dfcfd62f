#!/bin/sh
# Creates the paths that every image has.
set -eu

# In Confluent's and Debezium's images, sh is bash. Health checks rely on that for /dev/tcp, and init steps for arrays.
ln -sf bash /bin/sh
install -m 0755 "$(dirname "$0")/cub" "$(dirname "$0")/confluent-hub" /usr/local/bin/

# A custom `command:` usually calls the start script of its image.
mkdir -p /etc/confluent/docker
printf '#!/bin/sh\nexec "$OTTLA_IMAGE_COMMAND" "$@"\n' >/etc/confluent/docker/run
printf '#!/bin/sh\n[ "${1:-start}" = start ] && exec "$OTTLA_IMAGE_COMMAND"\nexec "$@"\n' >/docker-entrypoint.sh
chmod 0755 /etc/confluent/docker/run /docker-entrypoint.sh
