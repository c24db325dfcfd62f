defaults: safe-v1
topics: # Compaction keeps every row, so that the view can be computed again.
  shop.public.customers: { config: { cleanup.policy: compact } }
  shop.public.orders: { config: { cleanup.policy: compact } }
  shop.public.items: { config: { cleanup.policy: compact } }
connectors:
  shop-changes:
    config:
      connector.class: io.debezium.connector.postgresql.PostgresConnector
      database.hostname: ${SOURCE_HOST}
      database.port: ${SOURCE_PORT:-5432}
      database.dbname: shop
      database.user: shop
      database.password: ${SOURCE_PASSWORD}
      topic.prefix: shop
      table.include.list: public.customers,public.orders,public.items
      publication.autocreate.mode: filtered
      transforms: row,id
      transforms.row.type: io.debezium.transforms.ExtractNewRecordState
      transforms.id.type: org.apache.kafka.connect.transforms.ExtractField$Key
      transforms.id.field: id
      key.converter: org.apache.kafka.connect.converters.LongConverter
      value.converter: io.confluent.connect.avro.AvroConverter
      value.converter.schema.registry.url: ${OTTLA_REGISTRY}
  revenue-db:
    config:
      connector.class: io.debezium.connector.jdbc.JdbcSinkConnector
      topics: revenue
      connection.url: jdbc:postgresql://${TARGET_HOST}:${TARGET_PORT:-5432}/reports
      connection.username: reports
      connection.password: ${TARGET_PASSWORD}
      insert.mode: upsert
      delete.enabled: true
      primary.key.mode: record_key
      primary.key.fields: country
      schema.evolution: basic
      key.converter: org.apache.kafka.connect.storage.StringConverter
      value.converter: io.confluent.connect.avro.AvroConverter
      value.converter.schema.registry.url: ${OTTLA_REGISTRY}
sql:
  - revenue.sql
