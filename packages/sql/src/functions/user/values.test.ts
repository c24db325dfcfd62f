import { expect, test } from 'vitest'
import { Evaluator } from '../../expressions/testing/evaluate.ts'
import { FunctionCatalog } from '../catalog.ts'
import type { UserFunction } from './define.ts'
import { decodeState, encodeState } from './values.ts'

const define = (...changes: object[]) =>
  new FunctionCatalog(
    changes.map(
      (one) => ({ kind: 'scalar', name: 'f', parameters: [], returns: 'INT', run: () => 1, ...one }) as UserFunction,
    ),
  )

// biome-ignore format: one type on each line
test.each<[string, unknown, string, unknown[]]>([
  ['BOOLEAN', false, 'false', [0]],
  ['VARCHAR', 'a', 'a', [1]],
  ['INT', -2, '-2', [2 ** 31, '1']],
  ['BIGINT', -(2n ** 63n), '-9223372036854775808', [2n ** 63n, 2 ** 53]],
  ['DOUBLE', 0.5, '0.5', [1n]],
  ['DECIMAL(1, 1)', '0.5', '0.5', [1, [0]]],
  ['BYTES', Buffer.from('abc'), 'YWJj', ['abc']],
  ['TIME', 59_999, '00:00:59', [86_400_000, -1, 0.5]],
  ['DATE', new Date('1969-12-31'), '1969-12-31', [0, new Date(Number.NaN)]],
  ['TIMESTAMP', new Date(1), '1970-01-01T00:00:00.001', [1]],
  ['ARRAY<BIGINT>', [1n, null], '[1, null]', [new Set(), ['a']]],
  ['MAP<BIGINT, BIGINT>', new Map([[1n, 2n]]), '{1=2}', [[], { a: 1 }]],
  ['STRUCT<a BIGINT, `b` INT>', { A: 1n, b: null }, 'Struct{A=1}', [{ a: 1 }, new Map()]],
])('a %s passes between functions as %s', (type, value, shown, invalid) => {
  let [returned, received]: unknown[] = [value]
  const take = (given: unknown) => {
    received = given
  }
  const evaluator = new Evaluator(define({ returns: type, run: () => returned }, { name: 'take', parameters: [`x ${type}`], run: take }))
  expect([evaluator.evaluate('f()'), evaluator.evaluate('take(f())'), received]).toEqual([shown, 'null', value])
  for (returned of invalid) expect(evaluator.evaluate('f()')).toBe('null')
  expect(evaluator.errors).toEqual(invalid.map(() => expect.stringMatching(/^F failed: /)))
})

test('the stored form of a state stays the same in every release', () => {
  const state = [{ a: undefined }, new Map([[1n, new Date(2)]]), new Set([true, null, [0.5]]), Buffer.from('a')]
  const stored = [
    0,
    [1, ['a', [6]]],
    [
      2,
      [
        [4, '1'],
        [5, 2],
      ],
    ],
    [3, true, null, [0, 0.5]],
    Buffer.from('a'),
  ]
  expect([encodeState(state), decodeState(stored)]).toStrictEqual([stored, state])
  expect(() => encodeState([Promise.reject(new Error())])).toThrow('cannot be stored')
})

test.each<[object, string]>([
  [{ name: 'a-b', path: 'x.js' }, 'A-B in x.js cannot be loaded. Its name'],
  [{ name: undefined }, 'Its name'],
  [{ parameters: 'a INT' }, 'F cannot be loaded. It needs parameters'],
  [{ returns: 1 }, 'needs parameters'],
  [{ run: 1 }, 'method run'],
  [{ kind: 'aggregate' }, 'method init'],
  [{ kind: 'table' }, 'of the kind scalar'],
  [{ parameters: ['g (T) => T'] }, 'lambdas'],
  [{ parameters: ['a INT?', 'b INT'] }, 'must come last'],
  [{ parameters: ['a INT?', 'b INT...'] }, 'variadic'],
  [{ parameters: ['a INT...', 'b INT...'] }, 'variadic'],
  [{ parameters: ['a K'], returns: 'MAP<K, V>' }, 'the type V'],
  [{ returns: 'STRUCT<a ARRAY<DECIMAL>>' }, 'the type DECIMAL'],
  [{ returns: 'INT INT' }, 'expected the end, but found INT'],
  [{ returns: 'ARRAY<INT' }, 'expected >, but found the end'],
  [{ returns: 'ARRAY<>' }, 'a name or a type, but found >'],
  ...['0, 0', '1', '1, 2', '2, 1, 1'].map((digits): [object, string] => [
    { returns: `DECIMAL(${digits})` },
    'needs a precision',
  ]),
])('the overload %j is rejected', (changes, message) => {
  expect(() => define({}, changes)).toThrow(message)
})

test('overloads share a description, and show their signatures', () => {
  const parameters = ['CONST a DECIMAL(2, 1)', 'b STRUCT<x MAP<K, ANY>, `y` ARRAY<INT>>?']
  expect(
    define(
      { parameters, author: 'Ann', version: '2', description: 'One.' },
      { parameters: ['a INT...'], description: 'Two.' },
      { parameters: ['a INT'] },
    ).describe('f'),
  ).toMatchObject({
    author: 'Ann',
    version: '2',
    path: 'application',
    description: 'One. Two.',
    overloads: [
      'F(CONST a DECIMAL(2, 1), [b STRUCT<X MAP<K, ANY>, `y` ARRAY<INTEGER>>])',
      'F(a INTEGER...)',
      'F(a INTEGER)',
    ].map((signature) => ({ signature })),
  })
})

test.each([
  [null, []],
  [undefined, []],
  ['ab', ['iterable']],
  [{}, ['iterable']],
  [Promise.resolve([]), ['synchronous']],
])('a table function that returns %s has no rows', (result, errors) => {
  const evaluator = new Evaluator(define({ kind: 'table', run: () => result }))
  expect([evaluator.explode('f()'), evaluator.errors]).toEqual([
    [],
    errors.map((part) => expect.stringContaining(part)),
  ])
})

test('an aggregate gets its constants in every step, and nulls only on request', () => {
  const steps = {
    kind: 'aggregate',
    parameters: ['x INT', 'CONST c STRING'],
    returns: 'STRING',
    init: (c: string) => c,
    add: (state: string, x: number) => state + x,
    remove: (state: string, x: number) => `${state}-${x}`,
    merge: (a: string, b: string, c: string) => a + c + b,
    result: (state: string, c: string) => state + c,
  }
  const prepare = (changes: object, call = "f(x, '|')") =>
    new Evaluator(define({ ...steps, ...changes })).prepareAggregate(call, 'ARRAY[1, NULL]')
  for (const acceptsNulls of [false, true]) {
    const { bound, aggregate, fold, rows, format } = prepare({ acceptsNulls })
    expect([bound.supportsTables, format(aggregate.merge(fold(rows), aggregate.remove(fold([]), [2])))]).toEqual([
      true,
      acceptsNulls ? '|1null||-2|' : '|1||-2|',
    ])
  }
  expect(() => prepare({ add() {} }).fold([[1]])).toThrow('must return the state')
  expect(() => prepare({}, 'f(x, NULL)')).toThrow(expect.objectContaining({ code: 'invalid-arguments' }))
})
