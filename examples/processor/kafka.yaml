topics:
  orders: { partitions: 3, config: { retention.ms: 90d } }
  payments: { partitions: 3, config: { retention.ms: 90d } }
  customers: { partitions: 3, config: { cleanup.policy: compact } }
  totals-v1: { partitions: 1, config: { retention.ms: 90d } }
  reminders-v1: { partitions: 1, config: { retention.ms: 90d } }
  dead-v1: { partitions: 1, config: { retention.ms: 90d } }
