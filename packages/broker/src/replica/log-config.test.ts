import {
  type BrokerConfig,
  parseBrokerConfig,
  resolveTopicConfig,
  topicDefinition,
  withDynamicConfigs,
} from '@ottla/broker-config'
import { errorNameOf } from '@ottla/protocol'
import { incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { RECORD_MS, ServedBroker } from '../testing/served-broker.ts'
import { logConfigOf } from './log-config.ts'

type Settings = Record<string, string>

const DIFFERENCE = 'log.message.timestamp.difference.max.ms'
const CANDIDATES = ['7200000', '5', '0.25', 'true', 'false', 'compact', 'zstd', 'LogAppendTime']
const NODE = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '1@127.0.0.1:9093',
  'remote.log.storage.url': '/cold',
}
const toMap = (settings: Settings) => new Map(Object.entries(settings))

function configure(file: Settings, allBrokers: Settings = {}, thisBroker: Settings = {}): BrokerConfig {
  const { config, problems } = parseBrokerConfig(toMap({ ...NODE, ...file }))
  expect(problems).toEqual([])
  return withDynamicConfigs(config!, { allBrokers: toMap(allBrokers), thisBroker: toMap(thisBroker) }).config
}

/** The values that the log, the replica, the controller and the Fetch handler act on. */
function effectOf(broker: BrokerConfig, own: Settings = {}) {
  const { config } = resolveTopicConfig(broker, toMap({ 'remote.storage.enable': 'true', ...own }))
  const { minInsyncReplicas, uncleanLeaderElectionEnable, messageDownconversionEnable } = config
  return {
    ...logConfigOf(config, 'orders', broker),
    minInsyncReplicas,
    uncleanLeaderElectionEnable,
    messageDownconversionEnable,
  }
}

const twins = [...topicDefinition.settings].filter(([, { synonym, support }]) => synonym && support === 'acted-on')

it.each(twins)(
  "the broker's default for %s acts like it, from the file and when set dynamically",
  (name, { type, synonym }) => {
    const value = CANDIDATES.find((text) => text !== type.defaultText && 'value' in type.parse(text))!
    // A lag in bytes delays nothing while the lag in time is 0.
    const own: Settings = name === 'remote.copy.lag.bytes' ? { 'remote.copy.lag.ms': '-1' } : {}
    const expected = effectOf(configure({}), { ...own, [name]: value })
    expect(expected).not.toEqual(effectOf(configure({}), own))
    const twin = { [synonym!]: value }
    for (const broker of [configure(twin), configure({}, twin), configure({}, {}, twin)]) {
      expect(effectOf(broker, own)).toEqual(expected)
    }
  },
)

it.each([
  ['log.retention.hours', '2', 'retention.ms'],
  ['log.retention.minutes', '120', 'retention.ms'],
  ['log.roll.hours', '2', 'segment.ms'],
  ['log.roll.jitter.hours', '2', 'segment.jitter.ms'],
  ['log.flush.scheduler.interval.ms', '7200000', 'flush.ms'],
])('%s=%s in the file is a default for %s', (name, value, twin) => {
  expect(effectOf(configure({ [name]: value }))).toEqual(effectOf(configure({}), { [twin]: '7200000' }))
})

it('prefers the newer limits on timestamps, unless the former one has higher precedence', () => {
  const [former, newer] = [{ [DIFFERENCE]: '5' }, { 'log.message.timestamp.after.max.ms': '9' }]
  expect(effectOf(configure({ ...former, ...newer }))).toMatchObject({
    timestampBeforeMaxMs: 5,
    timestampAfterMaxMs: 9,
  })
  expect(effectOf(configure(former, newer)).timestampAfterMaxMs).toBe(9)
  // The move from ZooKeeper writes the newer name to the file, and keeps dynamic defaults as they are.
  expect(effectOf(configure(newer, former)).timestampAfterMaxMs).toBe(5)
})

it('applies a dynamic default under its former name to an existing topic', async () => {
  const served = await ServedBroker.start('former name')
  await served.createTopic('orders')
  const configs = [{ name: DIFFERENCE, value: '60000' }]
  await served.send(incrementalAlterConfigsApi, { resources: [{ resourceType: 4, resourceName: '', configs }] })
  const batch = new RecordBatchBuilder()
  batch.append(RECORD_MS - 86_400_000, null, null)
  expect(errorNameOf((await served.produce('orders', batch.buildSync())).errorCode)).toBe('INVALID_TIMESTAMP')
})

it('keeps a topic tiered, and does not compact it, if the default policy becomes compact', () => {
  const broker = configure({}, { 'log.cleanup.policy': 'compact' })
  expect(effectOf(broker)).toMatchObject({ isCompacted: false, tiering: { isCopying: true } })
  expect(effectOf(broker, { 'remote.storage.enable': 'false' }).isCompacted).toBe(true)
})
