import { expect, test } from 'vitest'
import { parseAddress } from './address.ts'
import { labelOf, listSettings, selectTables } from './connector-settings.ts'

const TABLES = ['public.users', 'auth.users', 'sales.orders'].map((label) => {
  const [schema = '', name = ''] = label.split('.')
  return { schema, name, key: [], estimatedRows: 0 }
})

test.each([
  [{ include: 'users' }, ['public.users']],
  [{ include: 'orders, auth.*' }, ['auth.users', 'sales.orders']],
  [{ exclude: 'users' }, ['sales.orders']],
])('%o selects %o', (lists, expected) => {
  const settings = listSettings(lists, TABLES, parseAddress('postgres://app@db/shop'))
  expect(selectTables(TABLES, settings).map(labelOf)).toEqual(expected)
})
