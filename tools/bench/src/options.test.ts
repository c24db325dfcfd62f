// @module-tag tools
import { expect, test } from 'vitest'
import {
  checkoutOf,
  chooseRows,
  inTurn,
  parseBytes,
  parseCount,
  parseFolder,
  parseNumber,
  programOf,
} from './options.ts'

test('parses sizes with units', () => {
  expect(parseBytes('1500')).toBe(1500)
  expect(parseBytes('64KB')).toBe(64_000)
  expect(parseBytes('1.5g')).toBe(1_500_000_000)
  expect(() => parseBytes('a lot')).toThrow('Expected a size such as')
})

test('says why a directory cannot be used', () => {
  const here = import.meta.dirname
  expect(() => checkoutOf(`${here}/missing`)).toThrow('missing does not exist')
  expect(() => checkoutOf(here)).toThrow('has no apps/cli')
  expect(parseFolder(here)).toBe(here)
  expect(() => parseFolder(`${here}/missing`)).toThrow('Expected an existing directory')
  expect(() => parseFolder(`${here}/options.ts`)).toThrow('Expected an existing directory')
})

test('rejects a number that is none, and a count that is not positive', () => {
  expect([parseNumber('-1'), parseCount('5'), parseCount('1e6')]).toEqual([-1, 5, 1_000_000])
  expect(() => parseNumber('abc')).toThrow('Expected a number.')
  for (const text of ['0', '1.5']) expect(() => parseCount(text)).toThrow('Expected an integer of at least 1.')
})

test('takes a file as the program of a peer, and a directory as a checkout', () => {
  expect(programOf(import.meta.filename)).toBe(import.meta.filename)
  expect(() => programOf(import.meta.dirname)).toThrow('has no apps/cli')
})

test('rejects an unknown row even if another one matches', () => {
  const rows = [{ name: 'filter' }, { name: 'table join' }, { name: 'stream join' }]
  expect(chooseRows(rows, {})).toEqual(rows)
  expect(chooseRows(rows, { only: ['join'] })).toEqual(rows.slice(1))
  expect(() => chooseRows(rows, { only: ['join', 'filtre'] })).toThrow('filtre matches no row. The rows are filter;')
})

test('reverses the broker order on every round', () => {
  expect(inTurn(['ottla', 'kafka'], 0)).toEqual(['ottla', 'kafka'])
  expect(inTurn(['ottla', 'kafka'], 1)).toEqual(['kafka', 'ottla'])
})
