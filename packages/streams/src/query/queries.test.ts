import { int64, string, topic } from '@ottla/client'
import { beforeEach, expect, test } from 'vitest'
import {
  KafkaStreams,
  keyQuery,
  multiVersionedKeyQuery,
  type Query,
  QueryableStoreTypes,
  rangeQuery,
  SessionWindows,
  StreamsBuilder,
  TimeWindows,
  timestampedKeyQuery,
  timestampedRangeQuery,
  versionedKeyQuery,
  Windowed,
  windowKeyQuery,
  windowRangeQuery,
} from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const input = topic('in', { key: string(), value: int64() })
let driver: TopologyTestDriver

beforeEach(async () => {
  const builder = new StreamsBuilder()
  const stream = builder.stream(input)
  const grouped = stream.groupByKey()
  grouped.count({ store: 'counts' })
  grouped.windowedBy(TimeWindows.ofSizeAndGrace(10, 100)).count({ store: 'windows' })
  grouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(5, 100)).count({ store: 'sessions' })
  stream.toTable({ store: 'versions', history: 100 })
  driver = new TopologyTestDriver(builder.build())
  const records = driver.createInputTopic(input)
  for (const time of [1, 3, 25]) await records.pipeInput('a', time * 10, time)
  await records.pipeInput('ab', 0, 12)
  await records.pipeInput('b', 0, 14)
})

function ask<R>(store: string, query: Query<R>): R {
  const answer = driver.query({ store, query }).partitionResults.get(0)!
  if (!answer.isSuccess) throw new Error(answer.failureReason)
  return answer.result
}

test('key and range queries return values, with timestamps on request', () => {
  expect(ask('counts', keyQuery('a'))).toBe(3)
  expect(ask('counts', keyQuery('z'))).toBeNull()
  expect(ask('counts', timestampedKeyQuery('a'))).toEqual({ value: 3, timestamp: 25 })
  expect([...ask('counts', rangeQuery({ upper: 'ab', order: 'descending' }))].flat()).toEqual(['ab', 1, 'a', 3])
  expect([...ask('counts', timestampedRangeQuery({ lower: 'b' }))]).toEqual([['b', { value: 1, timestamp: 14 }]])
})

test('queries see cached changes unless they skip the cache', async () => {
  await driver.pipe(
    { topic: 'in', key: Buffer.from('b'), value: new Uint8Array(8), timestamp: 30, headers: [] },
    { commit: false },
  )
  expect([...ask('counts', rangeQuery({ lower: 'b' }))]).toEqual([['b', 2]])
  expect(ask('counts', keyQuery('b'))).toBe(2)
  expect(ask('counts', keyQuery('b', { skipCache: true }))).toBe(1)
})

test('window queries select by key and time, and do not confuse a key with its extensions', () => {
  expect([...ask('windows', windowKeyQuery('a', { fromMs: 10 }))]).toEqual([[20, { value: 1, timestamp: 25 }]])
  expect([...ask('windows', windowRangeQuery({ fromMs: 10, toMs: 10 }))].map(([{ key }]) => key)).toEqual(['ab', 'b'])
  expect([...ask('sessions', windowRangeQuery({ key: 'a', toMs: 20 }))]).toEqual([[new Windowed('a', 1, 3), 2]])
})

test('versioned queries return the versions with their validity', () => {
  expect(ask('versions', versionedKeyQuery('a', { asOf: 24 }))).toEqual({ value: 30, timestamp: 3, validTo: 25 })
  const versions = ask('versions', multiVersionedKeyQuery('a', { fromMs: 3, order: 'descending' }))
  expect(versions.map(({ value }) => value)).toEqual([250, 30])
})

test('a failed partition reports the reason', () => {
  const request = { store: 'counts', query: keyQuery('a') }
  const { position } = driver.query(request)
  const ahead = position.map((one) => ({ ...one, offset: one.offset + 1 }))
  const only = (more: object) => driver.query({ ...request, ...more }).getOnlyPartitionResult()
  expect(only({ positionBound: position })).toMatchObject({ result: 3 })
  expect(only({ positionBound: ahead })).toMatchObject({ failureReason: 'NOT_UP_TO_BOUND' })
  expect(only({ partitions: [1] })).toMatchObject({ failureReason: 'DOES_NOT_EXIST' })
  expect(only({ store: 'windows' })).toMatchObject({ failureReason: 'UNKNOWN_QUERY_TYPE' })
  expect(only({ query: keyQuery(null) })).toMatchObject({ failureReason: 'STORE_EXCEPTION' })
})

test('store views read each kind of store and reject a wrong name or type', () => {
  const types = QueryableStoreTypes
  expect(Object.fromEntries(driver.store('counts', types.keyValueStore()).prefixScan('a', string()))).toEqual({
    a: 3,
    ab: 1,
  })
  expect(driver.store('counts', types.timestampedKeyValueStore()).get('b')).toEqual({ value: 1, timestamp: 14 })
  expect([...driver.store('windows', types.windowStore()).backwardFetch('a', 0, Infinity)].flat()).toEqual([
    20, 1, 0, 2,
  ])
  expect(driver.store('windows', types.timestampedWindowStore()).fetch('a', 0)).toEqual({ value: 2, timestamp: 3 })
  expect(driver.store('sessions', types.sessionStore()).fetchSession('a', 1, 3)).toBe(2)
  expect(() => driver.store('count', types.keyValueStore())).toThrow('no store count; its stores are: counts')
  expect(() => driver.store('counts', types.windowStore())).toThrow('counts is not a window store')
})

test('a scan throws when its store closes, instead of ending early', () => {
  expect(() => {
    for (const _entry of ask('counts', rangeQuery())) driver.close()
  }).toThrow('closed during the query')
})

test('a request for committed reads is rejected, and names the alternative', () => {
  const request = { store: 'counts', query: keyQuery('a'), isolationLevel: 'READ_COMMITTED' }
  expect(() => driver.query(request)).toThrow('whenCommitted')
  const options = { applicationId: 'app', 'default.interactive.query.isolation.level': 'READ_COMMITTED' } as const
  expect(() => new KafkaStreams(new StreamsBuilder().build(), options)).toThrow('whenCommitted')
})
