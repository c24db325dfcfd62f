import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker-config'
import { expect, it } from 'vitest'
import { shareStateTopic } from './internal-topics.ts'

it.each([
  [{}, 1, [1, '1']],
  [{}, 3, [3, '2']],
  [{ 'offsets.topic.replication.factor': '3' }, 1, [3, '2']],
  [{ 'share.coordinator.state.topic.replication.factor': '3' }, 1, [3, '2']],
])('gives the share state of a file with %j on %i brokers the replicas and minimum ISR %j', (own, count, expected) => {
  const older = [...singleNodeSettings].filter(([name]) => !name.startsWith('share.'))
  const { config } = parseBrokerConfig(new Map([...older, ...Object.entries(own)]))
  const { replicationFactor, configs } = shareStateTopic(config!, count)
  expect([replicationFactor, configs.find(({ name }) => name === 'min.insync.replicas')!.value]).toEqual(expected)
})
