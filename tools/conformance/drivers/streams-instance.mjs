// An @ottla/streams instance of the `conformance streams-mixed` application. StreamsInstance.java has the same
// topology.
// Arguments: bootstrap server, state directory, group protocol, endpoint, and optionally `watermarks`.
import { string } from '@ottla/client'
import { JoinWindows, KafkaStreams, SessionWindows, StreamsBuilder, TimeWindows } from '@ottla/streams'

const builder = new StreamsBuilder({ defaults: { key: string(), value: string() } })
const events = builder.stream('events')
events
  .groupBy((_customer, id) => id.at(-1))
  .count({ store: 'digits' })
  .toStream()
  .mapValues(String)
  .to('digit-counts')
events
  .groupBy((customer) => customer)
  .windowedBy(TimeWindows.ofSizeWithNoGrace('1m'))
  .count({ key: string() })
  .suppress({ until: 'windowCloses' })
  .toStream()
  .map(({ key, window }, count) => [`${key}@${window.startMs}`, String(count)])
  .to('closed-windows')
events
  .groupByKey()
  .windowedBy(SessionWindows.ofInactivityGapWithNoGrace('1h'))
  .count({ store: 'sessions' })
  .toStream()
  .filter((count) => count !== null)
  .map(({ key }, count) => [key, String(count)])
  .to('session-counts')
builder
  .stream('questions')
  .join(
    builder.stream('answers'),
    (question, answer) => `${question} ${answer}`,
    JoinWindows.ofTimeDifferenceAndGrace('1h', '1h'),
  )
  .to('dialogs')
builder
  .table('orders')
  .joinByForeignKey(
    builder.table('customers'),
    (order) => order,
    (_order, name) => name,
  )
  .toStream()
  .to('order-names')

const [bootstrapServers, stateDir, groupProtocol, applicationServer, mode] = process.argv.slice(2)
const topology = builder.build()
console.log(`topology ${Buffer.from(topology.describe()).toString('base64')}`)
const app = new KafkaStreams(topology, {
  applicationId: 'mixed',
  bootstrapServers,
  stateDir,
  processingGuarantee: 'exactly_once_v2',
  groupProtocol,
  applicationServer,
  // No partition becomes idle, so windows close only by the times that the other instance commits.
  ...(mode === 'watermarks' && { taskTimeAlignment: true, watermarkIdleTimeoutMs: 3_600_000 }),
  numStandbyReplicas: groupProtocol === 'classic' ? 1 : 0,
  consumer: { sessionTimeoutMs: 15_000, heartbeatIntervalMs: 1000 },
})
process.on('SIGTERM', () => void app.close())

let last = ''
setInterval(() => {
  const tasks = app.state === 'running' ? app.taskIds.join(' ') : ''
  const hosts = tasks === '' ? [] : app.metadataForAllStreamsClients()
  const withStandbys = hosts.filter(({ standbyStateStoreNames }) => standbyStateStoreNames.length > 0)
  const report = `active ${tasks}\nhosts ${hosts.length} ${withStandbys.length}`
  if (report !== last) console.log(report)
  last = report
}, 200).unref()
await app.start()
await app.waitUntil('stopped')
