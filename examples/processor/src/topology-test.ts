import { deepEqual } from 'node:assert/strict'
import { test } from 'node:test'
import { string, topic } from '@ottla/client'
import { TopologyTestDriver } from '@ottla/streams/testing'
import { customers, orders, payments } from './schema.ts'
import { buildTopology } from './topology.ts'

const HOUR_MS = 3_600_000

test('counts a repeated payment once, and reports the unpaid order', async () => {
  const driver = new TopologyTestDriver(buildTopology('v1', async () => 2))
  const [ordered, paid] = [driver.createInputTopic(orders), driver.createInputTopic(payments)]
  const payment = { id: 'p-1', customer: 'ann', currency: 'GBP', cents: 500 }
  await driver.createInputTopic(customers).pipeInput('ann', { region: 'north' }, 0)
  for (const order of ['o-1', 'o-2']) await ordered.pipeInput(order, { customer: 'ann' }, 0)
  for (const timestamp of [1000, 2000]) await paid.pipeInput('o-1', payment, timestamp)
  await paid.pipeInput('o-3', { ...payment, id: 'p-3' }, 2 * HOUR_MS)

  const read = (name: string) => driver.createOutputTopic(topic(name, { key: string(), value: string() }))
  deepEqual(read('totals-v1').readValuesToList(), ['1000'])
  deepEqual(
    read('reminders-v1')
      .readRecordsToList()
      .map(({ key }) => key),
    ['o-2'],
  )
})
