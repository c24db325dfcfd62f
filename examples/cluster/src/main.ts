import { connect, json, string, topic } from '@ottla/client'

const { OTTLA_BOOTSTRAP_SERVER = '127.0.0.1:9092', BILLING_PASSWORD = '', INSTANCE = '1' } = process.env
const orders = topic('orders', { key: string(), value: json<{ cents: number }>() })
const invoices = topic('invoices', { key: string(), value: json<{ cents: number }>() })
const SHIPPING_CENTS = 490

function addShipping({ cents }: { cents: number }) {
  // Without a schema, json() does not check what a producer has sent.
  if (!Number.isSafeInteger(cents)) throw new TypeError('cents must be an integer')
  return { cents: cents + SHIPPING_CENTS }
}

const client = await connect({
  bootstrapServers: OTTLA_BOOTSTRAP_SERVER,
  defaults: 'safe-v2',
  securityProtocol: 'SASL_SSL',
  sslTruststoreLocation: 'cluster/ca.pem',
  sasl: { mechanism: 'SCRAM-SHA-512', username: 'billing', password: BILLING_PASSWORD },
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => client.close())

await client.consumer({ groupId: 'billing', topics: [orders] }).run({
  producer: client.producer({ transactionalId: `billing-${INSTANCE}` }),
  batch: { maxRecords: 500, maxWaitMs: 1000 },
  eachRecords: (records, transaction) =>
    transaction.send(
      invoices,
      records.map(({ key, value }) => ({ key, value: value && addShipping(value) })),
    ),
  onFailure: { deadLetterTopic: 'orders-dead' },
})
