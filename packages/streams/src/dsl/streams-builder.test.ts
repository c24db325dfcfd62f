import { double, int64, json, string, topic } from '@ottla/client'
import { describe, expect, test } from 'vitest'
import {
  type KeyValueStore,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  TimeWindows,
  timeWindowedSerde,
} from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const words = topic('words', { key: string(), value: string() })

describe('a topology of streams and tables', () => {
  test('numbers the unnamed stores of windowed counts as Kafka Streams does', () => {
    const builder = new StreamsBuilder()
    const grouped = builder.stream(words).groupByKey()
    grouped.windowedBy(TimeWindows.ofSizeWithNoGrace(10)).count({ key: string() })
    grouped.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(10)).count({ key: string() })
    grouped.windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(10)).count({ key: string() })
    grouped.windowedBy(TimeWindows.ofSizeWithNoGrace(10)).count()
    expect([...builder.build().stores.keys()].map((name) => Number(name.slice(-10)))).toEqual([2, 5, 7, 9])
  })

  test('computes the revenue per customer and window', async () => {
    const builder = new StreamsBuilder()
    const orders = topic('orders', { key: string(), value: json<{ customer: string; total: number }>() })
    const revenue = topic('revenue', { key: timeWindowedSerde(string(), '5m'), value: double() })
    builder
      .stream(orders)
      .filter((order) => order.total > 0)
      .groupBy((_, order) => order.customer, string())
      .windowedBy(TimeWindows.ofSizeAndGrace('5m', '30s'))
      .aggregate(
        () => 0,
        (_, order, sum) => sum + order.total,
        { store: 'revenue', value: double() },
      )
      .toStream()
      .to(revenue)
    const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes: 0 })
    const input = driver.createInputTopic(orders)
    await input.pipeInput('1', { customer: 'ann', total: 2.5 }, 0)
    await input.pipeInput('2', { customer: 'bob', total: 0 }, 1)
    await input.pipeInput('3', { customer: 'ann', total: 4 }, 60_000)
    await input.pipeInput('4', { customer: 'ann', total: 1 }, 300_000)
    const results = driver.createOutputTopic(revenue).readKeyValuesToList()
    expect(results.map(([key, value]) => [String(key), value])).toEqual([
      ['[ann@0/300000]', 2.5],
      ['[ann@0/300000]', 6.5],
      ['[ann@300000/600000]', 1],
    ])
  })

  test('names nodes, stores and topics as Kafka Streams does', () => {
    const builder = new StreamsBuilder()
    builder
      .stream(words)
      .flatMapValues((line) => line.split(' '), { value: string() })
      .groupBy((_, word) => word, string())
      .count({ store: 'counts' })
      .toStream()
      .to('counted')
    expect(builder.build().describe()).toBe(`Topologies:
   Sub-topology: 0
    Source: KSTREAM-SOURCE-0000000000 (topics: [words])
      --> KSTREAM-FLATMAPVALUES-0000000001
    Processor: KSTREAM-FLATMAPVALUES-0000000001 (stores: [])
      --> KSTREAM-KEY-SELECT-0000000002
      <-- KSTREAM-SOURCE-0000000000
    Processor: KSTREAM-KEY-SELECT-0000000002 (stores: [])
      --> counts-repartition-filter
      <-- KSTREAM-FLATMAPVALUES-0000000001
    Processor: counts-repartition-filter (stores: [])
      --> counts-repartition-sink
      <-- KSTREAM-KEY-SELECT-0000000002
    Sink: counts-repartition-sink (topic: counts-repartition)
      <-- counts-repartition-filter

  Sub-topology: 1
    Source: counts-repartition-source (topics: [counts-repartition])
      --> KSTREAM-AGGREGATE-0000000003
    Processor: KSTREAM-AGGREGATE-0000000003 (stores: [counts])
      --> KTABLE-TOSTREAM-0000000007
      <-- counts-repartition-source
    Processor: KTABLE-TOSTREAM-0000000007 (stores: [])
      --> KSTREAM-SINK-0000000008
      <-- KSTREAM-AGGREGATE-0000000003
    Sink: KSTREAM-SINK-0000000008 (topic: counted)
      <-- KTABLE-TOSTREAM-0000000007

`)
  })

  test('keeps the order of records while a function is asynchronous', async () => {
    const builder = new StreamsBuilder()
    const release: (() => void)[] = []
    builder
      .stream(words)
      .mapValues((value) => (value === 'slow' ? new Promise((done) => release.push(() => done(value))) : value), {
        value: string(),
      })
      .to('out')
    const driver = new TopologyTestDriver(builder.build())
    const input = driver.createInputTopic(words)
    const slow = input.pipeInput('a', 'slow')
    expect(driver.written).toEqual([])
    release[0]!()
    await slow
    await input.pipeInput('a', 'quick')
    expect(driver.createOutputTopic(topic('out', { key: string(), value: string() })).readValuesToList()).toEqual([
      'slow',
      'quick',
    ])
  })

  test('names the node whose serde is missing', () => {
    const builder = new StreamsBuilder()
    builder
      .stream(words)
      .mapValues((value) => value.length)
      .to('lengths')
    expect(() => builder.build()).toThrow('KSTREAM-SINK-0000000002 needs a serde for its values')
  })

  test('subtracts the value of a deleted key from its group', async () => {
    const builder = new StreamsBuilder()
    builder
      .table(words)
      .groupBy((key, value) => [value, key], { key: string(), value: string() })
      .count()
      .toStream()
      .to('counts')
    const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes: 0 })
    const input = driver.createInputTopic(words)
    await input.pipeInput('ann', 'red')
    await input.pipeInput('bob', 'red')
    await input.pipeInput('ann', 'blue')
    await input.pipeInput('bob', null)
    const counts = topic('counts', { key: string(), value: int64() })
    expect(driver.createOutputTopic(counts).readKeyValuesToList()).toEqual([
      ['red', 1],
      ['red', 2],
      ['red', 1],
      ['blue', 1],
      ['red', 0],
    ])
  })

  test('a cached store forwards one update per key at each commit', async () => {
    const builder = new StreamsBuilder()
    builder.stream(words).groupByKey().count({ store: 'counts' }).toStream().to('out')
    const driver = new TopologyTestDriver(builder.build())
    const key = Buffer.from('a')
    for (const timestamp of [1, 2, 3]) {
      await driver.pipe({ topic: 'words', key, value: key, timestamp, headers: [] }, { commit: false })
    }
    expect(driver.getStateStore<KeyValueStore<string, unknown>>('counts').get('a')).toEqual({ value: 3, timestamp: 3 })
    expect(driver.written).toEqual([])
    await driver.commit()
    expect(driver.written.map((record) => [record.topic, record.timestamp])).toEqual([
      ['test-counts-changelog', 3],
      ['out', 3],
    ])
  })
})
