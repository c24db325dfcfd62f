defaults: safe-v2
connectors:
  revenue-db:
    config:
      connector.class: io.confluent.connect.jdbc.JdbcSinkConnector
      task.on.gap: stop
      topics: revenue
      key.converter: org.apache.kafka.connect.storage.StringConverter
      value.converter: io.confluent.connect.avro.AvroConverter
      value.converter.schema.registry.url: http://127.0.0.1:8081
      value.converter.exact.values: true
      connection.url: jdbc:sqlite:shop.db
      auto.create: true
      insert.mode: upsert
      pk.mode: record_key
      pk.fields: COUNTRY
