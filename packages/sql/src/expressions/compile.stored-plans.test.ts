import { expect, test } from 'vitest'
import { BOOLEAN, DATE, INTEGER } from '../types/sql-type.ts'
import type { BoundExpression } from './bound.ts'
import { compileAggregate, compileExpression, compileProjection, compileTableFunction } from './compile.ts'
import { Evaluator } from './testing/evaluate.ts'
import { describeOutcome } from './testing/outcome.ts'

const evaluator = new Evaluator()
const { environment } = evaluator
const later = (problem: string) => `TypeError: The plan has ${problem}. It may have been written by a later release.`
const changed = (name: string, change: string) =>
  `invalid-arguments: The function ${name} has changed since the query was created: ${change}. Restore the function, or create the query again.`

test.each<[string, object, string]>([
  ['-x', { type: undefined }, later('an operand without a type')],
  ['x', { kind: 'new' }, later('an unknown expression of the kind new')],
  ['CAST(x AS DOUBLE)', { type: DATE }, later('a cast that is not supported')],
  ['x + x', { operator: '^' }, later('the unknown operation INTEGER ^')],
  ['x = x', { operator: 'toString' }, later('the unknown comparison toString')],
  ['x', { index: -1 }, 'TypeError: The plan has the invalid index -1.'],
  ['x', { kind: 'variable', index: 'a' }, 'TypeError: The plan has the invalid index a.'],
  ['STRUCT(a := x)->a', { index: 0.5 }, 'TypeError: The plan has the invalid index 0.5.'],
  ['ABS(x)', { name: 'SUM' }, changed('SUM', 'it is no longer a scalar function')],
  ['ABS(x)', { name: 'SIGN' }, changed('SIGN', 'it uses DOUBLE instead of INTEGER')],
  ['ABS(x)', { type: BOOLEAN }, changed('ABS', 'it uses INTEGER instead of BOOLEAN')],
])('rejects the plan of %s with %j', async (sql, changes, message) => {
  const bound = { ...evaluator.bind(sql, { X: '1' }).bound, ...changes } as BoundExpression
  expect(await describeOutcome(() => compileExpression(bound, environment))).toBe(message)
})

test('rejects an aggregate or table function that has become a scalar one', async () => {
  const bound = { name: 'PI', type: INTEGER, operands: [], supportsTables: false }
  expect(await describeOutcome(() => compileAggregate(bound, environment))).toBe(
    changed('PI', 'it is no longer an aggregate'),
  )
  expect(await describeOutcome(() => compileTableFunction(bound, environment))).toBe(
    changed('PI', 'it is no longer a table function'),
  )
})

test('an aggregate without a removal rejects a retraction', () => {
  expect(() => evaluator.prepareAggregate('MAX(x)', 'ARRAY[1]').aggregate.remove(1, [1])).toThrow(
    'MAX cannot retract a row',
  )
})

test('a wide projection reuses its temporaries, and keeps all its constants apart', () => {
  const numbers = Array.from({ length: 1100 }, (_, index) => index)
  const project = compileProjection(
    numbers.map((number) => evaluator.bind(`0 + ${number}`).bound),
    environment,
  )
  expect(project([])).toEqual(numbers)
  expect(String(project)).not.toContain('let t9;')
})
