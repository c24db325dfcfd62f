import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker-config'
import type { ConfigSetting } from '@ottla/client'
import { expect, it } from 'vitest'
import { compareSettings } from './topic-settings.ts'

it('translates or leaves out values that Kafka 4 rejects, unless a default could delete records', () => {
  const source = [
    { name: 'delete.retention.ms', value: '-1', source: 'default' },
    { name: 'compression.type', value: 'none', source: 'default' },
    { name: 'segment.bytes', value: '524288', source: 'topic' },
    { name: 'cleanup.policy', value: 'archive', source: 'topic' },
  ] as ConfigSetting[]
  expect(compareSettings(parseBrokerConfig(singleNodeSettings).config!, source, undefined)).toEqual({
    changes: [
      { name: 'delete.retention.ms', value: '3153600000000' },
      { name: 'cleanup.policy', value: 'archive' },
    ],
    skipped: ['compression.type=none', 'segment.bytes=524288'],
  })
})
