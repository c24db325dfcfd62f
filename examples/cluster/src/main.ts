import { connect, json, string, topic } from '@ottla/client'

const { OTTLA_BOOTSTRAP_SERVER = '127.0.0.1:9092', BILLING_PASSWORD = '', INSTANCE = '1' } = process.env
const orders = topic('orders', { key: string(), value: json<{ cents: number }>() })
const invoices = topic('invoices', { key: string(), value: json<{ cents: number }>() })
const SHIPPING_CENTS = 490

const client = await connect({
  bootstrapServers: OTTLA_BOOTSTRAP_SERVER,
  defaults: 'safe-v1',
  securityProtocol: 'SASL_SSL',
  sslTruststoreLocation: 'cluster/ca.pem',
  sasl: { mechanism: 'SCRAM-SHA-512', username: 'billing', password: BILLING_PASSWORD },
})
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => client.close())

await client.consumer({ groupId: 'billing', topics: [orders] }).run({
  producer: client.producer({ transactionalId: `billing-${INSTANCE}` }),
  batch: { maxRecords: 500, maxWaitMs: 1000 },
  eachRecords: (records, transaction) =>
    transaction.send(
      invoices,
      records.map(({ key, value }) => ({ key, value: value && { cents: value.cents + SHIPPING_CENTS } })),
    ),
  onFailure: { deadLetterTopic: 'orders-dead' },
})
