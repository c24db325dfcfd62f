import { string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { type KStream, type KTable, logAndContinue, StreamsBuilder, TimeWindows } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const serdes = { key: string(), value: string() }
const input = topic('in', serdes)
const rejecting = (() => Promise.reject(new Error('never seen as unhandled'))) as never
const same = (value: string) => value
const append = (_key: string, value: string, all: string) => all + value

type Parts = { stream: KStream<string, string>; table: KTable<string, string>; builder: StreamsBuilder }

test.each<[string, (parts: Parts) => unknown]>([
  ['filter', ({ table }) => table.filter(rejecting)],
  ['filterNot', ({ table }) => table.filterNot(rejecting)],
  ['mapValues', ({ table }) => table.mapValues(rejecting)],
  ['groupBy', ({ table }) => table.groupBy(rejecting).count()],
  ['transformValues', ({ table }) => table.transformValues(() => ({ transform: rejecting }))],
  ['a joiner', ({ table }) => table.join(table, rejecting)],
  ['a foreign key', ({ table }) => table.joinByForeignKey(table, rejecting, same)],
  ['a foreign-key joiner', ({ table }) => table.leftJoinByForeignKey(table, same, rejecting)],
  ['an initializer', ({ stream }) => stream.groupByKey().aggregate(rejecting, append)],
  [
    'an initializer of windows',
    ({ stream }) => stream.groupByKey().windowedBy(TimeWindows.ofSizeWithNoGrace(5)).aggregate(rejecting, append),
  ],
  ['a partitioner', ({ stream }) => stream.to('out', { partitioner: rejecting })],
  ['a topic function', ({ stream }) => stream.to(rejecting)],
  [
    'a timestamp extractor',
    ({ stream, builder }) => [stream.to('next'), builder.stream('next', { timestamps: rejecting })],
  ],
])('a promise from %s fails the task, whatever the handler returns', async (_, add) => {
  const builder = new StreamsBuilder({ defaults: serdes })
  const stream = builder.stream(input)
  add({ builder, stream, table: stream.toTable() })
  const driver = new TopologyTestDriver(builder.build(), { processingExceptionHandler: logAndContinue })
  await expect(driver.createInputTopic(input).pipeInput('k', 'v')).rejects.toThrow('must be synchronous')
})
