import { type Serde, string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import * as streams from '../index.ts'
import { operator } from '../operators/operator.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const text = { key: string(), value: string() }

/** Writes UTF-16 and says so in a header. Like a registry serde, it would be misled by the input's schema header. */
const wide: Serde<string> = {
  serialize(data, { part }, headers) {
    headers.push({ key: `wide-${part}`, value: null })
    return Buffer.from(data, 'utf16le')
  },
  deserialize(bytes, { part }, headers) {
    const has = (name: string) => headers.some(({ key }) => key === name)
    return Buffer.from(bytes).toString(has(`wide-${part}`) && !has(`__${part}_schema_id`) ? 'utf16le' : 'hex')
  },
}
const serdes = { key: wide, value: wide }

async function run(builder: streams.StreamsBuilder): Promise<void> {
  const driver = new TopologyTestDriver(builder.build(), { applicationId: 'app' })
  for (const [key, timestamp] of [
    ['a', 10],
    ['b', 100],
  ] as const) {
    const headers = [{ key: '__key_schema_id', value: Uint8Array.of(1) }]
    await driver.pipe({ topic: 'in', key: Buffer.from(key), value: Buffer.from('v'), timestamp, headers })
  }
}

test.each(['join', 'suppress'])('the buffer of %s keeps the headers that its serdes write', async (kind) => {
  const builder = new streams.StreamsBuilder()
  const stream = builder.stream(topic('in', text))
  const table = builder.table(topic('table', text), { store: 'rows', history: 1000 })
  const delayed =
    kind === 'join'
      ? stream.leftJoin(table, (value): string | null => value, { ...serdes, grace: 50 })
      : stream
          .toTable({ ...serdes, isCached: false })
          .suppress({ until: 50 })
          .toStream()
  const seen: unknown[] = []
  delayed.foreach((value, key) => void seen.push([key, value]))
  await run(builder)
  expect(seen).toEqual([['a', 'v']])
})

test('a store with headers reads each key with the headers of its entry', async () => {
  const builder = new streams.StreamsBuilder()
  const stores = [
    streams.timestampedKeyValueStoreWithHeaders('values', serdes),
    streams.timestampedWindowStoreWithHeaders('windows', { ...serdes, size: 10, retention: '1d' }),
    streams.sessionStoreWithHeaders('sessions', { ...serdes, retention: '1d' }),
  ]
  let keys: string[] = []
  const make = () =>
    operator<string, string, never, never>((context) => ({ key, value, timestamp, headers }) => {
      const values = context.getStateStore<streams.KeyValueStore<string, object>>('values')
      const windows = context.getStateStore<streams.WindowStore<string, object>>('windows')
      const sessions = context.getStateStore<streams.SessionStore<string, object>>('sessions')
      values.put(key, { value, timestamp, headers })
      windows.put(key, { value, timestamp, headers }, timestamp)
      sessions.put(new streams.Windowed(key, timestamp, timestamp), { aggregation: value, headers })
      expect(headers).toHaveLength(1)
      keys = [...values.all(), ...values.prefixScan('b', wide), ...windows.all(), ...sessions.fetch('a')].map(
        ([found]) => (typeof found === 'string' ? found : found.key),
      )
    })
  builder.stream(topic('in', text)).process(make, { stores })
  await run(builder)
  expect(keys).toEqual(['a', 'b', 'b', 'a', 'b', 'a'])
})

test.each([false, true])('KAFKA-20262: a tombstone has the headers of its key (cached: %s)', async (isCached) => {
  const builder = new streams.StreamsBuilder()
  const stores = [streams.timestampedKeyValueStoreWithHeaders('values', { ...serdes, isCached })]
  const make = () =>
    operator<string, string, never, never>((context) => ({ key, headers }) => {
      context.getStateStore<streams.KeyValueStore<string, object>>('values').delete(key)
      expect(headers).toEqual([])
    })
  builder.stream(topic('in', text)).process(make, { stores })
  const driver = new TopologyTestDriver(builder.build())
  await driver.createInputTopic(topic('in', text)).pipeInput('a', 'v')
  expect(driver.written).toMatchObject([{ value: null, headers: [{ key: 'wide-key' }] }])
})

type Text = streams.KStream<string, string>
const concat = (a: string | null, b: string | null) => `${a}${b}`
const withoutStoredHeaders: Record<string, (stream: Text, other: Text) => unknown> = {
  'a table': (stream) => stream.groupByKey().reduce(concat),
  'a versioned table': (stream) => stream.groupByKey().reduce(concat, { store: 'v', history: 1000 }),
  windows: (stream) => stream.groupByKey().windowedBy(streams.TimeWindows.ofSizeWithNoGrace(1000)).reduce(concat),
  sessions: (stream) =>
    stream.groupByKey().windowedBy(streams.SessionWindows.ofInactivityGapWithNoGrace(1000)).reduce(concat),
  'an outer join': (stream, other) =>
    stream.outerJoin(other, concat, streams.JoinWindows.ofTimeDifferenceAndGrace(1, 0)),
  'a foreign-key join': (stream) => stream.toTable().joinByForeignKey(stream.toTable(), String, concat),
}

test.each(Object.keys(withoutStoredHeaders))(
  'KAFKA-20173: in %s, only a serde that asks gets the current headers',
  async (kind) => {
    const observe = async (traits: { usesHeaders?: true }) => {
      const seen = new Set<string>()
      const note = (name: string, headers: readonly { key: string }[]) => {
        if (/changelog|-pk|-fk|response/.test(name)) seen.add(headers.map(({ key }) => key).join())
      }
      const serde: Serde<string> = {
        ...traits,
        prepare() {},
        serialize(data, context, headers) {
          note(context.topic, headers)
          if (context.topic.endsWith('changelog')) headers.push({ key: 'added', value: null })
          return data
        },
        deserialize(bytes, context, headers) {
          note(context.topic, headers)
          return Buffer.from(bytes).toString()
        },
      }
      const builder = new streams.StreamsBuilder()
      const read = (name: string) => builder.stream(name, { key: serde, value: serde })
      withoutStoredHeaders[kind]!(read('in'), read('other'))
      const driver = new TopologyTestDriver(builder.build(), { emitIntervalMs: 0 })
      for (const timestamp of [10, 100]) {
        const headers = [`at-${timestamp}`, '__value_schema_id'].map((key) => ({ key, value: null }))
        await driver.pipe({ topic: 'in', key: Buffer.from('a'), value: Buffer.from('a'), timestamp, headers })
      }
      return [...seen]
    }
    expect(await observe({})).toEqual([''])
    expect(await observe({ usesHeaders: true })).toEqual(['at-10', 'at-100'])
  },
)
