import { Kafka, type KafkaConfig, logLevel, Partitioners } from 'kafkajs'
import { expect, it } from 'vitest'
import { startBroker, startCluster } from './start.ts'
import type { TestKafka } from './test-kafka.ts'

const timeout = '1m'
const mayWrite = { principal: 'ann', operation: 'write', resourceType: 'topic', resourceName: 'orders' } as const

/** Produces records with KafkaJS, as an independent client. */
async function write(kafka: TestKafka, login: Pick<KafkaConfig, 'ssl' | 'sasl'>, partitions = [0]): Promise<void> {
  const patience = { connectionTimeout: 60_000, authenticationTimeout: 60_000, retry: { retries: 0 } }
  const client = new Kafka({ brokers: kafka.brokers, logLevel: logLevel.NOTHING, ...patience, ...login })
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  try {
    await producer.connect()
    await producer.send({ topic: 'orders', messages: partitions.map((partition) => ({ partition, value: 'tea' })) })
  } finally {
    await producer.disconnect()
  }
}

it('requires TLS and a password, even after a restart, and still records requests', async () => {
  const password = 'a "quoted"; \\ one'
  await using kafka = await startBroker({ tls: true, users: { ann: password }, topics: ['orders'], timeout })
  const ssl = kafka.certificates()
  expect(kafka.securityProtocol).toBe('SASL_SSL')
  await write(kafka, { ssl, sasl: { mechanism: 'plain', username: 'ann', password } })
  await kafka.broker().restart()
  await write(kafka, { ssl, sasl: { mechanism: 'scram-sha-256', username: 'ann', password } })
  const wrong = { mechanism: 'plain', username: 'ann', password: 'wrong' } as const
  await expect(write(kafka, { ssl, sasl: wrong })).rejects.toThrow('Invalid username or password')
  await expect(write(kafka, { ssl: true, sasl: { ...wrong, password } })).rejects.toThrow('certificate')
  await expect(write(kafka, { ssl })).rejects.toThrow()
  await kafka.topic('orders').expectRecords(2)
  expect(kafka.requests('Produce')).toHaveLength(2)
})

it('takes the user from a certificate and applies the ACLs', async () => {
  await using kafka = await startBroker({ tls: 'mutual', acls: [mayWrite], topics: ['orders'], timeout })
  await write(kafka, { ssl: kafka.certificates('ann') })
  await expect(write(kafka, { ssl: kafka.certificates('bob') })).rejects.toThrow('Not authorized')
  await expect(write(kafka, { ssl: kafka.certificates() })).rejects.toThrow()
  await kafka.topic('orders').expectRecords(1)
})

it('has users and ACLs on every broker of a cluster when it has started', async () => {
  const options = { users: { ann: 'secret' }, acls: [mayWrite, mayWrite], topics: { orders: 3 }, timeout } as const
  await using kafka = await startCluster(options)
  await write(kafka, { sasl: { mechanism: 'scram-sha-512', username: 'ann', password: 'secret' } }, [0, 1, 2])
  await kafka.topic('orders').expectRecords(3)
  expect(() => kafka.certificates()).toThrow('start it with the option tls')
})

it.each([
  [{ tls: 'yes' }, 'tls must be'],
  [{ users: ['ann'] }, 'names with their passwords'],
  [{ tls: true, acls: [mayWrite] }, 'acls need clients with a name'],
])('rejects %j', async (options, message) => {
  await expect(startBroker(options as never)).rejects.toThrow(message)
})
