import type { Expression } from '../syntax/expression.ts'
import type { Columns } from './columns.ts'

/** Names the result columns that have no alias, as ksqlDB does. A generated name is never that of an input column. */
export class GeneratedNames {
  readonly #columns: Columns
  /** The next suffix to try for each prefix. */
  readonly #suffixes = new Map<string, number>()

  constructor(columns: Columns) {
    this.#columns = columns
  }

  /** Returns the name of a qualified expression. */
  nameFor(node: Expression): string {
    if (node.kind === 'field') return this.next(node.name)
    if (node.kind !== 'column') return this.next('KSQL_COL')
    const isShared =
      node.source !== undefined &&
      this.#columns.named(node.name).filter(({ source }) => source !== undefined).length > 1
    return isShared ? `${node.source}_${node.name}` : node.name
  }

  /** Returns the first free name of `B`, `B_1`, `B_2` and so on. KSQL_COL starts with the suffix 0. */
  next(prefix: string): string {
    for (let suffix = this.#suffixes.get(prefix) ?? 0; ; suffix++) {
      const name = suffix === 0 && prefix !== 'KSQL_COL' ? prefix : `${prefix}_${suffix}`
      if (this.#columns.named(name).length > 0) continue
      this.#suffixes.set(prefix, suffix + 1)
      return name
    }
  }
}
