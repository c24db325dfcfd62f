import { json, string, topic } from '@ottla/client'
import { expect, expectTypeOf, test } from 'vitest'
import { type KStream, StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

type Order = { readonly total: number }
const orders = topic('orders', { key: string(), value: json<Order>() })

async function totalsOf(read: (builder: StreamsBuilder) => KStream<string, number>): Promise<number[]> {
  const builder = new StreamsBuilder()
  const totals: number[] = []
  read(builder).foreach((total) => void totals.push(total))
  const input = new TopologyTestDriver(builder.build()).createInputTopic(orders)
  for (const order of [{ total: 2 }, null, { total: 3 }]) await input.pipeInput('1', order)
  return totals
}

test("'skip' drops tombstones", async () => {
  const read = (builder: StreamsBuilder) =>
    builder.stream(orders, { tombstones: 'skip' }).mapValues(({ total }) => total)
  expect(await totalsOf(read)).toEqual([2, 3])
})

test("'keep' shows tombstones in the type", async () => {
  const read = (builder: StreamsBuilder) =>
    builder.stream(orders, { tombstones: 'keep' }).mapValues((order) => {
      expectTypeOf(order).toEqualTypeOf<Order | null>()
      return order?.total ?? 0
    })
  expect(await totalsOf(read)).toEqual([2, 0, 3])
})

test('a function that fails on a tombstone names the option', async () => {
  await expect(totalsOf((builder) => builder.stream(orders).mapValues(({ total }) => total))).rejects.toThrow(
    '`tombstones`',
  )
})

test('streams that share a source must agree on skipping', () => {
  const builder = new StreamsBuilder()
  builder.stream(orders, { tombstones: 'skip' })
  builder.stream(orders)
  expect(() => builder.build()).toThrow('must skip tombstones, or none')
})
