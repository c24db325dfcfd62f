// @module-tag sim
import { BadRecordError, type Client, headerAsString, json, type ShareRecord, succeeded } from '@ottla/client'
import { expect, it } from 'vitest'
import { play, readAll, type Stage } from '../client/stage.ts'
import { idOf } from './callers.ts'

const range = (count: number) => [...Array(count).keys()]
const write = (client: Client, count: number) =>
  client.produce(
    'b',
    range(count).map((id) => ({ value: String(id), partition: id % 2 })),
  )
const refused = Object.assign(new Error('connect'), { code: 'ECONNREFUSED' })

async function configure(client: Client, settings: Record<string, string> = {}) {
  const all = Object.entries({ 'share.auto.offset.reset': 'earliest', ...settings })
  const changes = all.map(([name, value]) => ({ name, value, operation: 'set' as const }))
  succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: 'g' }, changes }]))
}

function join(stage: Stage, defaults: 'safe-v1' | 'safe-v2' = 'safe-v2', options = {}) {
  return stage.client({ defaults }).shareConsumer({ groupId: 'g', topics: ['b'], ...options })
}

it.each([
  ['safe-v1', refused, 30],
  ['safe-v2', new Error('HTTP 500'), 9],
] as const)('with %s and release, spends no delivery in an outage of %s for %i minutes', (defaults, error, minutes) =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, 300)
    const deliveryCounts: number[] = []
    const eachRecord = async ({ deliveryCount }: ShareRecord) => {
      if (stage.world.nowMs < minutes * 60_000) throw error
      deliveryCounts.push(deliveryCount)
    }
    void join(stage, defaults).run({ concurrency: 20, eachRecord, onFailure: 'release' })
    await stage.world.sleep((minutes + 2) * 60_000)
    expect(deliveryCounts).toEqual(range(300).map(() => 1))
  }),
)

it('rejects a record at once after a BadRecordError, although others are released', () =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, 2)
    const calls: number[] = []
    const eachRecord = (record: ShareRecord) => {
      calls.push(idOf(record))
      throw idOf(record) === 0 ? new BadRecordError('no address') : new Error('HTTP 500')
    }
    void join(stage, 'safe-v1').run({ eachRecord, onFailure: 'release' })
    await stage.world.sleep(200_000)
    expect(calls.sort()).toEqual([0, 1, 1, 1, 1, 1])
  }))

it('does not call a record again that its handler has acknowledged before it failed', () =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, 1)
    let callCount = 0
    const eachRecord = (record: ShareRecord) => {
      callCount += 1
      record.accept()
      throw refused
    }
    void join(stage).run({ eachRecord, onFailure: {} })
    await stage.world.sleep(30_000)
    expect(callCount).toBe(1)
  }))

it('writes an undecodable record to the dead letter topic, and goes on', () =>
  play(async (stage, client) => {
    await configure(client)
    await client.produce(
      'b',
      ['{', '7'].map((value) => ({ value, partition: 0 })),
    )
    const values: unknown[] = []
    void join(stage, 'safe-v2', { value: json() }).run({
      eachRecord: ({ value }) => values.push(value),
      onFailure: { deadLetterTopic: 'a' },
    })
    await stage.until(() => values.length > 0)
    expect([values, (await readAll(client, 'a')).map((one) => headerAsString(one, 'x-original-offset'))]).toEqual([
      [7],
      ['0'],
    ])
  }))

it('counts only consecutive undecodable records, and reports their limit', () =>
  play(async (stage, client) => {
    await configure(client)
    const values = [...range(80).map((id) => (id % 2 === 0 ? '{' : '7')), ...range(30).map(() => '{')]
    await client.produce(
      'b',
      values.map((value) => ({ value, partition: 0 })),
    )
    const worker = join(stage, 'safe-v2', { value: json() })
    let count = 0
    void worker.run({ eachRecord: () => count++, onFailure: { deadLetterTopic: 'a' } })
    await stage.until(() => worker.health().reason === 'dead-letter-limit')
    expect(await readAll(client, 'a')).toHaveLength(65)
    worker.resume()
    await stage.until(() => count === 40)
    expect([(await readAll(client, 'a')).length, worker.health().state]).toEqual([70, 'working'])
  }))

it('hands its partitions and unstarted records over while it finishes a long job', () =>
  play(async (stage, client) => {
    await configure(client)
    await client.produce(
      'b',
      range(3).map((id) => ({ value: String(id), partition: 0 })),
    )
    const started: number[] = []
    const eachRecord = (record: ShareRecord) => started.push(idOf(record)) === 1 && stage.world.sleep(240_000)
    const old = join(stage)
    void old.run({ eachRecord, onFailure: {} })
    await stage.until(() => started.length > 0)
    const next = join(stage)
    void next.run({ eachRecord, onFailure: {} })
    await stage.until(() => next.assigned.length > 0)
    const closing = old.close({ timeoutMs: 600_000 })
    await client.produce(
      'b',
      [3, 4].map((id) => ({ value: String(id), partition: id % 2 })),
    )
    await stage.until(() => started.length === 5, 10_000)
    await closing
    await stage.world.sleep(60_000)
    expect(started.sort()).toEqual(range(5))
  }))

it.each([
  [{}, ['drops records']],
  [{ 'errors.deadletterqueue.topic.name': 'dlq.mails' }, ['no key and no value']],
  [{ 'errors.deadletterqueue.topic.name': 'dlq.mails', 'errors.deadletterqueue.copy.record.enable': 'true' }, []],
])('says at its start what a group with %j does to a job that keeps failing', (settings, warnings) =>
  play(async (stage, client) => {
    const configs = { 'errors.deadletterqueue.group.enable': 'true' }
    succeeded(await client.admin.topics.create([{ name: 'dlq.mails', partitions: 1, configs }]))
    await configure(client, settings)
    void join(stage, 'safe-v1').run({ eachRecord() {}, onFailure: 'release' })
    await stage.world.sleep(5_000)
    expect(stage.messages).toEqual(warnings.map((text) => expect.stringContaining(text)))
  }),
)
