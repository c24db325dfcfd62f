import { isDeepStrictEqual } from 'node:util'
import type { TaskContext } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'
import type { Change } from './change.ts'
import { NameCollisionError } from './table-mismatch.ts'

/** A table, collection or index. */
export interface Target {
  /** The name as the target system compares it, so that two names of one target are equal. */
  readonly id: string
  /** `respelled` means that it exists under a name that differs in case. Without this, it counts as present. */
  inspect?(): Promise<'absent' | 'present' | 'respelled'>
}

type Owner = {
  readonly name: string
  readonly table: string
  /** Whether other source tables have written since the last truncation. */
  readonly isMerged: boolean
}

/**
 * Remembers in the connector's notes which source table owns each target.
 *
 * A `name` is the one that the settings give a target, before the sink or the target system replaces, folds or cuts its
 * characters. Tables with one name are merged on purpose. Tables with two names that reach one target have collided.
 */
export class TargetOwners {
  readonly #context: TaskContext
  /** The source tables that may write under each name. */
  readonly #admitted = new Map<string, Set<string>>()
  /** The first name of each target that gets plain rows. */
  readonly #plainNames = new Map<string, string>()
  /** The targets that were truncated before any owner was known, as after an upgrade. */
  readonly #truncated = new Set<string>()

  constructor(context: TaskContext) {
    this.#context = context
  }

  /** Another task may have changed the owners. */
  forget(): void {
    this.#admitted.clear()
  }

  /** Whether a change may be written without a call of `claim`. */
  admits(name: string, change: Change): boolean {
    return change.kind !== 'truncate' && (this.#admitted.get(name)?.has(tableOf(change)) ?? false)
  }

  /** Throws a NameCollisionError if another table owns the target. Returns false for the drop of a table without a copy. */
  async claim(name: string, target: Target, record: SinkRecord, change: Change): Promise<boolean> {
    const table = tableOf(change)
    if (table === '') this.#claimPlain(name, target)
    else if (!(await this.#claimStored({ name, table, isMerged: false }, target, record, change))) return false
    if (change.kind === 'truncate') this.#admitted.delete(name)
    if (change.replacement?.scope !== 'drop')
      this.#admitted.set(name, (this.#admitted.get(name) ?? new Set<string>()).add(table))
    return true
  }

  /** Whether a target exists, and is not known to belong to another source table than this one. */
  async holdsCopyOf(target: Target, { schema, name }: Record<'schema' | 'name', string>): Promise<boolean> {
    if (((await target.inspect?.()) ?? 'present') !== 'present') return false
    const owner = (await this.#context.notes?.read(`owner-${target.id}`))?.table
    return owner === undefined || `.${owner}`.endsWith(`.${schema}.${name}`)
  }

  /** Plain rows do not name their source, which may be the same for both names. */
  #claimPlain(name: string, { id }: Target): void {
    const first = this.#plainNames.get(id) ?? name
    this.#plainNames.set(id, first)
    if (first !== name)
      this.#context.reportGap?.({
        code: 'KEYS_COLLIDE',
        subject: id,
        at: [first, name].sort().join(),
        detail: `${first} and ${name} are both written to ${id}, so equal keys overwrite each other`,
        remedy: 'Rename one of them with RegexRouter, and rebuild the copy',
      })
  }

  async #claimStored(claimant: Owner, target: Target, record: SinkRecord, change: Change): Promise<boolean> {
    const { id } = target
    const { notes } = this.#context
    const stored = ((await notes?.read(`owner-${id}`)) ?? undefined) as Owner | undefined
    const isDoubtful = stored === undefined ? change.replacement !== undefined : stored.table !== claimant.table
    const state = isDoubtful ? await target.inspect?.() : 'present'
    // Notes outlast their connector, so dropping a target is the way to release it.
    const owner = state === 'absent' ? undefined : stored
    const isShared = owner !== undefined && owner.table !== claimant.table
    if (isShared ? owner.name !== claimant.name : state === 'respelled') {
      if (change.replacement?.scope === 'drop') return false
      throw collisionError(id, claimant, owner)
    }
    const isTruncation = change.kind === 'truncate'
    if (isTruncation ? isShared || owner?.isMerged : isShared && this.#truncated.delete(id))
      this.#reportTruncation(id, record)
    if (isTruncation && stored === undefined && change.replacement === undefined) this.#truncated.add(id)
    const next =
      isTruncation || owner === undefined
        ? claimant
        : { ...owner, name: claimant.name, isMerged: owner.isMerged || isShared }
    if (stored !== undefined && stored.name !== next.name) this.#admitted.delete(stored.name)
    if (!isDeepStrictEqual(next, { ...stored })) await notes?.store(`owner-${id}`, next)
    return true
  }

  #reportTruncation(id: string, { originalTopic, originalPartition, originalOffset }: SinkRecord): void {
    this.#context.reportGap?.({
      code: 'KEYS_COLLIDE',
      subject: id,
      at: `${originalTopic}-${originalPartition} ${originalOffset}`,
      detail: `the truncation of one source table empties ${id}, which has the rows of others too`,
      remedy: 'Take a snapshot of those',
    })
  }
}

function tableOf({ source }: Change): string {
  const name = source?.table ?? source?.collection
  return name ? `${source!.db ? `${source!.db}.` : ''}${source!.schema ? `${source!.schema}.` : ''}${name}` : ''
}

function collisionError(id: string, { table }: Owner, owner: Owner | undefined): NameCollisionError {
  const other = owner === undefined ? 'a table whose name differs in case' : `the copy of ${owner.table}`
  return new NameCollisionError(
    `the copy of ${table} would overwrite ${id}, which is ${other}. Rename or exclude ${table}, or drop ${id} in the target if it is no longer needed`,
  )
}
