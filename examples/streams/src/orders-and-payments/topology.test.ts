import { TopologyTestDriver } from '@ottla/streams/testing'
import { expect, test } from 'vitest'
import { orders, paidOrders, payments, topology, unpaidOrders } from './topology.ts'

const at = (time: string) => `2025-06-01T${time}Z`

test('reports a paid order immediately, and an unpaid one only after its window has closed', async () => {
  const driver = new TopologyTestDriver(topology())
  const [order, payment] = [driver.createInputTopic(orders), driver.createInputTopic(payments)]
  const [paid, unpaid] = [driver.createOutputTopic(paidOrders), driver.createOutputTopic(unpaidOrders)]
  await order.pipeInput('1', { total: 20, at: at('12:00') })
  await order.pipeInput('2', { total: 35, at: at('12:01') })
  await payment.pipeInput('1', { amount: 20, at: at('12:10') })
  await payment.pipeInput('2', { amount: 35, at: at('12:17') })
  expect([paid.readValuesToList(), unpaid.readValuesToList()]).toEqual([[{ total: 20, paid: 20 }], []])
  await driver.advanceWallClockTime(1000)
  await order.pipeInput('3', { total: 5, at: at('12:30') })
  expect(unpaid.readValuesToList()).toEqual([{ total: 35, paid: null }])
})
