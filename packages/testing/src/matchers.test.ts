import { json, string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { useKafka } from './vitest.ts'

const kafka = useKafka({ timeout: '2m' })
const now = { timeout: 0 }

test('an expectation waits for records that come later', async () => {
  const late = kafka.topic('late')
  const waiting = expect(late).toHaveRecords(['a', { key: 'k', value: { total: 7 }, headers: { trace: /^t-/ } }])
  await late.produce('a', { key: 'k', value: { total: 7 }, headers: { trace: 't-1', other: 'x' } })
  await waiting
  await expect(late).toContainRecord({ value: expect.objectContaining({ total: 7 }) })
  await expect(late).not.toContainRecord({ value: { total: 8 } })
})

test('a failure shows the actual records', async () => {
  const orders = kafka.topic('orders')
  await orders.produce([
    { key: 'a', value: 'one\u001b' },
    { key: 'b', value: null },
  ])
  await expect(orders.expectRecords([{ key: 'b' }, { value: 'two' }], now)).rejects.toThrow(
    [
      'Expected topic orders to have 2 records',
      "  { key: 'b' }",
      "  { value: 'two' }",
      'It has 2 records',
      "  0@0 key='a' value='one\\x1B'",
      "  0@1 key='b' value=null",
      'Missing',
      "  { value: 'two' }",
      'Not expected',
      "  0@0 key='a' value='one\\x1B'",
      '(waited 0 ms)',
    ].join('\n'),
  )
  await expect(expect(orders).not.toHaveRecords(2, now)).rejects.toThrow('not to have 2 records')
  await expect(expect(kafka.group('none')).toBeCaughtUp(now)).rejects.toThrow('no assigned partitions')
  await expect(expect(kafka).toHaveReceived('Produce', now)).rejects.toThrow('It received 0 Produce requests')
  await expect(expect('orders').toHaveRecords(1)).rejects.toThrow("expect(kafka.topic('name'))")
  await expect(orders.expectRecord({ total: 7 } as never)).rejects.toThrow("has no 'total'")
  await expect(orders.produce({ total: 7 } as never)).rejects.toThrow('an object with a value')
})

test('order matters only within a partition', async () => {
  const spread = kafka.topic('spread', { partitions: 2 })
  await spread.produce({ partition: 1, value: 'a' }, { partition: 0, value: 'b' }, { partition: 1, value: 'c' })
  await expect(spread).toHaveRecords(['a', 'b', 'c'], now)
  await expect(spread).toHaveRecords(['b', 'a', 'c'], now)
  await expect(spread.expectRecords(['c', 'b', 'a'], now)).rejects.toThrow('Only the order differs')
  await expect(spread).toHaveRecords([{ value: /./ }, 'a', 'b'], { order: 'any', ...now })
  await expect(spread).not.toHaveRecords(['a', 'a', 'b'], { order: 'any', ...now })
  await expect(kafka.topic('spread', { partitions: 3 }).create()).rejects.toThrow('count of 2, not 3')
})

test('bytes, tombstones and serdes', async () => {
  const raw = kafka.topic('raw')
  await raw.produce({ value: Buffer.from([0xff, 0]) }, { value: 'null' }, { value: '' })
  await expect(raw).toHaveRecords([{ value: new Uint8Array([0xff, 0]) }, { value: Buffer.from('null') }, ''])
  await expect(raw).not.toContainRecord({ value: null }, now)
  expect(await raw.snapshot()).toMatchInlineSnapshot(`
    "0@0 value=Uint8Array(2) [ 255, 0 ]
    0@1 value='null'
    0@2 value=''"
  `)
  const typed = kafka.topic(topic('typed', { key: string(), value: json<{ total: number }>() }))
  await typed.produce({ key: 'a', value: { total: 7 } })
  expect((await typed.expectRecord({ key: 'a' })).value?.total).toBe(7)
})

test('advancing the clock compacts a topic', async () => {
  const settings = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 3_600_000 }
  const prices = kafka.topic('prices', { settings })
  await prices.produce({ key: 'a', value: 1 }, { key: 'a', value: 2 })
  await kafka.clock.advance('2h')
  await prices.produce({ key: 'b', value: 3 })
  await expect(prices).toHaveRecords([{ value: 2 }, { value: 3 }])
})
