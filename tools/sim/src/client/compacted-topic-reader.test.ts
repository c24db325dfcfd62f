// @module-tag sim
import { type Client, succeeded, valueAsString } from '@ottla/client'
import { CompactedTopicReader } from '@ottla/client/parts'
import { expect, it } from 'vitest'
import { play, type Stage } from './stage.ts'

function follow(stage: Stage, topic: 'a' | 'b', stopsAtInvalidRecord = false) {
  const client = stage.client()
  const seen: (string | null)[] = []
  const reader = new CompactedTopicReader(client, {
    topic,
    partitionCount: topic === 'a' ? 1 : 2,
    isolationLevel: 'read_committed',
    logger: client.cluster.logger,
    stopsAtInvalidRecord,
    apply(record) {
      if (valueAsString(record) === 'secret') throw new SyntaxError('cannot parse "secret"')
      seen.push(valueAsString(record))
    },
  })
  return { client, reader, seen }
}

const write = (client: Client, ...values: string[]) =>
  client.produce(
    'a',
    values.map((value) => ({ value })),
  )

it('reads all partitions from the beginning, and then follows them', () =>
  play(async (stage, client) => {
    await client.produce(
      'b',
      [0, 1].map((partition) => ({ partition, value: `${partition}` })),
    )
    const { reader, seen } = follow(stage, 'b')
    await reader.readToEnd()
    expect(seen.toSorted()).toEqual(['0', '1'])
    expect(await reader.waitForRecord(1, 1, 1_000)).toBe(false)
    const waiting = reader.waitForRecord(1, 1, 1_000)
    await client.produce('b', [{ partition: 1, value: '2' }])
    expect([await waiting, seen.at(-1)]).toEqual([true, '2'])
    const requestCount = stage.sent('ListOffsets').length
    await Promise.all([reader.readToEnd(), reader.readToEnd(), reader.readToEnd()])
    expect(stage.sent('ListOffsets')).toHaveLength(requestCount + 1)
  }))

it('skips a record that cannot be applied, without logging its value', () =>
  play(async (stage, client) => {
    await write(client, '1', 'secret', '2')
    const { reader, seen } = follow(stage, 'a')
    await reader.readToEnd()
    expect(seen).toEqual(['1', '2'])
    expect(stage.warnings.map(({ fields }) => fields)).toEqual([
      { topic: 'a', partition: 0, offset: 1, reason: 'SyntaxError' },
    ])
  }))

it('stops at a record that cannot be applied if configured to, and rejects every pending wait', () =>
  play(async (stage, client) => {
    await write(client, '1', 'secret', '2')
    const { reader, seen } = follow(stage, 'a', true)
    const message = 'cannot apply the record at offset 1 of a-0: SyntaxError'
    await expect(reader.readToEnd()).rejects.toThrow(message)
    await expect(reader.waitForRecord(0, 2, 1_000)).rejects.toThrow(message)
    expect(seen).toEqual(['1'])
    await reader.close()
  }))

it('waits for the outcome of an open transaction, because committed records may follow it', () =>
  play(async (stage, client) => {
    const producer = client.producer({ transactionalId: 't' })
    await producer.begin()
    await producer.send('a', { value: 'aborted' })
    await write(client, 'after')
    const { reader, seen } = follow(stage, 'a')
    const reading = reader.readToEnd().then(() => [...seen])
    await stage.world.sleep(12_000)
    await producer.abort()
    expect(await reading).toEqual(['after'])
  }))

it('does not auto-create a deleted topic, and reads a recreated topic from its beginning even if it is longer', () =>
  play(async (stage, client) => {
    await write(client, '1')
    const { reader, seen } = follow(stage, 'a')
    await reader.readToEnd()
    succeeded(await client.admin.topics.delete(['a']))
    await stage.world.sleep(5_000)
    succeeded(await client.admin.topics.create([{ name: 'a', partitions: 1 }]))
    await write(client, '2', '3')
    await stage.until(() => seen.includes('3'))
    expect(seen).toEqual(['1', '2', '3'])
  }))

it('stops waiting for the end offset of a topic that has been deleted', () =>
  play(async (stage, client) => {
    const producer = client.producer({ transactionalId: 't' })
    await producer.begin()
    await producer.send('a', [{ value: '1' }, { value: '2' }])
    const { reader, seen } = follow(stage, 'a')
    const reading = reader.readToEnd()
    await stage.world.sleep(1_000)
    succeeded(await client.admin.topics.delete(['a']))
    succeeded(await client.admin.topics.create([{ name: 'a', partitions: 1 }]))
    await reading
    expect(seen).toEqual([])
  }))

it.each(['reader', 'client'] as const)('rejects pending waits when the %s is closed', (closed) =>
  play(async (stage) => {
    const following = follow(stage, 'a')
    await following.reader.readToEnd()
    const waiting = following.reader.waitForRecord(0, 0, 60_000).catch((error: unknown) => error)
    await following[closed].close()
    expect(await waiting).toMatchObject({ kind: 'closed', message: 'the reader of a has stopped' })
    expect(stage.warnings).toEqual([])
  }),
)
