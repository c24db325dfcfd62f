import type { Source } from '../catalog/source.ts'
import { SqlError } from '../errors.ts'
import { type Expression, mapChildren } from '../syntax/expression.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { PlanContext } from './context.ts'

export type QueryMode = 'persistent' | 'push' | 'pull'

/** A named subquery is planned once for each use, so a short statement could otherwise produce a huge plan. */
const MAX_INPUTS = 64
/** A live view writes each subquery of an expression with several others. */
const MAX_LOWERED_INPUTS = 400
const MAX_EXPRESSION_NODES = 500_000

/** The state that is shared while one query and its subqueries are planned. */
export class Planning {
  readonly context: PlanContext
  readonly mode: QueryMode
  /** The streams and tables that the query reads, by name. */
  readonly sources = new Map<string, Source>()
  /** Pairs of sources whose topics must have the same number of partitions. */
  readonly copartitioned: [Source, Source][] = []
  readonly #nameCounts = new Map<string, number>()
  #inputCount = 0
  #nodeCount = 0

  constructor(context: PlanContext, mode: QueryMode) {
    this.context = context
    this.mode = mode
  }

  /** Returns a new name for a step. Each prefix is numbered separately, so that adding a filter renames no store. */
  nameStep(prefix: string): string {
    const count = (this.#nameCounts.get(prefix) ?? 0) + 1
    this.#nameCounts.set(prefix, count)
    return count === 1 ? prefix : `${prefix}${count}`
  }

  /** Returns a separate state, for planning something only to learn its type. */
  draft(): Planning {
    return new Planning(this.context, this.mode)
  }

  countInput(): void {
    const limit = this.context.isLowered ? MAX_LOWERED_INPUTS : MAX_INPUTS
    if (++this.#inputCount <= limit) return
    throw new SqlError('limit-exceeded', `A query may read at most ${limit} streams, tables and subqueries.`)
  }

  /** Counts expressions against the limit. Named subqueries and `struct->*` repeat the same ones many times. */
  countExpressions(nodes: readonly (Expression | undefined)[]): void {
    const visit = (node: Expression): Expression => {
      if (++this.#nodeCount <= MAX_EXPRESSION_NODES) return mapChildren(node, visit)
      throw new SqlError(
        'limit-exceeded',
        `The expressions of a query may have at most ${MAX_EXPRESSION_NODES} parts in total.`,
      )
    }
    for (const node of nodes) if (node !== undefined) visit(node)
  }

  /** Rejects two sources on one topic, because a topology can deserialize a topic in only one way. */
  checkTopics(): void {
    const byTopic = new Map<string, string>()
    for (const { name, topic } of this.sources.values()) {
      const other = byTopic.get(topic)
      if (other !== undefined) {
        throw new SqlError(
          'invalid-join',
          `${formatName(other)} and ${formatName(name)} are both on the topic ${topic}.`,
          {
            hint: 'A query can read a topic through only one stream or table.',
          },
        )
      }
      byTopic.set(topic, name)
    }
  }
}
