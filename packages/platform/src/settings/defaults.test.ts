import { expect, it } from 'vitest'
import { defaultValues, findWeakenings, parseDefaultsName } from './defaults.ts'

const tables = {
  'safe-v1': {
    'auto.offset.reset': { value: 'earliest', risk: 'Earlier records are skipped.', alsoSafe: ['none'] },
    'exact.values': { value: true, risk: 'Values are rounded.' },
  },
}

it('has other values only if a table is selected', () => {
  expect(defaultValues(tables, 'safe-v1')).toEqual({ 'auto.offset.reset': 'earliest', 'exact.values': true })
  expect(defaultValues(tables, 'compatible')).toEqual({})
  expect(defaultValues(tables, undefined)).toEqual({})
})

it('extends safe-v1 with safe-v2, and leaves safe-v1 as it is', () => {
  const both = { ...tables, 'safe-v2': { 'exact.values': { value: 'all', risk: '' }, late: { value: 1, risk: '' } } }
  expect(defaultValues(both, 'safe-v2')).toEqual({ 'auto.offset.reset': 'earliest', 'exact.values': 'all', late: 1 })
  expect(defaultValues(both, 'safe-v1')).toEqual(defaultValues(tables, 'safe-v1'))
  expect(defaultValues(tables, 'safe-v2')).toEqual(defaultValues(tables, 'safe-v1'))
})

it('reads a name in any letter case, and knows no others', () => {
  expect([' Safe-V1 ', 'safe', 'constructor'].map(parseDefaultsName)).toEqual(['safe-v1', undefined, undefined])
})

it('lists only the explicit values that have the risk', () => {
  const find = (given: Record<string, unknown>) => findWeakenings(tables, 'safe-v1', (name) => given[name])
  expect(find({ 'auto.offset.reset': 'none', 'exact.values': ' TRUE' })).toEqual([])
  expect(find({ 'exact.values': false })).toEqual([
    { setting: 'exact.values', message: 'exact.values=false weakens safe-v1, which has true. Values are rounded.' },
  ])
})
