import { freeTextGap, type Gap, type GapEntry, GapLedger, type GapListing, type GapPolicy } from '@ottla/platform/gaps'
import { stopNoteOf } from '../changes/stopped-topics.ts'
import type { RepairedGaps } from '../define/connector.ts'
import { WORKER_NOTES } from '../storage/offset-store.ts'
import type { WorkerParts } from './worker-parts.ts'

/** A gap as `GET /gaps` lists it. */
export interface ConnectorGap extends GapListing {
  readonly connector: string
  /** The task that reported it last. */
  readonly task: number
  /** Whether that task has stopped at it. */
  readonly hasStopped: boolean
}

type Reported = Omit<GapEntry, 'acknowledged'> & { readonly task: number; readonly hasStopped: boolean }
type Acknowledged = Pick<GapEntry, 'acknowledged'>

const SHOWN_MAX = 2
/** Release 0.4 showed a gap for this long. */
const EARLIER_GAPS_MS = 24 * 60 * 60 * 1000

/**
 * The gaps of one connector. Reports and acknowledgements are separate notes, because different workers write them, and
 * neither may overwrite the other.
 */
export class ConnectorGaps {
  readonly #parts: WorkerParts
  readonly #connector: string

  constructor(parts: WorkerParts, connector: string) {
    this.#parts = parts
    this.#connector = connector
  }

  get entries(): (GapEntry & Reported)[] {
    const { notes } = this.#parts
    const acknowledged = notes.all<Acknowledged>('acknowledged', this.#connector)
    return Array.from(notes.all<Reported>('gap', this.#connector), ([id, reported]) => ({
      ...reported,
      acknowledged: acknowledged.get(id)?.acknowledged ?? [],
    }))
  }

  list(): ConnectorGap[] {
    return this.#ledger()
      .list()
      .map((listing) => ({ connector: this.#connector, ...(listing as GapListing & Reported) }))
  }

  /** Returns the gaps of the topics that a sink still skips. An acknowledgement closes such a gap, but resumes nothing. */
  async listStoppedTopics(): Promise<ConnectorGap[]> {
    const connector = this.#connector
    const stops = this.entries
      .filter(({ code }) => ['TABLE_STOPPED', 'TABLE_BLOCKED', 'COPY_INCOMPLETE'].includes(code))
      .sort((one, other) => other.lastMs - one.lastMs)
    const notes = await Promise.all(
      stops.map(({ subject }) =>
        this.#parts.offsets.get(WORKER_NOTES, { note_of: connector, name: stopNoteOf(subject) }),
      ),
    )
    return stops
      .filter(({ code }, index) => (notes[index]?.[code === 'TABLE_BLOCKED' ? 'waits_at' : 'offset'] ?? null) !== null)
      .map(({ occurrences: _occurrences, acknowledged: _acknowledged, ...listing }) => ({ connector, ...listing }))
  }

  listStopping(task: number): ConnectorGap[] {
    return this.#listOf(task).filter(({ hasStopped }) => hasStopped)
  }

  /** Notes that a task goes on after the gaps at which it had stopped. They stay open. */
  async release(task: number): Promise<void> {
    const { notes } = this.#parts
    const reported = notes.all<Reported>('gap', this.#connector)
    const changes = this.listStopping(task).map(({ id }) => [id, { ...reported.get(id), hasStopped: false }])
    if (changes.length > 0) await notes.put('gap', this.#connector, Object.fromEntries(changes))
  }

  isAcknowledged(gap: Gap): boolean {
    return this.#ledger().isAcknowledged(gap)
  }

  /** Resolves when this gap and all earlier ones are stored. */
  async report(gap: Gap, policy: GapPolicy, task: number): Promise<void> {
    const { notes, platform } = this.#parts
    const writes: Promise<void>[] = []
    const logger = platform.logger.child({ connector: this.#connector, task })
    const save = (id: string, entry: GapEntry | null) => {
      const { acknowledged: _, ...reported } = entry ?? {}
      writes.push(
        notes.put('gap', this.#connector, { [id]: entry && { ...reported, task, hasStopped: policy === 'stop' } }),
      )
      if (entry === null) writes.push(notes.put('acknowledged', this.#connector, { [id]: null }))
    }
    // The ledger does not save a recent gap again, but this one has to show that it has stopped its task.
    const entries = this.entries.map((entry) =>
      policy === 'stop' && !entry.hasStopped ? { ...entry, lastMs: 0 } : entry,
    )
    new GapLedger({ clock: platform.clock, entries, logger, save }).report(gap, policy)
    await Promise.all([...writes, notes.ensureStored('gap', this.#connector)])
  }

  /** Returns false if the connector has no such gap. */
  async acknowledge(id: string): Promise<boolean> {
    const ledger = this.#ledger()
    if (!ledger.acknowledge(id)) return false
    const { acknowledged } = ledger.entries.find((entry) => entry.id === id)!
    await this.#parts.notes.put('acknowledged', this.#connector, { [id]: { acknowledged } })
    return true
  }

  async close({ subjects, code, exceptCode, beforeMs = Infinity }: RepairedGaps): Promise<void> {
    for (const gap of this.list().filter((gap) => gap.code !== exceptCode))
      if (subjects.includes(gap.subject) && gap.code === (code ?? gap.code) && gap.lastMs < beforeMs)
        await this.acknowledge(gap.id)
  }

  /** Returns a task's latest certain and latest possible gaps, for its status. */
  describe(task: number): string[] {
    const own = this.#listOf(task).sort((one, other) => one.lastMs - other.lastMs)
    const shown = [true, false].flatMap((isCertain) =>
      own.filter((gap) => gap.isCertain === isCertain).slice(-SHOWN_MAX),
    )
    const lines = shown.map(
      ({ firstMs, message }) =>
        `the copy may differ from its source since ${new Date(firstMs).toISOString()}, because ${message}`,
    )
    return own.length > shown.length ? [...lines, `ottla gaps lists ${own.length - shown.length} more`] : lines
  }

  /** Takes over the two messages that release 0.4 stored for a task. */
  async adoptEarlier(task: number): Promise<void> {
    const { offsets, platform } = this.#parts
    for (const isCertain of [true, false]) {
      const partition = { gap_of: `${this.#connector}-${task}`, ...(!isCertain && { possible: true }) }
      const stored = await offsets.get(WORKER_NOTES, partition)
      if (stored === null) continue
      if (platform.clock.now() - Number(stored.time_ms) < EARLIER_GAPS_MS)
        await this.report(
          freeTextGap(String(stored.message).replace(/^.*?, because /, ''), isCertain),
          'continue',
          task,
        )
      await offsets.put(WORKER_NOTES, [{ partition, offset: null }])
    }
  }

  #listOf(task: number): ConnectorGap[] {
    const taskCount = this.#parts.configs.state.taskConfigs(this.#connector).length
    return this.list().filter((gap) => gap.task % taskCount === task)
  }

  #ledger(): GapLedger {
    return new GapLedger({ clock: this.#parts.platform.clock, entries: this.entries })
  }
}
