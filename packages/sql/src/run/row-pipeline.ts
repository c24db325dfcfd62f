import type { Step, StepOf } from '../catalog/query-plan.ts'
import { allFieldsOf } from '../catalog/source-row.ts'
import { SqlError } from '../errors.ts'
import { compilePredicate, compileProjection, type ExpressionEnvironment } from '../expressions/compile.ts'
import type { PushPlan } from '../plan/push-query.ts'
import { estimateSize } from '../types/heap-size.ts'
import type { Row } from '../types/value.ts'
import { toRowKey } from './row-encoding.ts'
import { compileAggregates, compileFlatten, pickFields } from './row-functions.ts'

/** Receives rows. `finish` is called once, after the last one. */
export interface RowSink {
  add(row: Row): void
  finish(): void
}

/** Counts the memory that a finite query holds for its groups and sorted rows. */
export class MemoryBudget {
  readonly #maxBytes: number
  #usedBytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Adds a number of bytes, which may be negative. Throws if the total exceeds the limit. */
  add(sizeBytes: number): void {
    this.#usedBytes += sizeBytes
    if (this.#usedBytes <= this.#maxBytes) return
    throw new SqlError(
      'limit-exceeded',
      `The query needs more than ${this.#maxBytes} bytes to group or sort its rows.`,
      {
        hint: `Narrow it with WHERE, add a LIMIT to its ORDER BY, or raise ${MEMORY_SETTING}.`,
      },
    )
  }
}

export const MEMORY_SETTING = 'ksql.query.pull.max.memory.bytes'
export const DEFAULT_MEMORY_BYTES = 256 * 1024 * 1024

/** Runs steps in memory, over the full rows of their only source. */
export function connectSteps(
  step: Step,
  next: RowSink,
  environment: ExpressionEnvironment,
  budget: MemoryBudget,
): RowSink {
  const finish = () => next.finish()
  const before = (input: Step, sink: RowSink) => connectSteps(input, sink, environment, budget)
  switch (step.kind) {
    case 'read': {
      const { fields } = step
      return fields.every((field, index) => field === index) && fields.length === allFieldsOf(step.source).length
        ? next
        : { add: (row) => next.add(pickFields(row, fields)), finish }
    }
    case 'rekey':
      return before(step.input, next)
    case 'filter': {
      const matches = compilePredicate(step.condition, environment)
      return before(step.input, { add: (row) => (matches(row) ? next.add(row) : undefined), finish })
    }
    case 'project': {
      const project = compileProjection(step.expressions, environment)
      return before(step.input, { add: (row) => next.add(project(row)), finish })
    }
    case 'flatten': {
      const flatten = compileFlatten(step, environment)
      const add = (row: Row) => {
        for (const result of flatten(row)) next.add(result)
      }
      return before(step.input, { add, finish })
    }
    case 'aggregate':
      return before(step.input, grouping(step, next, environment, budget))
    case 'deduplicate':
      return before(step.input, deduplicating(step, next, environment, budget))
    default:
      throw new Error(`a ${step.kind} step cannot run outside a Streams application`)
  }
}

interface Group {
  readonly key: Row
  state: Row
  rowCount: number
  sizeBytes: number
}

function grouping(
  step: StepOf<'aggregate'>,
  next: RowSink,
  environment: ExpressionEnvironment,
  budget: MemoryBudget,
): RowSink {
  const { groupBy = [] } = step
  const keyOf = compileProjection(groupBy, environment)
  const aggregator = compileAggregates(step, environment)
  const groups = new Map<string, Group>()
  const groupOf = (key: Row): Group => {
    const id = toRowKey(key)
    let group = groups.get(id)
    if (group === undefined) {
      group = { key, state: aggregator.init(), rowCount: 0, sizeBytes: 0 }
      groups.set(id, group)
      budget.add(128 + id.length + estimateSize(key))
    }
    return group
  }
  // An aggregate without GROUP BY has one result even if there are no rows.
  if (groupBy.length === 0) groupOf([])
  return {
    add(row) {
      const group = groupOf(keyOf(row))
      group.state = aggregator.add(group.state, aggregator.narrow(row))
      // Measuring a state takes as long as the state is large, so it happens only when the group's row count has doubled.
      if ((++group.rowCount & (group.rowCount - 1)) !== 0) return
      const sizeBytes = estimateSize(group.state)
      budget.add(sizeBytes - group.sizeBytes)
      group.sizeBytes = sizeBytes
    },
    finish() {
      for (const { key, state } of groups.values()) next.add(aggregator.result(key, state, null, null))
      groups.clear()
      next.finish()
    },
  }
}

function deduplicating(
  { by }: StepOf<'deduplicate'>,
  next: RowSink,
  environment: ExpressionEnvironment,
  budget: MemoryBudget,
): RowSink {
  const keyOf = compileProjection(by, environment)
  const seen = new Set<string>()
  return {
    add(row) {
      const id = toRowKey(keyOf(row))
      if (seen.has(id)) return
      budget.add(64 + id.length)
      seen.add(id)
      next.add(row)
    },
    finish: () => next.finish(),
  }
}

/** Compiles a push query without state. The result takes the full rows of its source, and calls `emit` for each result. */
export function compileRowPipeline(
  plan: PushPlan,
  environment: ExpressionEnvironment,
  emit: (row: Row) => void,
): (sourceRow: Row) => void {
  const sink = connectSteps(plan.step, { add: emit, finish: () => undefined }, environment, new MemoryBudget(0))
  return (row) => sink.add(row)
}
