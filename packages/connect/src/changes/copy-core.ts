import { ConnectError } from '@ottla/connect-data'
import { pushAll } from '@ottla/platform'
import type { PartitionOffset, SinkContext, TopicPartition } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'
import { BlockedWrites } from './blocked-writes.ts'
import { type Alteration, type Change, decodeAlteration, decodeChange } from './change.ts'
import { CompactRows, isCompact, NEEDS_EVENTS } from './compact-rows.ts'
import { type CopyRuleOptions, CopyRules, type WriteFailure } from './copy-rules.ts'
import { positionOf } from './held-offsets.ts'
import { MissingRows } from './missing-rows.ts'
import { endsRead, findReadStep } from './read-steps.ts'
import { readAlteredLayout, readReplacement } from './replacement.ts'
import type { StoppedTopics } from './stopped-topics.ts'
import { NameCollisionError, TableBlockedError } from './table-mismatch.ts'
import { OVERTAKEN_WAIT_MS } from './table-waits.ts'
import type { Target, TargetOwners } from './target-owners.ts'
import { WaitingTopics } from './waiting-topics.ts'

/** Writes one batch. `flush` passes the failures of single records to `CopyCore.reject`; the other methods throw them. */
export interface CopyWriter {
  /** Whether a value is a change event, by the rule of the sink's Java counterpart. Without this, all are plain rows. */
  isEvent?(record: SinkRecord): boolean
  /** Whether the sink's settings leave a change out. */
  skips?(record: SinkRecord, change: Change): boolean
  /** For a sink in which a change can overwrite or delete rows. See `TargetOwners`. */
  readonly targets?:
    | {
        nameOf(record: SinkRecord, change: Change): string
        locate(record: SinkRecord, change: Change): Target | Promise<Target>
      }
    | undefined
  /** Buffers a change. */
  add(record: SinkRecord, change: Change): void | Promise<void>
  /**
   * Buffers all rows of a compact record, without their events. It gets the first row's event and change.
   * If it returns false, `add` gets each row.
   */
  readonly addRows?: ((rows: CompactRows, first: SinkRecord, change: Change) => Promise<boolean>) | undefined
  /** Applies a replacement at once. Without this, `add` gets it as a truncation. */
  readonly replace?: ((record: SinkRecord, change: Change) => Promise<void>) | undefined
  /** Changes a table's columns. It may be repeated, but never after a later record of its topic. */
  alter?(record: SinkRecord, alteration: Alteration): Promise<void>
  /** Called when the last event of a read has been written. */
  finishRead?(record: SinkRecord, change: Change): Promise<void>
  isFull?(): boolean
  /** Writes the buffered changes, and empties the buffer. */
  flush(): Promise<void>
  /** Translates the errors of the sink's driver. */
  classify?(error: unknown, record: SinkRecord): WriteFailure
}

export interface CopyOptions extends CopyRuleOptions {
  readonly missingRowTimeoutMs?: number
  /** Whether offsets become IDs or versions. The rows of a compact record share one offset, so it is then rejected. */
  readonly identifiesByOffset?: boolean
}

/** The start and the end of a read take many statements. After this time, a batch lets the other tables' changes go first. */
const CHANGING_MS_MAX = 1000

/** Applies batches to one target that stores them at once, and whose positions are those of the sink's group. */
export class CopyCore {
  readonly missing: MissingRows
  readonly blocked: BlockedWrites
  readonly owners: TargetOwners
  readonly stopped: StoppedTopics | undefined
  readonly waiting: WaitingTopics
  readonly #rules: CopyRules
  readonly #context: SinkContext
  readonly #options: CopyOptions
  /** The records of an unfinished batch that are written or set aside. A retry of the batch skips them. */
  #settled = new WeakSet<SinkRecord>()
  /** The events of an unfinished batch's compact records. A retry needs the same objects, to skip the settled ones. */
  readonly #expanded = new Map<SinkRecord, readonly SinkRecord[]>()

