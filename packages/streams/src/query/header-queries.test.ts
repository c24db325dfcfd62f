// The results and changelog records are those of Kafka Streams 4.4.0.

import { string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import * as streams from '../index.ts'
import { operator } from '../operators/operator.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const serdes = { key: string(), value: string() }
const input = topic('in', serdes)
const headers = [{ key: 'trace', value: Uint8Array.of(7, 1) }]
const record = { topic: 'in', key: Buffer.from('a'), value: Buffer.from('v'), timestamp: 13, headers }
const window = new streams.Windowed('a', 10, 20)
const session = new streams.Windowed('a', 10, 15)
const UNKNOWN = 'UNKNOWN_QUERY_TYPE'

async function start(format: 'default' | 'headers') {
  const builder = new streams.StreamsBuilder({ stores: { format } })
  const stream = builder.stream(input)
  stream.groupByKey().count({ store: 'counts' })
  stream.groupByKey().windowedBy(streams.SessionWindows.ofInactivityGapAndGrace(5, 0)).count({ store: 'visits' })
  const stores = [
    streams.timestampedKeyValueStoreWithHeaders('values', serdes),
    streams.timestampedWindowStoreWithHeaders('windows', { ...serdes, size: 10, retention: '1d' }),
    streams.sessionStoreWithHeaders('sessions', { ...serdes, retention: '1d' }),
  ]
  stream.process(
    () =>
      operator((context) => ({ value }) => {
        const entry = { value, timestamp: 12, headers }
        context.getStateStore<streams.KeyValueStore<string, object>>('values').put('a', entry)
        context.getStateStore<streams.WindowStore<string, object>>('windows').put('a', entry, 10)
        context
          .getStateStore<streams.SessionStore<string, object>>('sessions')
          .put(session, { aggregation: value, headers })
      }),
    { stores },
  )
  const driver = new TopologyTestDriver(builder.build(), { applicationId: 'app' })
  await driver.pipe(record)
  await driver.restart()
  const ask = (store: string, query: streams.Query<object | null>) => {
    const one = driver.query({ store, query }).partitionResults.get(0)!
    if (!one.isSuccess) return one.failureReason
    return one.result && Symbol.iterator in one.result ? [...(one.result as Iterable<unknown>)] : one.result
  }
  return { driver, ask }
}

test('queries return the headers of entries that were restored from their changelogs', async () => {
  const { ask, driver } = await start('default')
  const found = { key: 'a', value: 'v', timestamp: 12, headers }
  expect(ask('values', streams.timestampedKeyWithHeadersQuery('a'))).toEqual(found)
  expect(ask('values', streams.timestampedKeyWithHeadersQuery('b'))).toBeNull()
  expect(ask('values', streams.timestampedRangeWithHeadersQuery())).toEqual([found])
  expect(ask('windows', streams.timestampedWindowKeyWithHeadersQuery('a'))).toEqual([{ ...found, key: window }])
  expect(ask('windows', streams.timestampedWindowKeyWithHeadersQuery('b'))).toEqual([])
  expect(ask('windows', streams.timestampedWindowRangeWithHeadersQuery({ fromMs: 11 }))).toEqual([])
  expect(ask('sessions', streams.timestampedWindowRangeWithHeadersQuery({ key: 'a' }))).toEqual([
    { ...found, key: session, timestamp: 15 },
  ])
  expect(ask('sessions', streams.timestampedWindowKeyWithHeadersQuery('a'))).toBe(UNKNOWN)
  expect(ask('windows', streams.timestampedKeyWithHeadersQuery('a'))).toBe(UNKNOWN)
  expect(ask('counts', streams.timestampedKeyWithHeadersQuery('a'))).toBe(UNKNOWN)
  for (const [store, timestamp] of Object.entries({ windows: 12, sessions: 13 })) {
    const changelog = driver.createOutputTopic(topic(`app-${store}-changelog`, serdes))
    expect(changelog.readRecordsToList()).toMatchObject([{ value: 'v', timestamp, headers }])
  }
})

test("the DSL's stores have empty headers in the format with headers", async () => {
  const { ask } = await start('headers')
  const found = { value: 1, timestamp: 13, headers: [] }
  expect(ask('counts', streams.timestampedRangeWithHeadersQuery())).toMatchObject([found])
  expect(ask('visits', streams.timestampedWindowRangeWithHeadersQuery({ key: 'a' }))).toMatchObject([found])
})

test('a joiner gets the key of a global table, and partitioners get the headers', async () => {
  const builder = new streams.StreamsBuilder()
  const calls: unknown[] = []
  const partitioner = (...given: unknown[]) => {
    calls.push(given)
    return 0
  }
  builder
    .stream(input)
    .leftJoin(
      builder.globalTable(topic('names', serdes)),
      () => 'mapped',
      (value, name, key, tableKey) => `${key}/${tableKey}/${value}/${name}`,
    )
    .to(topic('out', serdes), { partitioner })
  builder.table(topic('prices', serdes), { store: 'prices' })
  const driver = new TopologyTestDriver(builder.build())
  await driver.pipe(record)
  await driver.queryMetadataForKey('prices', 'a', { partitioner, headers })
  expect(calls).toEqual([
    ['a', 'a/mapped/v/null', 1, 'out', headers],
    ['a', 1, headers],
  ])
})
