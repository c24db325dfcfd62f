topics:
  outbox.event.order: { partitions: 3, config: { retention.ms: 90d } }
connectors:
  outbox:
    config:
      connector.class: io.debezium.connector.postgresql.PostgresConnector
      database.hostname: ${SOURCE_HOST}
      database.port: ${SOURCE_PORT:-5432}
      database.dbname: shop
      database.user: shop
      database.password: ${SOURCE_PASSWORD}
      topic.prefix: shop
      table.include.list: public.outbox
      transforms: outbox
      transforms.outbox.type: io.debezium.transforms.outbox.EventRouter
      transforms.outbox.table.expand.json.payload: true
  crm:
    config:
      connector.class: CrmSink
      topics: outbox.event.order
      url: ${CRM_URL}
      transforms: customer
      transforms.customer.type: AddCustomer
      transforms.customer.url: ${CUSTOMERS_URL}
      errors.deadletterqueue.topic.name: crm-dead