  constructor(context: SinkContext, options: CopyOptions = {}) {
    this.missing = new MissingRows(options.missingRowTimeoutMs ?? -1, context)
    this.blocked = new BlockedWrites(options.missingRowTimeoutMs ?? -1, context.platform.clock)
    this.#rules = new CopyRules(context, options)
    this.owners = this.#rules.owners
    this.stopped = this.#rules.stopped
    this.waiting = new WaitingTopics(context)
    this.#context = context
    this.#options = options
  }

  open(partitions: readonly TopicPartition[]): Promise<void> {
    return this.#rules.open(partitions)
  }

  /** The task's `preCommit`. */
  limitOffsets(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    return this.missing.limitOffsets(this.blocked.limitOffsets(offsets))
  }

  close(partitions: readonly TopicPartition[]): void {
    this.missing.release(partitions)
    this.blocked.release(partitions)
    this.waiting.release(partitions)
  }

  async write(batch: readonly SinkRecord[], writer: CopyWriter): Promise<void> {
    const records = this.blocked.isEmpty ? batch : [...new Set([...this.blocked.records, ...batch])]
    const stack = records.toReversed()
    const unflushed: SinkRecord[] = []
    const { clock } = this.#context.platform
    let changingMs = 0
    while (stack.length > 0) {
      const record = stack.pop()!
      if (this.#settled.has(record) || this.waiting.leave(record)) continue
      const isBoundary = writer.replace !== undefined && changesTable(record)
      if (isBoundary) {
        await writer.flush()
        // A retry must not write the earlier rows into the new table.
        for (const earlier of unflushed.splice(0)) this.settle(earlier)
      }
      unflushed.push(record)
      if (this.stopped?.covers(record) && !(isBoundary && this.stopped.isRestart(record))) continue
      if (isBoundary && changingMs > CHANGING_MS_MAX && readAlteredLayout(record.headers) === undefined) {
        this.waiting.postpone(unflushed.pop()!)
        continue
      }
      const sinceMs = isBoundary ? clock.monotonicMs() : 0
      try {
        const pending = isCompact(record)
          ? this.#open(record, writer).then((events) => pushAll(stack, events.toReversed()))
          : isBoundary
            ? this.#changeTable(record, writer)
            : this.#admit(record, writer)
        if (pending !== undefined) await pending
      } catch (error) {
        // The wait moves the topic's position to this record, so the earlier ones have to be written.
        if (error instanceof TableBlockedError) await writer.flush().then(() => this.waiting.wait(record, error))
        else await this.reject(record, writer.classify?.(error, record) ?? { error })
      }
      if (isBoundary) changingMs += clock.monotonicMs() - sinceMs
      if (writer.isFull?.()) await writer.flush()
    }
    await writer.flush()
    this.#settled = new WeakSet()
    this.#expanded.clear()
    this.waiting.retryDue(records)
    this.blocked.throwIfOverdue()
    this.missing.throwIfOverdue()
  }

  /** Notes that a record is written, although its batch may still fail. */
  settle(record: SinkRecord): void {
    this.#settled.add(record)
  }

  /** See `CopyRules.reject`. A retry of the batch then skips the record. */
  async reject(record: SinkRecord, failure: WriteFailure): Promise<void> {
    const isRow = [...this.#expanded.values()].some((events) => events.includes(record))
    await this.#rules.reject(record, failure, { isRow })
    this.settle(record)
  }

  /** Returns the events of a compact record, unless the writer takes its rows as they are. */
  async #open(record: SinkRecord, writer: CopyWriter): Promise<readonly SinkRecord[]> {
    if (this.#options.identifiesByOffset)
      throw new ConnectError(
        `${record.originalTopic} has compact records, whose rows share an offset, but the sink needs an offset for each. ${NEEDS_EVENTS}`,
      )
    const known = this.#expanded.get(record)
    if (known !== undefined) {
      const blocked = new Set(this.blocked.records)
      return known.filter((event) => !blocked.has(event))
    }
    const rows = new CompactRows(record)
    if (writer.addRows !== undefined && this.missing.isEmpty) {
      const first = rows.expand(1)[0]!
      const change = decodeChange(first, true)
      const name = writer.targets?.nameOf(first, change)
      const isAdmitted = name === undefined || this.owners.admits(name, change)
      const isSkipped = (['upsert', 'delete'] as const).some((kind) => writer.skips?.(first, { ...change, kind }))
      if (isAdmitted && !isSkipped && (await writer.addRows(rows, first, change))) return []
    }
    const events = rows.expand()
    this.#expanded.set(record, events)
    return events
  }

  /**
   * A table that keeps its rows must never get a record with older columns. The commits on both sides of the change ensure
   * that a crash repeats at most the change itself.
   */
  async #changeTable(record: SinkRecord, writer: CopyWriter): Promise<void> {
    const position = positionOf(record)
    const alteration = writer.alter && decodeAlteration(record)
    const beginsRead = readReplacement(record.headers) !== undefined && findReadStep(record.headers) !== undefined
    const keepsRows = beginsRead || alteration !== undefined
    if (keepsRows) {
      this.missing.stopHolding(position)
      await this.#context.commit?.(position)
    }
    await (alteration === undefined ? this.#admit(record, writer) : writer.alter!(record, alteration))
    await writer.flush()
    if (this.stopped?.covers(record)) return
    if (endsRead(record.headers))
      await writer.finishRead?.(record, decodeChange(record, writer.isEvent?.(record) ?? false))
    await this.waiting.finish(record)
    if (beginsRead) await this.#rules.closeRepairedGaps(record)
    if (keepsRows) await this.#context.commit?.({ ...position, offset: position.offset + 1 })
    this.settle(record)
  }

  #admit(record: SinkRecord, writer: CopyWriter): void | Promise<void> {
    const change = decodeChange(record, writer.isEvent?.(record) ?? false)
    if (writer.skips?.(record, change)) return
    const name = writer.targets?.nameOf(record, change)
    if (name === undefined || this.owners.admits(name, change)) return this.#apply(record, change, writer)
    return this.#claim(name, record, change, writer)
  }

  async #claim(name: string, record: SinkRecord, change: Change, writer: CopyWriter): Promise<void> {
    const target = await writer.targets!.locate(record, change)
    const isOwner = await this.owners.claim(name, target, record, change).catch((error: unknown) => {
      const mayWait = error instanceof NameCollisionError && writer.replace !== undefined && change.replacement?.isFirst
      if (!mayWait || this.waiting.status.measureWaitMs(record.originalTopic) >= OVERTAKEN_WAIT_MS) throw error
      throw new TableBlockedError(error.message, { isBrief: true })
    })
    await (isOwner ? this.#apply(record, change, writer) : this.#resume(record, change))
  }

  #apply(record: SinkRecord, change: Change, writer: CopyWriter): void | Promise<void> {
    const { replacement } = change
    if (replacement === undefined || writer.replace === undefined) return writer.add(record, change)
    // A stopped table may have missed a change of its columns.
    const scope = replacement.scope === 'rows' && this.stopped?.covers(record) ? 'table' : replacement.scope
    return writer
      .replace(record, { ...change, replacement: { ...replacement, scope } })
      .then(() => this.#resume(record, change))
  }

  /** Ends the stop of a table that has been replaced or dropped. */
  async #resume(record: SinkRecord, { replacement }: Change): Promise<void> {
    if (this.stopped?.has(record.originalTopic)) await this.waiting.finish(record)
    await this.stopped?.resume(record)
    if (replacement?.scope === 'drop') await this.#rules.closeGapsOfDropped(record)
  }
}

function changesTable({ headers }: SinkRecord): boolean {
  return (
    headers.length > 0 && (endsRead(headers) || (readReplacement(headers) ?? readAlteredLayout(headers)) !== undefined)
  )
}
