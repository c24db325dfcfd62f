/** The functions that some of ksqlDB's cases call. They are written with the public API for users' functions. */
import { defineAggregateFunction, defineScalarFunction, defineTableFunction, type UserFunction } from '@ottla/sql'

function fail(): never {
  throw new Error('the case expects this function to fail')
}

function label(parameters: readonly string[], text: string): UserFunction {
  return defineScalarFunction({ name: 'TEST_UDF', parameters, returns: 'STRING', acceptsNulls: true, run: () => text })
}

function createScalarFunctions(): UserFunction[] {
  let callCount = 0
  return [
    label(['a INT', 'b STRING'], 'doStuffIntString'),
    label(['a BIGINT', 'b STRING'], 'doStuffLongString'),
    label(['a BIGINT', 'b BIGINT', 'c STRING'], 'doStuffLongLongString'),
    label(['values BIGINT...'], 'doStuffLongVarargs'),
    defineScalarFunction({ name: 'TEST_UDF', parameters: ['s STRUCT<A STRING>'], returns: 'STRING', run: (s) => s.A }),
    defineScalarFunction({ name: 'TEST_UDF', parameters: [], returns: 'STRUCT<A STRING>', run: () => ({ A: 'foo' }) }),
    defineScalarFunction({ name: 'BAD_UDF', parameters: ['n INT'], returns: 'STRING', run: fail }),
    defineScalarFunction({
      name: 'BAD_UDF',
      parameters: ['fails BOOLEAN'],
      returns: 'INT',
      run: (fails) => (fails ? fail() : 0),
    }),
    defineScalarFunction({
      name: 'BAD_UDF',
      parameters: ['text STRING'],
      returns: 'STRING',
      acceptsNulls: true,
      run: (text) => (callCount++ % 2 === 0 ? null : text),
    }),
    defineScalarFunction({
      name: 'TOSTRUCT',
      parameters: ['text STRING'],
      returns: 'STRUCT<A STRING>',
      acceptsNulls: true,
      run: (A) => ({ A }),
    }),
    defineScalarFunction({
      name: 'WHENCONDITION',
      parameters: ['value BOOLEAN', 'ok BOOLEAN'],
      returns: 'BOOLEAN',
      run: (value, ok) => (ok ? value : fail()),
    }),
    defineScalarFunction({
      name: 'WHENRESULT',
      parameters: ['value INT', 'ok BOOLEAN'],
      returns: 'INT',
      run: (value, ok) => (ok ? value : fail()),
    }),
  ]
}

const SEVEN_TYPES = ['INT', 'BIGINT', 'DOUBLE', 'BOOLEAN', 'STRING', 'DECIMAL', 'STRUCT<A STRING>']

function formatFirst(value: unknown): string {
  if (Array.isArray(value) || value instanceof Map) return formatFirst([...value.values()][0])
  return typeof value === 'object' && value !== null && 'A' in value ? `Struct{A=${value.A}}` : String(value)
}

const TABLE_FUNCTIONS = [
  defineTableFunction({ name: 'TEST_UDTF', parameters: ['value T'], returns: 'T', run: (value) => [value] }),
  defineTableFunction({
    name: 'TEST_UDTF',
    parameters: ['value DECIMAL'],
    returns: 'DECIMAL(30, 10)',
    run: (value) => [value],
  }),
  ...['?', 'ARRAY<?>', 'MAP<STRING, ?>'].map((shape) =>
    defineTableFunction({
      name: 'TEST_UDTF',
      parameters: SEVEN_TYPES.map((type, index) => `p${index} ${shape.replace('?', type)}`),
      returns: 'STRING',
      run: (...values) => values.map(formatFirst),
    }),
  ),
  defineTableFunction({
    name: 'THROWING_UDTF',
    parameters: ['fails BOOLEAN'],
    returns: 'BOOLEAN',
    run: (fails) => (fails ? fail() : [false]),
  }),
]

/** Adds up numbers and the lengths of strings. */
function total(values: readonly unknown[]): bigint {
  return values
    .flat()
    .reduce<bigint>(
      (sum, value) => sum + BigInt(typeof value === 'string' ? value.length : ((value as number | null) ?? 0)),
      0n,
    )
}

/** Sums its columns, and adds its constants once. */
function summing(name: string, columns: readonly string[], constants: readonly string[] = []): UserFunction {
  return defineAggregateFunction({
    name,
    parameters: [...columns, ...constants.map((constant) => `CONST ${constant}`)] as string[],
    returns: 'BIGINT',
    acceptsNulls: true,
    init: () => 0n,
    add: (sum, ...values) => sum + total(values.slice(0, columns.length)),
    remove: (sum, ...values) => sum - total(values.slice(0, columns.length)),
    merge: (a, b) => a + b,
    result: (sum, ...values) => sum + total(values),
  })
}

/** Collects the first argument of the rows that have no null argument. */
function collecting(name: string, parameters: readonly string[], returns: string): UserFunction {
  return defineAggregateFunction({
    name,
    parameters,
    returns,
    init: (): unknown[] => [],
    add: (list, ...values) => [...list, values[0]],
    merge: (a, b) => [...a, ...b],
    result: (list) => list,
  })
}

const STRINGS = ['s1 STRING', 's2 STRING', 's3 STRING']
const START = ['start INT', 'texts STRING...']

const AGGREGATES = [
  summing('TEST_UDAF', ['n BIGINT']),
  defineAggregateFunction({
    name: 'TEST_UDAF',
    parameters: ['n DOUBLE'],
    returns: 'DOUBLE',
    init: () => 0,
    add: (sum, n) => sum + n,
    merge: (a, b) => a + b,
    result: (sum) => sum,
  }),
  defineAggregateFunction({
    name: 'TEST_UDAF',
    parameters: ['pair STRUCT<A INT, B INT>'],
    returns: 'STRUCT<A INT, B INT>',
    init: () => ({ A: 0, B: 0 }),
    add: (sum, { A, B }) => ({ A: sum.A + (A ?? 0), B: sum.B + (B ?? 0) }),
    merge: (a, b) => ({ A: a.A + b.A, B: a.B + b.B }),
    result: (sum) => sum,
  }),
  summing('VAR_ARG', ['n BIGINT', 'strings STRING...']),
  summing('MID_VAR_ARG', ['n BIGINT', 'strings STRING...'], ['a INT', 'b INT']),
  summing('MULTI_ARG', ['n BIGINT', 's STRING'], START),
  summing('FOUR_ARG', ['n BIGINT', ...STRINGS], START),
  summing('FIVE_ARG', ['n BIGINT', ...STRINGS, 'i INT'], START),
  collecting('GENERIC_VAR_ARG', ['a A', 'b B', 'c C...'], 'ARRAY<A>'),
  collecting('OBJ_COL_ARG', ['i INT', 'others ANY...'], 'ARRAY<INT>'),
]

/** Each case needs its own functions, because BAD_UDF counts its calls. */
export function createCaseFunctions(): UserFunction[] {
  return [...createScalarFunctions(), ...TABLE_FUNCTIONS, ...AGGREGATES]
}
