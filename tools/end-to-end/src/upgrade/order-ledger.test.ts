// @module-tag end-to-end
import { expect, test } from 'vitest'
import { OrderLedger } from './order-ledger.ts'

const first =
  '{"customer":"Zoë-0","id":9000000000000000001,"placedAt":1709251140000,"cents":-500,' +
  '"coupon":null,"channel":null,"orderCount":1,"totalCents":-500}'
const ledger = new OrderLedger()
ledger.next()
ledger.next()

test('counts the orders whose totals have not arrived', () => {
  expect(ledger.countMissing([])).toBe(2)
  expect(ledger.countMissing([first])).toBe(1)
  expect(ledger.countMissing([first], 1)).toBe(0)
})

test('rejects a repeated total', () => {
  expect(() => ledger.countMissing([first, first])).toThrow('repeated total')
})

test.each([
  ['a rounded ID', '0001,', '0000,'],
  ['an order that was counted twice', '"orderCount":1', '"orderCount":2'],
  ['a null that became an empty string', 'null', '""'],
])('rejects %s', (_, right, wrong) => {
  expect(() => ledger.countMissing([first.replace(right, wrong)])).toThrow('wrong total')
})
