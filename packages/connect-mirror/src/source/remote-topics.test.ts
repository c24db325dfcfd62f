import { expect, it, vi } from 'vitest'
import type { Flow, Side } from '../flow.ts'
import { ReplicationPolicy } from '../replication-policy.ts'
import type { SourceConfig } from '../settings.ts'
import { prepareRemoteTopics } from './remote-topics.ts'

it('warns of the named and the already copied topics that the source hides', async () => {
  const listed = { source: ['pay-eu'], target: ['main.pay-eu', 'main.pay-us', 'main.pay-gone', 'main.old', 'pay-own'] }
  const describe = async (names: string[]) =>
    names.map((topic) => ({
      topic,
      error: { errorName: topic === 'pay-gone' ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'TOPIC_AUTHORIZATION_FAILED' },
    }))
  const warn = vi.fn()
  const flow = {
    config: { topics: ['orders', 'pay-.*'], 'topics.exclude': [] },
    policy: new ReplicationPolicy({ sourceAlias: 'main' }),
    aliases: { target: 'backup' },
    logger: { warn },
    client: (side: Side) => ({
      retrying: (attempt: () => unknown) => attempt(),
      admin: { topics: { describe, list: async () => listed[side].map((name) => ({ name, partitions: [{}] })) } },
    }),
  } as unknown as Flow<SourceConfig>
  expect(await prepareRemoteTopics(flow, () => {})).toEqual([{ topic: 'pay-eu', partition: 0 }])
  expect(warn.mock.calls).toEqual([[{ topics: ['orders', 'pay-us'] }, expect.stringContaining('needs Read')]])
})
