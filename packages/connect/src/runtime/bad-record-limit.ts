import { messageOf } from '@ottla/platform'
import type { WorkerConfig } from '../settings/worker-settings.ts'
import type { NoteChanges, NoteKind } from '../storage/connector-notes.ts'
import type { TaskLaunch } from './task.ts'
import type { TaskWaits } from './task-waits.ts'

const POSITIONS_MAX = 1_000

interface Scope extends Pick<TaskLaunch, 'spec' | 'host' | 'logger'> {
  readonly config: WorkerConfig
  readonly waits: TaskWaits
  storeNotes(kind: NoteKind, changes: NoteChanges): Promise<void>
}

type Waiter = 'call' | 'converter'

/** The records that a task retries because it has reached this limit. */
interface Note {
  readonly max: number
  readonly positions: readonly string[]
}

/**
 * The limit of consecutive records that are set aside. The records at which a task has stopped are kept in the connector's
 * notes, because each restart would otherwise set as many more aside.
 */
export class BadRecordLimit {
  readonly #scope: Scope
  #earlier: ReadonlyMap<string, Note> = new Map()
  readonly #positions = new Map<Waiter, Set<string>>()

  constructor(scope: Scope) {
    this.#scope = scope
  }

  get max(): number {
    const count = this.#scope.config['task.bad.records.consecutive.max']
    return count < 0 ? Infinity : count
  }

  async load(): Promise<void> {
    this.#earlier = new Map((await this.#scope.host.readNotes({ kind: 'bad-records' })) as ReadonlyMap<string, Note>)
    for (const waiter of ['call', 'converter'] as const)
      if (this.#earlier.has(this.#idOf(waiter))) this.#positions.set(waiter, new Set())
  }

  /** Whether an earlier run of any task has stopped at this record, and the user has not raised the limit since. */
  wasReachedAt(position: string): boolean {
    return [...this.#earlier.values()].some(({ max, positions }) => max >= this.max && positions.includes(position))
  }

  /** Reports that the task retries a record instead of setting one more aside. */
  report(waiter: Waiter, position: string, error: unknown): void {
    const { logger, waits } = this.#scope
    const reason = `${this.max} consecutive records were set aside, so the next one is retried: ${messageOf(error)}`
    waits.set(waiter, reason, 'Fix the cause. If the records really are bad, raise task.bad.records.consecutive.max')
    logger.error({ error }, 'stopped at a failing record, because too many before it were set aside')
    const positions = this.#positions.get(waiter) ?? new Set()
    if (positions.has(position) || positions.size >= POSITIONS_MAX) return
    this.#positions.set(waiter, positions.add(position))
    this.#store(waiter, { max: this.max, positions: [...positions] })
  }

  /** Call it when a record has succeeded, and none is being retried. */
  end(waiter: Waiter): void {
    if (this.#positions.delete(waiter)) this.#store(waiter, null)
  }

  #idOf(waiter: Waiter): string {
    return `${this.#scope.spec.taskId} ${waiter}`
  }

  #store(waiter: Waiter, note: Note | null): void {
    void this.#scope.storeNotes('bad-records', { [this.#idOf(waiter)]: note })
  }
}
