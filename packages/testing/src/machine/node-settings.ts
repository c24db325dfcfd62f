import { type BrokerConfig, parseBrokerConfig } from '@ottla/broker'
import { type Settings, stringifySettings } from '../options.ts'

/**
 * The listener for clients, whose requests are recorded and subject to faults. Brokers and test helpers use another
 * one.
 */
export const CLIENT_LISTENER = 'PLAINTEXT'
export const LOOPBACK = '127.0.0.1'

/** Overrides of Kafka's defaults that make test brokers quick to start and to react. */
const TEST_DEFAULTS: Settings = {
  'group.initial.rebalance.delay.ms': 0,
  'group.min.session.timeout.ms': 100,
  'group.consumer.min.heartbeat.interval.ms': 100,
  'group.consumer.heartbeat.interval.ms': 200,
  'group.consumer.assignment.interval.ms': 0,
  'group.share.min.heartbeat.interval.ms': 100,
  'group.share.heartbeat.interval.ms': 200,
  'group.share.assignment.interval.ms': 0,
  'group.share.min.record.lock.duration.ms': 1_000,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'transaction.state.log.min.isr': 1,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1_000,
  'share.coordinator.state.topic.min.isr': 1,
  'log.initial.task.delay.ms': 1_000,
  'log.retention.check.interval.ms': 1_000,
  'log.cleaner.backoff.ms': 1_000,
}

const CLUSTER_DEFAULTS: Settings = {
  'broker.session.timeout.ms': 600_000,
  'broker.heartbeat.interval.ms': 250,
  // Keeps a leader where a test has moved it.
  'auto.leader.rebalance.enable': false,
}

/**
 * Broker settings that a test must not set because the test cluster sets them itself. Each maps to the option that the
 * test should use instead.
 */
const OWN_SETTINGS: ReadonlyMap<string, string> = new Map([
  ['listeners', 'host and port'],
  ['advertised.listeners', 'advertisedHost'],
  ['log.dirs', 'directory'],
  ['log.dir', 'directory'],
  ['metadata.log.dir', 'directory'],
  ['node.id', 'brokers'],
  ['broker.id', 'brokers'],
  ['process.roles', 'brokers'],
  ['controller.quorum.voters', 'brokers'],
])

export interface NodeLayout {
  readonly id: number
  readonly directory: string
  readonly brokerCount: number
  readonly broker?: {
    readonly host: string
    readonly advertisedHost: string
    readonly port: number
    readonly internalPort: number
  }
  readonly controller: { readonly id: number; readonly port: number }
}

export function configOf(layout: NodeLayout, settings: Settings = {}): BrokerConfig {
  for (const [name, option] of OWN_SETTINGS) {
    if (name in settings) throw new TypeError(`a test broker sets ${name} itself: use the option ${option}`)
  }
  const copies = Math.min(3, layout.brokerCount)
  const texts = stringifySettings({
    ...TEST_DEFAULTS,
    ...(layout.brokerCount > 1 && CLUSTER_DEFAULTS),
    'default.replication.factor': copies,
    'offsets.topic.replication.factor': copies,
    'transaction.state.log.replication.factor': copies,
    'share.coordinator.state.topic.replication.factor': copies,
    ...placeOf(layout),
    ...settings,
  })
  const { config, problems, warnings } = parseBrokerConfig(new Map(Object.entries(texts)))
  const misspelt = warnings
    .filter(({ message }) => message.startsWith('unknown settings'))
    .flatMap((warning) => warning.settings.map((name) => `unknown setting ${name}`))
  if (config !== undefined && misspelt.length === 0) return config
  throw new TypeError(`invalid broker settings: ${[...problems, ...misspelt].join('; ')}`)
}

function placeOf({ id, directory, broker, controller, brokerCount }: NodeLayout): Settings {
  const isController = id === controller.id
  const listeners = (host: string | undefined) =>
    [
      ...(broker && host ? [`${CLIENT_LISTENER}://${addressOf(host, broker.port)}`] : []),
      ...(broker ? [`INTERNAL://${LOOPBACK}:${broker.internalPort}`] : []),
      ...(isController ? [`CONTROLLER://${LOOPBACK}:${controller.port}`] : []),
    ].join()
  return {
    'node.id': id,
    'process.roles': [...(broker ? ['broker'] : []), ...(isController ? ['controller'] : [])].join(),
    'log.dirs': directory,
    listeners: listeners(broker?.host),
    'controller.listener.names': 'CONTROLLER',
    ...(broker && {
      'advertised.listeners': listeners(broker.advertisedHost),
      'inter.broker.listener.name': 'INTERNAL',
    }),
    ...(brokerCount > 1 && { 'controller.quorum.voters': `${controller.id}@${LOOPBACK}:${controller.port}` }),
  }
}

export function addressOf(host: string, port: number): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}
