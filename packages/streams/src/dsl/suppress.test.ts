import { int64, string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { StreamsBuilder, TimeWindows } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const values = topic('values', { key: string(), value: string() })
const options = { cacheMaxBytes: 0 }

test('emits one result per window after the grace period', async () => {
  const builder = new StreamsBuilder()
  builder
    .stream(values)
    .groupByKey()
    .windowedBy(TimeWindows.ofSizeAndGrace(100, 20))
    .count()
    .suppress({ until: 'windowCloses' })
    .toStream((key) => String(key), { key: string() })
    .to('counts', { value: int64() })
  const driver = new TopologyTestDriver(builder.build(), options)
  const input = driver.createInputTopic(values)
  const counts = driver.createOutputTopic(topic('counts', { key: string(), value: int64() }))
  for (const time of [0, 110, 99, 119]) await input.pipeInput('a', 'x', time)
  expect(counts.isEmpty).toBe(true)
  await input.pipeInput('b', 'x', 120)
  expect(counts.readKeyValuesToList()).toEqual([['[a@0/100]', 2]])
})

test('emits at most one update per key and interval', async () => {
  const builder = new StreamsBuilder()
  builder.table(values).suppress({ until: 10 }).toStream().to('changes')
  const driver = new TopologyTestDriver(builder.build(), options)
  const input = driver.createInputTopic(values)
  const changes = driver.createOutputTopic(topic('changes', { key: string(), value: string() }))
  await input.pipeInput('a', 'first', 0)
  await input.pipeInput('a', 'second', 9)
  await input.pipeInput('b', 'other', 10)
  expect(changes.readKeyValuesToList()).toEqual([['a', 'second']])
})

test('fails instead of emitting early if the buffer limit is exceeded', async () => {
  const builder = new StreamsBuilder()
  builder
    .table(values)
    .suppress({ until: '1h', maxRecords: 1, whenFull: 'shutDown', name: 'held' })
    .toStream()
    .to('out')
  const driver = new TopologyTestDriver(builder.build(), options)
  const input = driver.createInputTopic(values)
  await input.pipeInput('a', 'x')
  await expect(input.pipeInput('b', 'x')).rejects.toThrow('held-store is full: it holds 2 changes')
})

test('rejects windowCloses on a table without windows', () => {
  const table = new StreamsBuilder().table(values)
  expect(() => table.suppress({ until: 'windowCloses' })).toThrow(
    "suppress until 'windowCloses' needs a windowed table",
  )
})
