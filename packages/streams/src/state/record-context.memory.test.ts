import { string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { type KTable, StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const text = { key: string(), value: string() }
const fetched = new Uint8Array(2000).fill(7)

function start(hold: (table: KTable<string, string>) => KTable<string, string>, cacheMaxBytes: number) {
  const builder = new StreamsBuilder({ defaults: text })
  const values: Uint8Array[] = []
  hold(builder.stream(topic('in', text)).toTable({ store: 'latest' }))
    .toStream()
    .process(() => ({ process: ({ headers }) => void values.push(headers[0]!.value!) }))
  const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes })
  const pipe = (key: string, timestamp: number, sizeBytes = 2) => {
    const headers = [{ key: 'traceparent', value: fetched.subarray(0, sizeBytes) }]
    const record = { topic: 'in', key: Buffer.from(key), value: Buffer.from('paid'), timestamp, headers }
    return driver.pipe(record, { commit: false })
  }
  return { driver, pipe, values }
}

test.each([
  ['the record cache', () => start((table) => table, 1000)],
  ['suppress', () => start((table) => table.suppress({ until: '1s' }), 0)],
])('%s does not keep a fetch response in memory through a header', async (_name, begin) => {
  const { driver, pipe, values } = begin()
  await pipe('a', 0)
  await pipe('b', 5000)
  await driver.commit()
  expect([...new Uint8Array(values[0]!.buffer)].join('')).toBe('77')
})

test('headers count towards the size of the record cache', async () => {
  const { pipe, values } = start((table) => table, 1000)
  await pipe('a', 0)
  expect(values).toHaveLength(0)
  await pipe('a', 1, 1000)
  expect(values).toHaveLength(1)
})
