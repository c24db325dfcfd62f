# Declared topics, a volume at /kafka, and a published port that differs from the broker's.
services:
  kafka:
    image: wurstmeister/kafka
    command: start-kafka.sh
    ports: ["29092:9092"]
    volumes: ["/kafka"]
    environment:
      HOSTNAME_COMMAND: echo localhost
      KAFKA_ADVERTISED_PORT: 29092
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_CREATE_TOPICS: orders:3:1, prices:1:1:compact
    healthcheck:
      test: test -x $$KAFKA_HOME/bin/kafka-topics.sh && </dev/tcp/localhost/9092
