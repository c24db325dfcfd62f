# Debezium's variables and commands, with a worker on one broker.
services:
  kafka:
    image: quay.io/debezium/kafka
    command: start
    volumes: ["/kafka/data"]
    environment:
      ZOOKEEPER_CONNECT: zookeeper:2181
      BROKER_ID: 4
      CREATE_TOPICS: history:2:1
  connect:
    image: quay.io/debezium/connect
    command: /docker-entrypoint.sh start
    environment:
      BOOTSTRAP_SERVERS: kafka:9092
      GROUP_ID: shop
      CONFIG_STORAGE_TOPIC: configs
      OFFSET_STORAGE_TOPIC: offsets
  watcher:
    image: quay.io/debezium/kafka
    depends_on:
      kafka: { condition: service_healthy }
    environment:
      KAFKA_BROKER: kafka:9092
    command:
      - sh
      - -ec
      - |
        create-topic -p 2 -r 1 -c delete notes
        list-topics | grep -x notes
        echo hello | /kafka/bin/kafka-console-producer.sh --bootstrap-server kafka:9092 --topic notes
        watch-topic -a -k -m 1 notes --max-messages 1 | grep null.hello
