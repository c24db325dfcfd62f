# Two brokers of a ZooKeeper cluster, after the changes that their error message asks for.
x-shared: &shared
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@first:9190,2@second:9190
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2
services:
  first:
    image: wurstmeister/kafka
    ports: ["19092:9092"]
    environment:
      <<: *shared
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_HOST_NAME: host.docker.internal
      KAFKA_ADVERTISED_PORT: 19092
      KAFKA_CREATE_TOPICS: orders:4:2
  second:
    image: confluentinc/cp-kafka
    command: /etc/confluent/docker/run
    environment:
      <<: *shared
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://second:9092
    healthcheck:
      test: ./opt/kafka/bin/kafka-topics.sh --bootstrap-server second:9092 --list
