import { string, topic } from '@ottla/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import * as streams from './index.ts'
import { TopologyTestDriver } from './testing/index.ts'

const serdes = { key: string(), value: string() }
const [orders, prices] = [topic('orders', serdes), topic('prices', serdes)]
const unused = (() => null) as never
const types = streams.QueryableStoreTypes

function createParts() {
  const builder = new streams.StreamsBuilder()
  const [stream, table] = [builder.stream(orders), builder.table(prices, { store: 'prices' })]
  return { stream, table, build: () => builder.build(), start: () => new TopologyTestDriver(builder.build()) }
}

test.each<[string, (options: never, parts: ReturnType<typeof createParts>) => unknown]>([
  ['values', (defaults) => new streams.StreamsBuilder({ defaults })],
  ['inMemory', (stores) => new streams.StreamsBuilder({ stores })],
  ['grase', (options, { stream, table }) => stream.join(table, unused, options)],
  ['otherValues', (options, { stream }) => stream.join(stream, unused, streams.JoinWindows.of(1), options)],
  ['maxRecord', (options, { table }) => table.suppress(options)],
  ['timestamp', (options) => new streams.Topology().addSource('in', options)],
  ['partitoner', (options) => new streams.Topology().addSink('out', 'out', options)],
  ['maxEntrys', (options) => streams.keyValueStore('s', options)],
  ['hasDuplicate', (options) => streams.windowStore('s', options)],
  ['loging', (options) => streams.versionedKeyValueStore('s', options)],
  ['staleStore', (options, { start }) => start().store('prices', types.keyValueStore(), options)],
  ['requireActve', (options, { start }) => start().query(options)],
  ['partition', (options, { start }) => start().queryInstances(options).next()],
  ['serdes', (options, { start }) => start().queryMetadataForKey('prices', 'a', options)],
  ['skipCach', (options) => streams.keyQuery('a', options)],
  ['lowr', (options) => streams.rangeQuery(options)],
  ['uper', (options) => streams.windowRangeQuery(options)],
  ['fromMS', (options) => streams.windowKeyQuery('a', options)],
  ['asof', (options) => streams.versionedKeyQuery('a', options)],
  ['follow', (options) => streams.TopicScan.open(unused, options)],
  ['leavegroup', (options, { build }) => new streams.KafkaStreams(build(), { applicationId: 'app' }).close(options)],
])('rejects the misspelt option %s', async (name, call) => {
  await expect(async () => call({ [name]: 1 } as never, createParts())).rejects.toThrow(`${name} is not an option`)
})

test('warns once that the name of the safe defaults has no effect in a builder', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  for (let count = 0; count < 2; count++) new streams.StreamsBuilder({ defaults: 'safe-v1' as never })
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Give that name to KafkaStreams'), expect.anything()]])
})

test('warns of an unknown option, but not of a topic that is spread into the options', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  streams.keyValueStore('s', { ...orders })
  streams.keyValueStore('s', { ...orders, withCachingEnabled: true } as never)
  expect(warn.mock.calls).toEqual([[expect.stringContaining('withCachingEnabled is not an option'), expect.anything()]])
})
