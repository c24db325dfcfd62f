defaults: safe-v2
topics:
  events: { partitions: 3, config: { retention.ms: 90d } }
  events-dead: { partitions: 1, config: { retention.ms: 90d } }
schemas:
  events-value: { file: event.avsc }
sql:
  - |
    SET 'errors.dead.letter.queue.topic.name'='events-dead';
    CREATE STREAM events (event_key BYTES KEY) WITH (KAFKA_TOPIC='events', VALUE_FORMAT='AVRO');
    CREATE STREAM purchases WITH (KAFKA_TOPIC='purchases') AS
      SELECT * FROM events WHERE kind = 'purchase';
connectors:
  table-default.purchases:
    config:
      connector.class: IcebergSink
      topics: purchases
      key.converter: org.apache.kafka.connect.converters.ByteArrayConverter
      value.converter: io.confluent.connect.avro.AvroConverter
      value.converter.schema.registry.url: ${OTTLA_REGISTRY}
      iceberg.catalog.warehouse: s3://lake/tables
      iceberg.catalog.s3.endpoint: ${S3_ENDPOINT}
      iceberg.control.commit.interval-ms: 10000
