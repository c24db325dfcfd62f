topics:
  orders: { partitions: 3, config: { retention.ms: 90d } }
  orders-dead: { partitions: 1, config: { retention.ms: 90d } }
