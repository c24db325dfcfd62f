import { parseArgs } from 'node:util'
import { type Client, connect } from '@ottla/client'
import { KafkaStreams, logAndContinue } from '@ottla/streams'
import { QueryServer } from '@ottla/streams/rest'
import * as clicksPerWindow from './clicks-per-window/topology.ts'
import * as fraudByVelocity from './fraud-by-velocity/topology.ts'
import * as ordersAndPayments from './orders-and-payments/topology.ts'
import * as wordCount from './word-count/topology.ts'

const examples = new Map(
  Object.entries({
    'word-count': wordCount,
    'clicks-per-window': clicksPerWindow,
    'orders-and-payments': ordersAndPayments,
    'fraud-by-velocity': fraudByVelocity,
  }),
)

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'bootstrap-server': { type: 'string', default: '127.0.0.1:9092' },
    'state-dir': { type: 'string' },
    port: { type: 'string' },
  },
})
const [applicationId = ''] = positionals
const example = examples.get(applicationId)
if (example === undefined) {
  console.error(`name one example: ${[...examples.keys()].join(', ')}`)
  process.exit(2)
}

const client = await connect({ bootstrapServers: flags['bootstrap-server'] })
const deadLetterTopic = `${applicationId}-dead-letters`
await createMissingTopics(client, [...example.topics.map(({ name }) => name), deadLetterTopic])

const app = new KafkaStreams(example.topology(), {
  applicationId,
  client,
  defaults: 'safe-v2',
  stateDir: flags['state-dir'],
  applicationServer: flags.port && `127.0.0.1:${flags.port}`,
  deserializationExceptionHandler: logAndContinue,
  deadLetterTopic,
  closeWindowsWhenQuietFor: 'quietTime' in example ? example.quietTime : undefined,
  // The tasks of a killed instance move after the session timeout. Kafka's default is 45 seconds.
  consumer: { sessionTimeoutMs: 6000, heartbeatIntervalMs: 1000 },
  onStateChange: (state) => console.log(`${applicationId} is ${state}`),
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void app.close())

const server = flags.port ? await QueryServer.start(app, { stores: example.stores, monitoring: true }) : undefined
try {
  await app.start()
  await app.waitUntil('stopped')
} finally {
  await Promise.all([server?.close(), client.close()])
}

async function createMissingTopics({ admin }: Client, names: readonly string[]): Promise<void> {
  // Retention is unlimited because results carry their event time, and the READMEs use old dates.
  const configs = { 'retention.ms': '-1' }
  for (const { error } of await admin.topics.create(names.map((name) => ({ name, partitions: 3, configs })))) {
    if (error !== undefined && error.errorName !== 'TOPIC_ALREADY_EXISTS') throw error
  }
}
