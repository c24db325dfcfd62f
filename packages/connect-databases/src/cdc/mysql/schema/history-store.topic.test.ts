// @module-tag slow
import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { sourceContext } from '@ottla/connect'
import { expect, it, onTestFinished, vi } from 'vitest'
import { settingsOf } from '../../../testing/fixtures.ts'
import { binlogSettings } from '../binlog-settings.ts'
import { openHistoryStore } from './history-store.ts'

async function setUp() {
  const broker = await startDiskBroker()
  onTestFinished(() => broker.stop())
  const client = await connect({ bootstrapServers: broker.bootstrap })
  onTestFinished(() => client.close())
  const settings = settingsOf(binlogSettings, {
    'schema.history.internal.kafka.topic': 'history',
    'schema.history.internal.kafka.bootstrap.servers': broker.bootstrap,
  })
  const gaps: unknown[] = []
  const open = async () => {
    const store = openHistoryStore(settings, sourceContext({ reportGap: (gap) => void gaps.push(gap) }))
    onTestFinished(() => store.close())
    for await (const record of store.read()) expect(record).toBe('{}')
    return store
  }
  return { topics: client.admin.topics, gaps, open }
}

it('reports nothing for a topic that it has created and appended to', async () => {
  const { gaps, open } = await setUp()
  for (const _ of [1, 2]) {
    const store = await open()
    await store.append(['{}', '{}'])
    await store.append(['{}'])
  }
  expect(gaps).toEqual([])
})

it.for([
  [{}, 'retention.ms=604800000'],
  [{ 'retention.ms': '-1', 'retention.bytes': '1000000' }, 'retention.bytes=1000000'],
  [{ 'retention.ms': '-1' }, undefined],
] as const)('checks the retention of a topic that was created with %o', async ([configs, limit]) => {
  const { topics, gaps, open } = await setUp()
  await topics.create([{ name: 'history', partitions: 1, configs }])
  await open()
  expect(gaps).toMatchObject(limit ? [{ code: 'CONNECTOR_POSSIBLE_GAP', detail: expect.stringContaining(limit) }] : [])
})

it.for(['appended', 'read'])('reports a topic that is deleted after its records were %s', async (kind) => {
  const { topics, gaps, open } = await setUp()
  const first = await open()
  await first.append(['{}'])
  const store = kind === 'read' ? await open() : first
  await topics.delete(['history'])
  await vi.waitFor(async () => expect((await topics.describe(['history']))[0]!.error).toBeDefined())
  await store.append(['{}', '{}'])
  await store.append(['{}'])
  expect(gaps).toMatchObject([
    { code: 'CONNECTOR_POSSIBLE_GAP', subject: 'history', remedy: expect.stringContaining('snapshot.mode=recovery') },
  ])
})
