topics:
  orders:
    partitions: 3
    config: { remote.storage.enable: true, retention.ms: 365d, local.retention.ms: 1d, segment.ms: 10m }
  invoices:
    partitions: 3
    config: { remote.storage.enable: true, retention.ms: 365d, local.retention.ms: 1d, segment.ms: 10m }
  orders-dead: { partitions: 1, config: { retention.ms: 365d } }
users:
  billing:
    password: ${BILLING_PASSWORD}
acls:
  - { principal: billing, role: consumer, topic: orders, group: billing }
  - { principal: billing, role: producer, topic: invoices }
  - { principal: billing, role: producer, topic: orders-dead }
  - { principal: billing, operations: [write], transactionalId: billing-, pattern: prefixed }
