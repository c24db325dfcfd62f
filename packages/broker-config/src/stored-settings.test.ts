import { expect, it } from 'vitest'
import { parseBrokerConfig, withDynamicConfigs } from './parse-broker-config.ts'
import { singleNodeSettings } from './single-node.ts'
import { isUnderstood } from './stored-settings.ts'
import { resolveTopicConfig } from './topic-config.ts'

it('uses the default for a later codec, but does not delete records under a later cleanup policy', () => {
  const stored = new Map([
    ['compression.type', 'brotli'],
    ['cleanup.policy', 'archive'],
    ['segment.bytes', '100'],
  ])
  expect([...stored].map(([name, text]) => isUnderstood('topic', name, text))).toEqual([false, false, true])
  const { config } = resolveTopicConfig(parseBrokerConfig(singleNodeSettings).config!, stored)
  expect(config).toMatchObject({ compressionType: 'producer', cleanupPolicy: ['archive'], segmentBytes: 100 })
})

it("treats later values in the brokers' defaults in the same way", () => {
  const allBrokers = new Map([
    ['compression.type', 'brotli'],
    ['log.cleanup.policy', 'archive'],
  ])
  const { config } = withDynamicConfigs(parseBrokerConfig(singleNodeSettings).config!, {
    allBrokers,
    thisBroker: new Map(),
  })
  expect(config.topicDefaults).toMatchObject({ compressionType: 'producer', cleanupPolicy: ['archive'] })
})
