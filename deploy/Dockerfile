# Build from the root of the repository:
#
#   docker build -f deploy/Dockerfile --target broker -t ottla/broker .
#
# Targets: broker, connect, schema-registry, rest-proxy, sql, console, and platform (all of them in one container; the default).

# Any Debian image with Node.js 26 or later, and npm.
ARG NODE_IMAGE=node:26-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /source
COPY package.json ./
RUN npm install --global "$(node -p "require('./package.json').packageManager")"
COPY . .
# Each app is packed as for a release, and then installed with only its own dependencies. The broker also gets Azure's
# packages, which tiered storage loads on demand, and Amazon's signer for links to MSK.
RUN pnpm install --frozen-lockfile --filter ottla --filter '{./apps/*}...' \
 && for app in broker connect-worker schema-registry rest-proxy sql-server console cli; do \
      pnpm --dir "apps/$app" pack --out "/packed/$app.tgz" || exit 1; \
    done \
 && npm install --prefix /installed/broker /packed/broker.tgz /packed/cli.tgz @azure/storage-blob@12 @azure/identity@4 \
      aws-msk-iam-sasl-signer-js@1 \
 && for app in connect-worker schema-registry rest-proxy sql-server console; do \
      npm install --prefix "/installed/$app" "/packed/$app.tgz" || exit 1; \
    done

FROM ${NODE_IMAGE} AS runtime
# tini forwards signals and reaps orphans. Health checks in existing compose files call curl, wget, nc, netstat and ps.
# GSSAPI needs MIT Kerberos.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates curl libgssapi-krb5-2 net-tools netcat-openbsd procps tini wget \
 && rm -rf /var/lib/apt/lists/*
COPY deploy/image /usr/share/ottla
RUN sh /usr/share/ottla/runtime-layout.sh
ENV PATH=/opt/ottla/node_modules/.bin:$PATH \
    OTTLA_CONTAINER=1 \
    OTTLA_METRICS_LISTEN=:9404
LABEL org.opencontainers.image.licenses=Apache-2.0
EXPOSE 9404
WORKDIR /tmp
# The uid of the apache/kafka and Confluent images. Group 0 may write the data directories too, so any other uid works.
USER 1000:0
ENTRYPOINT ["tini", "--"]

FROM runtime AS connect
ENV OTTLA_IMAGE_COMMAND=ottla-connect
COPY --from=build /installed/connect-worker /opt/ottla
EXPOSE 8083
HEALTHCHECK --interval=10s --timeout=10s --start-period=2m CMD ["ottla-connect", "health", "--ready"]
CMD ["ottla-connect"]

FROM runtime AS schema-registry
ENV OTTLA_IMAGE_COMMAND=ottla-schema-registry
COPY --from=build /installed/schema-registry /opt/ottla
EXPOSE 8081
HEALTHCHECK --interval=10s --timeout=10s --start-period=2m CMD ["ottla-schema-registry", "health", "--ready"]
CMD ["ottla-schema-registry"]

FROM runtime AS rest-proxy
ENV OTTLA_IMAGE_COMMAND=ottla-rest-proxy
COPY --from=build /installed/rest-proxy /opt/ottla
EXPOSE 8082
HEALTHCHECK --interval=10s --timeout=10s --start-period=2m CMD ["ottla-rest-proxy", "health", "--ready"]
CMD ["ottla-rest-proxy"]

FROM runtime AS sql
ENV OTTLA_IMAGE_COMMAND=ottla-sql
COPY --from=build /installed/sql-server /opt/ottla
EXPOSE 8088
HEALTHCHECK --interval=10s --timeout=10s --start-period=2m CMD ["ottla-sql", "health", "--ready"]
CMD ["ottla-sql"]

FROM runtime AS console
ENV OTTLA_IMAGE_COMMAND=ottla-console
COPY --from=build /installed/console /opt/ottla
EXPOSE 8080
HEALTHCHECK --interval=10s --timeout=10s --start-period=2m CMD ["ottla-console", "health", "--ready"]
CMD ["ottla-console"]

# Includes the ottla CLI, which provides Kafka's command-line tools.
FROM runtime AS broker
ENV OTTLA_IMAGE_COMMAND=ottla-broker
COPY --from=build /installed/broker /opt/ottla
USER 0
RUN sh /usr/share/ottla/kafka-layout.sh 1000
USER 1000:0
ENV PATH=$PATH:/opt/kafka/bin \
    KAFKA_HOME=/opt/kafka
WORKDIR /opt/kafka
VOLUME /var/lib/kafka/data
EXPOSE 9092
HEALTHCHECK --interval=10s --timeout=10s --start-period=5m CMD ["ottla-broker", "health", "--ready"]
CMD ["ottla-broker"]

FROM broker AS platform
COPY deploy/image/platform.properties /etc/ottla/
COPY deploy/image/ottla-platform /usr/local/bin/
EXPOSE 8080 8081 8082 8083
HEALTHCHECK --interval=10s --timeout=10s --start-period=5m CMD ["ottla-platform", "health"]
CMD ["ottla-platform"]
