# Three nodes, a schema registry, a Connect worker, a REST proxy and the console, for development and without authentication.
#
#   docker compose -f deploy/compose/cluster.yaml up --build --wait
#
# Clients connect to localhost:9092,localhost:9192,localhost:9292 from this machine, and to kafka-1:19092 from other containers.
name: ottla-cluster

x-container: &container
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  stop_grace_period: 2m

x-build: &build
  context: ../..
  dockerfile: deploy/Dockerfile

x-companion: &companion
  <<: *container
  depends_on:
    kafka-1: { condition: service_healthy }
    kafka-2: { condition: service_healthy }
    kafka-3: { condition: service_healthy }

x-bootstrap-servers: &bootstrap-servers kafka-1:19092,kafka-2:19092,kafka-3:19092

x-node-environment: &node-environment
  CLUSTER_ID: b3R0bGEtY29tcG9zZS0wMQ
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: INTERNAL://:19092,HOST://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0

services:
  kafka-1:
    <<: *container
    image: ottla/broker
    # The other two nodes use the image that this service builds.
    build: { <<: *build, target: broker }
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka-1:/var/lib/kafka/data"]
    environment:
      <<: *node-environment
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-1:19092,HOST://localhost:9092

  kafka-2:
    <<: *container
    image: ottla/broker
    ports: ["127.0.0.1:9192:9092"]
    volumes: ["kafka-2:/var/lib/kafka/data"]
    environment:
      <<: *node-environment
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-2:19092,HOST://localhost:9192

  kafka-3:
    <<: *container
    image: ottla/broker
    ports: ["127.0.0.1:9292:9092"]
    volumes: ["kafka-3:/var/lib/kafka/data"]
    environment:
      <<: *node-environment
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-3:19092,HOST://localhost:9292

  schema-registry:
    <<: *companion
    image: ottla/schema-registry
    build: { <<: *build, target: schema-registry }
    ports: ["127.0.0.1:8081:8081"]
    environment:
      SCHEMA_REGISTRY_HOST_NAME: schema-registry
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: *bootstrap-servers
      SCHEMA_REGISTRY_KAFKASTORE_TOPIC_REPLICATION_FACTOR: 3

  connect:
    <<: *companion
    image: ottla/connect
    build: { <<: *build, target: connect }
    ports: ["127.0.0.1:8083:8083"]
    environment:
      CONNECT_BOOTSTRAP_SERVERS: *bootstrap-servers
      CONNECT_REST_ADVERTISED_HOST_NAME: connect
      CONNECT_GROUP_ID: connect
      CONNECT_CONFIG_STORAGE_TOPIC: connect-configs
      CONNECT_OFFSET_STORAGE_TOPIC: connect-offsets
      CONNECT_STATUS_STORAGE_TOPIC: connect-status
      CONNECT_KEY_CONVERTER: org.apache.kafka.connect.json.JsonConverter
      CONNECT_VALUE_CONVERTER: org.apache.kafka.connect.json.JsonConverter

  rest-proxy:
    <<: *companion
    image: ottla/rest-proxy
    build: { <<: *build, target: rest-proxy }
    ports: ["127.0.0.1:8082:8082"]
    environment:
      KAFKA_REST_BOOTSTRAP_SERVERS: *bootstrap-servers
      KAFKA_REST_SCHEMA_REGISTRY_URL: http://schema-registry:8081

  sql:
    <<: *companion
    image: ottla/sql
    build: { <<: *build, target: sql }
    ports: ["127.0.0.1:8088:8088"]
    environment:
      KSQL_BOOTSTRAP_SERVERS: *bootstrap-servers
      KSQL_KSQL_SCHEMA_REGISTRY_URL: http://schema-registry:8081
      KSQL_KSQL_CONNECT_URL: http://connect:8083

  console:
    <<: *companion
    image: ottla/console
    build: { <<: *build, target: console }
    ports: ["127.0.0.1:8080:8080"]
    environment:
      OTTLA_CONSOLE_BOOTSTRAP_SERVERS: *bootstrap-servers
      OTTLA_CONSOLE_REGISTRY: http://schema-registry:8081
      OTTLA_CONSOLE_CONNECT: http://connect:8083
      OTTLA_CONSOLE_ALLOW_CHANGES: "true"

volumes:
  kafka-1:
  kafka-2:
  kafka-3:
