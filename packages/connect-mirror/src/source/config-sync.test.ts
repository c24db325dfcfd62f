import { expect, it } from 'vitest'
import type { Flow } from '../flow.ts'
import type { SourceConfig } from '../settings.ts'
import { wantedConfigs } from './config-sync.ts'

it('never copies the configs of a restore, even if no config is excluded', async () => {
  const settings = [
    { name: 'retention.ms', value: '-1', source: 'topic' },
    { name: 'remote.log.restore.from', value: 'q9cVnW3kS1u0bXh2dGZpZQ:4', source: 'topic' },
    { name: 'remote.log.restore.takeover', value: 'true', source: 'topic' },
  ]
  const configs = { describe: async () => [{ resource: { type: 'topic', name: 'orders' }, settings }] }
  const flow = {
    config: { 'config.properties.exclude': [], 'use.defaults.from': 'target' },
    client: () => ({ admin: { configs } }),
  } as unknown as Flow<SourceConfig>
  const { found } = await wantedConfigs(flow, ['orders'])
  expect(found.get('orders')).toEqual(new Map([['retention.ms', '-1']]))
})
