import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { Evaluator, readTable } from '../../expressions/testing/evaluate.ts'
import { FunctionCatalog } from '../catalog.ts'

const functions = new FunctionCatalog()
const evaluator = new Evaluator(functions)
const calls = readTable(readFileSync(new URL('../../../testdata/functions.txt', import.meta.url), 'utf8')).slice(1)

test.each(calls)('%s is %s', (sql, expected) => {
  const own = new Evaluator(functions)
  const outcome = expected.startsWith('!') ? ['null', expect.stringContaining(expected.slice(1))] : [expected]
  expect([own.evaluate(sql), ...own.errors]).toEqual(outcome)
})

test.each([
  'COUNT(x)',
  'SUM(x)',
  'SUM(x * 1E0)',
  'SUM(CAST(x AS BIGINT))',
  'SUM_LIST(SLICE(ARRAY[1, 2], 1, x))',
  'AVG(x)',
  'AVG(x * 0.5E0)',
  'STDDEV_SAMPLE(x)',
  'CORRELATION(x, IFNULL(x % 5, 1))',
  'CORRELATION(IFNULL(x % 5, 1), x)',
  'COUNT_DISTINCT(x)',
  'COLLECT_LIST(x)',
  'COLLECT_SET(x)',
  'ATTR(x)',
  'HISTOGRAM(CAST(x AS STRING))',
  'TOPK(x, 2)',
  'TOPK(x, -x, 9)',
  'TOPKDISTINCT(x, 3)',
  'EARLIEST_BY_OFFSET(x, 3)',
  'LATEST_BY_OFFSET(x, 2, FALSE)',
])('%s does not depend on where rows are split, or on rows that were removed', (sql) => {
  const { bound, aggregate, rows, fold, format } = evaluator.prepareAggregate(sql, 'ARRAY[12, 12, NULL, 36, 0, 12]')
  const show = (state: Parameters<typeof format>[0]) =>
    format(state).replace(/\d+\.\d+/, (digits) => Number(digits).toFixed(6))
  for (let at = 0; at <= rows.length; at++) {
    const [first, second] = [fold(rows.slice(0, at)), fold(rows.slice(at))]
    const merged = aggregate.merge(first, second)
    expect(show(merged)).toBe(show(fold(rows)))
    if (sql.includes('OFFSET')) expect(show(aggregate.merge(second, first))).toBe(show(merged))
    if (bound.supportsTables)
      expect(show(rows.slice(at).reduceRight((state, row) => aggregate.remove(state, row), merged))).toBe(show(first))
  }
  expect(evaluator.errors.join()).not.toContain('wrapped around')
})

test.each([
  ['2147483647', '-2147483648'],
  ['9223372036854775807', '-9223372036854775808'],
])('a sum beyond %s wraps around, which is logged', (max, min) => {
  const own = new Evaluator(functions)
  expect(own.aggregate('SUM(x)', `ARRAY[${max}, 1]`)).toBe(min)
  expect(own.errors).toEqual([expect.stringContaining('wrapped around')])
})

test.each([
  ['0', '[]'],
  ['2', '[1, 2]'],
  ['-1', '[1, 2, 3]'],
])('merged sets with the limit %s are %s', (limit, expected) => {
  const limited = new Evaluator(functions, { 'ksql.functions.collect_set.limit': limit })
  const { aggregate, fold, format } = limited.prepareAggregate('COLLECT_SET(x)', 'ARRAY[1]')
  expect(format(aggregate.merge(fold([[1]]), fold([[2], [3]])))).toBe(expected)
})

test('a full histogram counts only the strings that it has', () => {
  const { aggregate, rows, fold } = evaluator.prepareAggregate(
    'HISTOGRAM(CAST(x AS STRING))',
    'GENERATE_SERIES(1, 1001)',
  )
  const counts = aggregate.result(fold([...rows, [1]])) as Map<string, number>
  expect([counts.size, counts.get('1')]).toEqual([1000, 2])
})

test('an estimated distinct count is the same after any merge', () => {
  const { aggregate, rows, fold, format } = evaluator.prepareAggregate('COUNT_DISTINCT(x)', 'GENERATE_SERIES(1, 4200)')
  const whole = format(fold(rows))
  for (const at of [100, 2100, 4100])
    expect(format(aggregate.merge(fold(rows.slice(0, at)), fold(rows.slice(at))))).toBe(whole)
})
