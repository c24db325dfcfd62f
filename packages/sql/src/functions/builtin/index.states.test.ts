import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { Evaluator, readTable } from '../../expressions/testing/evaluate.ts'

const evaluator = new Evaluator()

test.each(
  readTable(`
  AVG(x) ==> [6,3]
  STDDEV_SAMPLE(x) ==> [3,6,6]
  CORRELATION(x, 2) ==> [3,6,6,18,12,12]
  ATTR(x) ==> [[1,2],[4,1]]
  COUNT_DISTINCT(x * 100) ==> [5896837261567,64072696234620]
  LATEST_BY_OFFSET(x, 2) ==> [[1709208000000001,4],[1709208000000002,1]]
  EARLIEST_BY_OFFSET(x) ==> [[1709208000000000,1]]
`),
)('the stored state of %s stays the same in every release', (sql, expected) => {
  const { rows, fold, aggregate } = evaluator.prepareAggregate(sql, 'ARRAY[1, 4, 1]')
  expect(JSON.stringify(aggregate.merge(fold(rows.slice(0, 1)), fold(rows.slice(1))))).toBe(expected)
})

test('a distinct count becomes a sketch after 2,048 values, whose bytes stay the same in every release', () => {
  const { rows, fold, aggregate, format } = evaluator.prepareAggregate('COUNT_DISTINCT(x)', 'GENERATE_SERIES(1, 2048)')
  const exact = fold(rows)
  const sketch = aggregate.add(exact, [0]) as Uint8Array
  expect(exact).toHaveLength(2048)
  expect(aggregate.add(sketch, [0])).toBe(sketch)
  expect(aggregate.add(sketch, [-2])).not.toEqual(sketch)
  expect(`${format(sketch)} ${createHash('sha1').update(sketch).digest('hex')}`).toBe(
    '2067 df1411031a71ee7811da1ee3c215b06c54c1ca4a',
  )
})

test.each(['COLLECT_LIST(x)', 'ATTR(x)', 'HISTOGRAM(CAST(x AS STRING))'])(
  '%s ignores the removal of a value that it does not have',
  (sql) => {
    const { rows, fold, aggregate } = evaluator.prepareAggregate(sql, 'ARRAY[1]')
    expect(aggregate.remove(fold(rows), [2])).toEqual(fold(rows))
  },
)

test('a value sorts after those of a server whose clock was ahead', () => {
  const { aggregate } = evaluator.prepareAggregate('LATEST_BY_OFFSET(x)', 'ARRAY[1]')
  expect(aggregate.add([[2e15, 1]], [2])).toEqual([[2e15 + 1, 2]])
})

test.each([
  ['SUM(x)', '-2147483648'],
  ['SUM(x)', '-9223372036854775808'],
  ['AVG(x)', '-9223372036854775808'],
])('%s logs a removal that wraps around at %s', (sql, min) => {
  const own = new Evaluator()
  const { rows, fold, aggregate } = own.prepareAggregate(sql, `ARRAY[${min}]`)
  aggregate.remove(aggregate.remove(fold([...rows, [0]]), rows[0]!), [0])
  expect(own.errors).toEqual([])
  aggregate.remove(fold(rows), [1])
  expect(own.errors).toEqual([expect.stringContaining('wrapped around')])
})

test.each(['1767225600000', '1767225600', '1E8'])(
  'a correlation does not change if %s is added to a column',
  (shift) => {
    const { rows, fold, aggregate } = evaluator.prepareAggregate(
      `CORRELATION(x + ${shift}, x * x)`,
      'ARRAY[1, 2, 3, 4, 5]',
    )
    const states = [
      fold(rows),
      aggregate.merge(fold(rows.slice(0, 2)), fold(rows.slice(2))),
      aggregate.remove(fold([...rows, [9]]), [9]),
    ]
    for (const state of states) expect(aggregate.result(state)).toBeCloseTo(60 / Math.sqrt(10 * 374), 6)
  },
)

test('the correlation with a constant is undefined', () => {
  expect(evaluator.aggregate('CORRELATION(x, 0.7E0)', 'GENERATE_SERIES(1, 50)')).toBe('NaN')
})

test.each(['SUM(x)', 'SUM_LIST(ARRAY[x])', 'AVG(x)', 'STDDEV_SAMPLE(x)', 'CORRELATION(x, -x)'])(
  '%s logs the removal of a double that it cannot take back',
  (sql) => {
    const isLogged = (value: number) => {
      const own = new Evaluator()
      const { rows, fold, aggregate } = own.prepareAggregate(sql, 'ARRAY[19.99E0, 0.1E0, 7E0]')
      rows.reduce(aggregate.remove, aggregate.remove(fold([[value], ...rows]), [value]))
      return own.errors.join().includes('can stay wrong')
    }
    expect([99_999.99, 1e18, Infinity, Number.NaN].map(isLogged)).toEqual([false, true, true, true])
  },
)

test('a histogram and the list of a table log the values that their limits lose', () => {
  const own = new Evaluator(undefined, { 'ksql.functions.collect_list.limit': '2' })
  own.aggregate('HISTOGRAM(CAST(x AS STRING))', 'GENERATE_SERIES(1, 1001)')
  const { rows, fold, aggregate } = own.prepareAggregate('COLLECT_LIST(x)', 'ARRAY[1, 2, 3]')
  for (const value of [3, 1]) aggregate.remove(fold(rows), [value])
  expect(own.errors).toEqual([expect.stringContaining('is not counted'), expect.stringContaining('full list')])
})
