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
