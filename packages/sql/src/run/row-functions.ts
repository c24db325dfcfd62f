import type { StepOf } from '../catalog/query-plan.ts'
import { compileAggregate, compileTableFunction, type ExpressionEnvironment } from '../expressions/compile.ts'
import { OverflowError } from '../types/evaluation-error.ts'
import type { Row, Value } from '../types/value.ts'

// The parts of steps that a Streams topology and an in-memory evaluation share.

/** Compiles table functions that run side by side. The results of the shorter ones are padded with nulls. */
export function compileFlatten(
  { functions }: StepOf<'flatten'>,
  environment: ExpressionEnvironment,
): (row: Row) => Iterable<Row> {
  const compiled = functions.map((call) => compileTableFunction(call, environment))
  return function* (row) {
    const results = compiled.map((call) => call(row))
    const count = results.reduce((longest, values) => Math.max(longest, values.length), 0)
    for (let index = 0; index < count; index++) yield [...row, ...results.map((values) => values[index] ?? null)]
  }
}

/** All aggregates of a query. The state has one value for each, and the input rows have only the step's `fields`. */
export interface RowAggregator {
  narrow(row: Row): Row
  init(): Row
  add(state: Row, row: Row): Row
  remove(state: Row, row: Row): Row
  merge(a: Row, b: Row): Row
  /** Builds the step's output row. */
  result(key: Row, state: Row, windowStartMs: number | null, windowEndMs: number | null): Row
}

/** With `onOverflow`, a sum that does not fit in its type is reported and becomes null. Otherwise it throws. */
export function compileAggregates(
  { aggregates, fields }: StepOf<'aggregate'>,
  environment: ExpressionEnvironment,
  onOverflow?: ExpressionEnvironment['onError'],
): RowAggregator {
  const compiled = aggregates.map((aggregate) => compileAggregate(aggregate, environment))
  const count = compiled.length
  return {
    narrow: (row) => pickFields(row, fields),
    init: () => compiled.map((aggregate) => aggregate.init()),
    add(state, row) {
      const next: Value[] = new Array(count)
      for (let index = 0; index < count; index++) next[index] = compiled[index]!.add(state[index] as Value, row)
      return next
    },
    remove: (state, row) => compiled.map((aggregate, index) => aggregate.remove(state[index] as Value, row)),
    merge: (a, b) => compiled.map((aggregate, index) => aggregate.merge(a[index] as Value, b[index] as Value)),
    result(key, state, windowStartMs, windowEndMs) {
      const row = key.slice()
      for (let index = 0; index < count; index++) {
        try {
          row.push(compiled[index]!.result(state[index] as Value))
        } catch (error) {
          if (onOverflow === undefined || !(error instanceof OverflowError)) throw error
          onOverflow(error, key)
          row.push(null)
        }
      }
      row.push(windowStartMs, windowEndMs)
      return row
    },
  }
}

export function pickFields(row: Row, fields: readonly number[]): Row {
  const picked: Value[] = new Array(fields.length)
  for (let index = 0; index < fields.length; index++) picked[index] = row[fields[index]!] as Value
  return picked
}
