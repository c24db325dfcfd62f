import { describe, expect, it } from 'vitest'
import { UsageError } from '../errors/report.ts'
import { assignments, collectValues, integerAtLeast } from './value-parsers.ts'

describe('integerAtLeast', () => {
  it('accepts only digits, and names the option in errors', () => {
    const parse = integerAtLeast('--partitions', 1)
    expect(parse('12')).toBe(12)
    for (const text of ['0', '-1', '1.5', '1e3', '', 'x', '99999999999999999999']) {
      expect(() => parse(text)).toThrow(UsageError)
    }
    expect(() => parse('x')).toThrow('--partitions')
  })
})

describe('assignments', () => {
  it('splits at the first equals sign and collects the pairs', () => {
    const parse = assignments('--config')
    expect(parse('b=c=d', parse('a='))).toEqual({ a: '', b: 'c=d' })
    expect(() => parse('=x')).toThrow('name=value')
    expect(() => parse('x')).toThrow('name=value')
    expect(() => parse('a=2', parse('a=1'))).toThrow('--config: a is given twice')
  })
})

describe('collectValues', () => {
  it('collects values in order', () => {
    expect(collectValues('b', collectValues('a'))).toEqual(['a', 'b'])
  })
})
