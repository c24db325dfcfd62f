import type { ConnectValue, TaskContext } from '@ottla/connect'

interface Source {
  readonly db?: string
  readonly schema?: string
  readonly table?: string
}

/** Reports a truncation of a sink's table or collection that holds the rows of several source tables. */
export class MergedTables {
  readonly #context: TaskContext
  readonly #targets = new Map<string, { readonly first: Source; isMerged: boolean; isTruncated: boolean }>()

  constructor(context: TaskContext) {
    this.#context = context
  }

  observe(name: string, event: ConnectValue): void {
    const { op, source } = (event ?? {}) as { readonly op?: string; readonly source?: Source | null }
    if (!source) return
    const target = this.#targets.get(name) ?? { first: source, isMerged: false, isTruncated: false }
    this.#targets.set(name, target)
    const { db, schema, table } = target.first
    target.isMerged ||= source.table !== table || source.schema !== schema || source.db !== db
    // After a restart, the truncation can come before any event of another table.
    target.isTruncated ||= op === 't'
    if (!target.isMerged || !target.isTruncated) return
    target.isTruncated = false
    this.#context.reportGap?.({
      code: 'KEYS_COLLIDE',
      subject: name,
      at: this.#context.platform.clock.now(),
      detail: `the truncation of one source table empties ${name}, which has the rows of others too`,
      remedy: 'Take a snapshot of those',
    })
  }
}
