import { readFile } from 'node:fs/promises'
import { SqlTestDriver } from '@ottla/sql/testing'
import { expect, test } from 'vitest'

const readScript = (name: string) => readFile(new URL(`../${name}`, import.meta.url), 'utf8')

test('routes each order once, and adds up those that are shipped', async () => {
  const sql = new SqlTestDriver()
  await sql.execute(await readScript('shop.sql'))
  await sql.execute(await readScript('sample-data.sql'))

  expect(await sql.query('SELECT id, country FROM orders_to_ship')).toEqual([
    { ID: 9007199254740993n, COUNTRY: 'DE' },
    { ID: 2n, COUNTRY: 'DE' },
  ])
  expect(await sql.query('SELECT id, total, country FROM orders_to_review')).toEqual([
    { ID: 3n, TOTAL: '1200.00', COUNTRY: 'FR' },
    { ID: 4n, TOTAL: '42.00', COUNTRY: null },
    { ID: 5n, TOTAL: null, COUNTRY: 'FR' },
  ])
  expect(await sql.query('SELECT country, orders, revenue FROM hourly_revenue')).toEqual([
    { COUNTRY: 'DE', ORDERS: 2n, REVENUE: '25.40' },
  ])
})
