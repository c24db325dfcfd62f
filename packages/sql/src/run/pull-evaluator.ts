import type { SortKey } from '../catalog/query-plan.ts'
import { SqlError } from '../errors.ts'
import { compileProjection, type ExpressionEnvironment } from '../expressions/compile.ts'
import { evaluateConstant } from '../plan/constants.ts'
import type { PullPlan } from '../plan/pull-query.ts'
import { comparatorFor } from '../types/compare.ts'
import { estimateSize } from '../types/heap-size.ts'
import type { Row, Value } from '../types/value.ts'
import { toRowKey } from './row-encoding.ts'
import { connectSteps, DEFAULT_MEMORY_BYTES, MEMORY_SETTING, MemoryBudget, type RowSink } from './row-pipeline.ts'

/** The smallest and the largest value that a column can have. Both are included. */
export interface Range {
  readonly min: number
  readonly max: number
}

/** The part of a source that a pull query must read. */
export interface ReadBounds {
  /** The keys to look up, each once. If it is undefined, all keys must be read. */
  readonly keys: readonly Row[] | undefined
  readonly windowStart: Range
  readonly windowEnd: Range
  readonly partition: Range
  readonly offset: Range
  /** The timestamps of the topic's records. They may be out of order, so only `min` allows a seek. */
  readonly timestamp: Range
}

/** Evaluates the constants of a pull query's WHERE clause. */
export function resolveReadBounds(plan: PullPlan, environment: ExpressionEnvironment): ReadBounds {
  const rangeOf = (column: string, start = 0): Range => {
    let [min, max] = [start, Number.MAX_SAFE_INTEGER]
    for (const { operator, value } of plan.bounds.filter((bound) => bound.column === column)) {
      const number = Number(evaluateConstant(value, environment) ?? Number.NaN)
      // A comparison with null is false, so nothing can match.
      if (Number.isNaN(number)) return { min: 1, max: 0 }
      if (operator !== '<' && operator !== '<=') min = Math.max(min, operator === '>' ? number + 1 : number)
      if (operator !== '>' && operator !== '>=') max = Math.min(max, operator === '<' ? number - 1 : number)
    }
    return { min, max }
  }
  const keys = plan.lookups
    ?.map((lookup) => lookup.map((value) => evaluateConstant(value, environment)))
    .filter((key) => !key.includes(null))
  const { start, source } = plan
  return {
    keys: keys !== undefined && keys.length > 1 ? [...new Map(keys.map((key) => [toRowKey(key), key])).values()] : keys,
    windowStart: rangeOf('WINDOWSTART'),
    windowEnd: rangeOf('WINDOWEND'),
    partition: rangeOf('ROWPARTITION'),
    offset: rangeOf('ROWOFFSET', start && 'offset' in start ? start.offset : 0),
    timestamp: rangeOf(
      'ROWTIME',
      start && 'timestamp' in start && source.timestamp === undefined ? start.timestamp : 0,
    ),
  }
}

/** Runs one pull query over the full rows of its source. */
export class PullEvaluator {
  readonly #sink: RowSink
  #remaining: number
  #results: Row[] = []

  constructor(
    plan: PullPlan,
    environment: ExpressionEnvironment,
    budget = new MemoryBudget(readMemoryLimit(environment.settings)),
  ) {
    this.#remaining = plan.limit ?? Number.POSITIVE_INFINITY
    const emit = (row: Row) => {
      if (this.#remaining-- > 0) this.#results.push(row)
    }
    const project = compileProjection(plan.expressions, environment)
    const last =
      plan.orderBy.length > 0
        ? sorting(plan, project, emit, environment, budget)
        : { add: (row: Row) => emit(project(row)), finish: () => undefined }
    this.#sink = connectSteps(plan.step, last, environment, budget)
  }

  /** True once LIMIT is reached, so that no more rows need to be read. */
  get isDone(): boolean {
    return this.#remaining <= 0
  }

  /** Adds a row of the source, and returns the results that are ready. */
  add(sourceRow: Row): readonly Row[] {
    this.#sink.add(sourceRow)
    return this.#takeResults()
  }

  /** Returns the results that had to wait for the last row: those of GROUP BY and ORDER BY. */
  finish(): readonly Row[] {
    this.#sink.finish()
    return this.#takeResults()
  }

  #takeResults(): readonly Row[] {
    if (this.#results.length === 0) return NO_ROWS
    const results = this.#results
    this.#results = []
    return results
  }
}

const NO_ROWS: readonly Row[] = []

function readMemoryLimit(settings: ExpressionEnvironment['settings']): number {
  const limit = Number(settings[MEMORY_SETTING] ?? DEFAULT_MEMORY_BYTES)
  if (limit > 0) return limit
  throw new SqlError('invalid-property', `The setting ${MEMORY_SETTING} must be a positive number.`)
}

function sorting(
  plan: PullPlan,
  project: (row: Row) => Row,
  emit: (row: Row) => void,
  environment: ExpressionEnvironment,
  budget: MemoryBudget,
): RowSink {
  const { orderBy, limit = Number.POSITIVE_INFINITY } = plan
  const sortKeyOf = compileProjection(
    orderBy.map(({ expression }) => expression),
    environment,
  )
  const compare = createComparator(orderBy)
  const entries: { readonly key: Row; readonly row: Row; readonly sizeBytes: number }[] = []
  const sortAndTrim = () => {
    entries.sort((a, b) => compare(a.key, b.key))
    for (const { sizeBytes } of entries.splice(limit)) budget.add(-sizeBytes)
  }
  return {
    add(input) {
      const [key, row] = [sortKeyOf(input), project(input)]
      const sizeBytes = estimateSize(key) + estimateSize(row)
      budget.add(sizeBytes)
      // With a LIMIT, only the best rows so far need to be kept.
      if (entries.push({ key, row, sizeBytes }) >= 2 * limit + 1000) sortAndTrim()
    },
    finish() {
      sortAndTrim()
      for (const { row } of entries) emit(row)
    },
  }
}

function createComparator(orderBy: readonly SortKey[]): (a: Row, b: Row) => number {
  const comparators = orderBy.map(({ type, isDescending, isNullFirst }) => {
    const compare = comparatorFor(type) ?? ((a: Value, b: Value) => Number(a) - Number(b))
    return (a: Value, b: Value) => {
      if (a === null || b === null) return a === b ? 0 : (a === null) === isNullFirst ? -1 : 1
      return isDescending ? compare(b, a) : compare(a, b)
    }
  })
  return (a, b) => {
    for (let index = 0; index < comparators.length; index++) {
      const order = comparators[index]!(a[index] as Value, b[index] as Value)
      if (order !== 0) return order
    }
    return 0
  }
}
