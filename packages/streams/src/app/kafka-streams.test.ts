// @module-tag slow

// @ts-nocheck
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, int64, string, topic } from '@ottla/client'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { KafkaStreams, StreamsBuilder } from '../index.ts'

const stateDir = temporaryDirectory(afterAll)
let broker: DiskBroker
let client: Client

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: broker.bootstrap })
})

afterAll(async () => {
  await client.close()
  await broker.stop()
})

/** Counts words of `NAME-lines` into `NAME-counts`. */
function wordCount(name) {
  const lines = topic(`${name}-lines`, { key: string(), value: string() })
  const counts = topic(`${name}-counts`, { key: string(), value: int64() })
  const builder = new StreamsBuilder()
  builder
    .stream(lines)
    .flatMapValues((line) => line.split(' '), { value: string() })
    .groupBy((_, word) => word, string())
    .count({ store: 'counts' })
    .toStream()
    .to(counts)
  return { lines, counts, topology: builder.build() }
}

async function makeTopics({ lines, counts }, partitions = 3) {
  for (const { name } of [lines, counts]) await client.admin.createTopic({ name, partitions })
}

/** Reads the output until the latest counts equal the expected ones. */
async function expectCounts({ counts }, wanted) {
  const found = {}
  const consumer = client.consumer({
    topics: [counts],
    groupId: `${counts.name}-${Math.random()}`,
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
  })
  for await (const { key, value } of consumer) {
    found[key] = value
    if (Object.entries(wanted).every(([word, count]) => found[word] === count)) break
  }
  await consumer.close()
  expect(found).toEqual(wanted)
}

describe('an application on a broker', () => {
  test('starts each source at the offset or the time of its reset', async () => {
    const nowMs = Date.now()
    const resets = { offset: { offset: 2 }, timestamp: { timestamp: nowMs + 1 }, deleted: { offset: 0 } }
    const builder = new StreamsBuilder()
    const seen = { offset: [], timestamp: [], deleted: [] }
    for (const [name, reset] of Object.entries(resets)) {
      const lines = topic(`reset-${name}`, { key: string(), value: string() })
      await client.admin.createTopic({ name: lines.name, partitions: 1 })
      await client.producer().send(
        lines,
        ['a', 'b', 'c'].map((value, index) => ({ value, timestampMs: nowMs + index })),
      )
      builder.stream(lines, { reset }).foreach((line) => void seen[name].push(line))
    }
    await client.admin.topics.deleteRecords([{ topic: 'reset-deleted', partition: 0, offset: 1 }])
    const app = new KafkaStreams(builder.build(), {
      applicationId: 'resets',
      bootstrapServers: broker.bootstrap,
      stateDir,
    })
    await app.start()
    await vi.waitFor(() => expect(Object.values(seen).map((lines) => lines.at(-1))).toEqual(['c', 'c', 'c']), {
      timeout: 30_000,
    })
    await app.close()
    expect(seen).toEqual({ offset: ['c'], timestamp: ['b', 'c'], deleted: ['b', 'c'] })
  })

  test('counts words and keeps its counts after a restart', async () => {
    const program = wordCount('restarted')
    await makeTopics(program)
    const options = { applicationId: 'restarted', bootstrapServers: broker.bootstrap, commitIntervalMs: 50, stateDir }
    const first = new KafkaStreams(program.topology, options)
    await first.start()
    await client.producer().send(program.lines, [{ value: 'to be or not to be' }, { value: 'to do' }])
    await expectCounts(program, { to: 3, be: 2, or: 1, not: 1, do: 1 })
    await first.close()
    expect(first.state).toBe('stopped')
    const second = new KafkaStreams(program.topology, options)
    await second.start()
    await client.producer().send(program.lines, { value: 'to see' })
    await expectCounts(program, { to: 4, be: 2, or: 1, not: 1, do: 1, see: 1 })
    await second.close()
  })

  test('shares tasks with another instance under exactly-once processing', async () => {
    const program = wordCount('shared')
    await makeTopics(program)
    const options = { applicationId: 'shared', client, processingGuarantee: 'exactly_once_v2', stateDir }
    const first = new KafkaStreams(program.topology, options)
    await first.start()
    await client.producer().send(program.lines, [{ value: 'a b c d e f g h' }])
    await expectCounts(program, { a: 1, b: 1, c: 1, d: 1, e: 1, f: 1, g: 1, h: 1 })
    const second = new KafkaStreams(program.topology, options)
    await second.start()
    await vi.waitFor(() => expect([first, second].map(({ taskIds }) => taskIds.length)).toEqual([3, 3]), 60_000)
    expect([...first.taskIds, ...second.taskIds].sort()).toEqual(['0_0', '0_1', '0_2', '1_0', '1_1', '1_2'])
    await client.producer().send(program.lines, [{ value: 'a b c d e f g h' }])
    await expectCounts(program, { a: 2, b: 2, c: 2, d: 2, e: 2, f: 2, g: 2, h: 2 })
    await Promise.all([first.close(), second.close()])
  })

  test("fails with a record's error, or replaces the thread if the handler asks for it", async () => {
    const input = topic('failing', { key: string(), value: string() })
    await client.admin.createTopic({ name: 'failing', partitions: 1 })
    await client.admin.createTopic({ name: 'failed', partitions: 1 })
    let failures = 0
    const builder = new StreamsBuilder()
    builder
      .stream(input)
      .mapValues(
        (value) => {
          if (value === 'twice' && failures < 2) throw new Error('not yet')
          return value
        },
        { value: string() },
      )
      .to('failed')
    const app = new KafkaStreams(builder.build(), {
      applicationId: 'failing',
      client,
      onFailure: () => {
        failures++
        return 'replace-thread'
      },
    })
    await app.start()
    await client.producer().send(input, [{ value: 'once' }, { value: 'twice' }])
    const output = client.consumer({
      topics: [topic('failed', { key: string(), value: string() })],
      groupId: 'seen',
      autoOffsetReset: 'earliest',
    })
    for await (const { value } of output) if (value === 'twice') break
    expect(failures).toBe(2)
    await output.close()
    await app.close()
  })

  test('reports a missing source topic by name', async () => {
    const app = new KafkaStreams(wordCount('absent').topology, { applicationId: 'absent', client, stateDir })
    await expect(app.start()).rejects.toThrow('the topic absent-lines does not exist: create it first')
    expect(app.state).toBe('failed')
  })
})
