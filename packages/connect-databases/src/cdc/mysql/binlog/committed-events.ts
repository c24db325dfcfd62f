import { ConnectError } from '@ottla/connect'
import { type BinlogEvent, EventType, isRowsEvent } from './binlog-events.ts'
import { type BinlogStream, FILE_START } from './binlog-stream.ts'
import { controlOf, LoggedTransaction } from './logged-transaction.ts'

/** Access to the earlier parts of the binlog, on other connections than that of the main stream. */
export interface BinlogArchive {
  /** Returns the names of the files, from the oldest to the newest. */
  files(): Promise<string[]>
  open(file: string, position: number): Promise<BinlogStream>
}

/** Yields an event, undefined if `#source` has to receive more bytes, or work for `wait` to do. */
type Steps<Result = void> = Generator<BinlogEvent | undefined | (() => Promise<void>), Result, void>

/** Limits on the prepared XA transactions that are remembered. Others are read from the server again. */
const PREPARED_MAX = 1000
const PREPARED_BYTES_MAX = 16 * 2 ** 10

/**
 * Holds back the events of each transaction until its outcome is known. The server logs changes that are rolled back if
 * the transaction also did something that it cannot undo, and it logs an XA transaction when it is prepared.
 *
 * - Rows that were rolled back become `undoneRows` events, so that offsets still count the same events.
 * - The events of an XA transaction appear at the position of its XA COMMIT. Offsets therefore never have to name
 *   prepared transactions: after a restart or a snapshot, their events are searched for in the binlog.
 */
export class CommittedEvents {
  readonly #main: BinlogStream
  readonly #archive: BinlogArchive
  readonly #prepared = new Map<string, LoggedTransaction>()
  readonly #steps = this.#run()
  /** The stream that is being read. */
  #source: BinlogStream
  #work: (() => Promise<void>) | undefined

  constructor(main: BinlogStream, archive: BinlogArchive) {
    this.#main = this.#source = main
    this.#archive = archive
  }

  /** The file of the event that `next` returned last. */
  get file(): string {
    return this.#main.file
  }

  get hasChangedFile(): boolean {
    return this.#main.hasChangedFile
  }

  get isSilent(): boolean {
    return this.#source.isSilent
  }

  /** Returns the next event, or undefined if the caller must `wait` for it. */
  next(): BinlogEvent | undefined {
    if (this.#work !== undefined) return undefined
    const step = this.#steps.next().value ?? undefined
    if (typeof step !== 'function') return step
    this.#work = step
    return undefined
  }

  /** Waits until `next` may have an event. Returns false if `timeoutMs` passes first. */
  async wait(timeoutMs: number): Promise<boolean> {
    if (this.#work === undefined) return this.#source.wait(timeoutMs)
    await this.#work()
    this.#work = undefined
    return true
  }

  *#run(): Steps {
    let open: LoggedTransaction | undefined
    for (;;) {
      const event = this.#main.next()
      // A transaction never spans two files, so one that is still open was cut off by a crash.
      if (event?.type === EventType.rotate) open = undefined
      const control = event && controlOf(event)
      if (control?.kind === 'begin') open ??= new LoggedTransaction(this.file, event!)
      if (control?.kind === 'xaCommit' || control?.kind === 'xaRollback') {
        if (open?.events !== undefined) yield* open.events
        open = undefined
        if (control.kind === 'xaCommit') yield* this.#commitPrepared(control.name!, event!)
        this.#prepared.delete(control.name!)
        yield event
      } else if (event === undefined || open === undefined) {
        yield event
      } else if (open.add(event, control)) {
        if (control?.kind === 'prepare') {
          this.#remember(open)
          yield event
        } else if (open.events !== undefined && open.undone.length === 0) yield* open.events
        else yield* this.#replay(open, (one) => one)
        open = undefined
      }
    }
  }

  #remember(transaction: LoggedTransaction): void {
    // The bodies are copied, because each is a view of a larger buffer.
    transaction.events =
      transaction.sizeBytes > PREPARED_BYTES_MAX
        ? undefined
        : transaction.events?.map((event) => ({ ...event, body: Buffer.from(event.body) }))
    if (this.#prepared.size === PREPARED_MAX) this.#prepared.delete(this.#prepared.keys().next().value!)
    this.#prepared.set(transaction.xid!, transaction)
  }

  *#commitPrepared(xid: string, commit: BinlogEvent): Steps {
    const transaction = this.#prepared.get(xid) ?? (yield* this.#search(xid, commit))
    if (transaction === undefined) return yield { ...commit, type: EventType.lostXa }
    yield { ...commit, type: EventType.committedXa }
    const { start, end, timestampSeconds } = commit
    yield* this.#replay(transaction, (event) =>
      event.type === EventType.mariadbGtid || event.type === EventType.xaPrepare
        ? undefined
        : { ...event, start, end, timestampSeconds },
    )
  }

  *#replay(transaction: LoggedTransaction, adjust: (event: BinlogEvent) => BinlogEvent | undefined): Steps {
    const { file, start, firstType, events, undone } = transaction
    if (events === undefined) yield () => this.#open(file, start)
    for (let index = 0, range = 0; index < transaction.count;) {
      const event = events?.[index] ?? (yield* this.#take())
      if (index === 0 && event.type !== firstType) {
        // The server first sends events that describe the file.
        if (event.start <= start) continue
        throw new ConnectError(`the transaction at ${file}:${start} cannot be read again`)
      }
      if (index === undone[range]?.to) range += 1
      const isUndone = index >= (undone[range]?.from ?? Infinity) && hasRows(event)
      const adjusted = adjust(isUndone ? { ...event, type: EventType.undoneRows } : event)
      if (adjusted !== undefined) yield adjusted
      index += 1
    }
    this.#closeArchive()
  }

  /**
   * Finds the position at which a transaction was prepared. Searches whole binlog files backwards, starting with the
   * commit's file.
   */
  *#search(xid: string, commit: BinlogEvent): Steps<LoggedTransaction | undefined> {
    let files: string[] = []
    yield async () => {
      files = await this.#archive.files()
    }
    for (const file of files.slice(0, files.indexOf(this.file) + 1).reverse()) {
      yield () => this.#open(file, FILE_START)
      let open: LoggedTransaction | undefined
      // Null means that an earlier transaction with this ID has ended, so the wanted one is not in the binlog.
      let found: LoggedTransaction | null | undefined
      for (;;) {
        const event = yield* this.#take()
        if (this.#source.hasChangedFile || (file === this.file && event.start >= commit.start)) break
        const control = controlOf(event)
        if (control?.kind === 'begin') open ??= new LoggedTransaction(file, event)
        if (control?.name === xid && (control.kind === 'xaCommit' || control.kind === 'xaRollback')) found = null
        if (!open?.add(event, control)) continue
        if (control?.kind === 'prepare' && open.xid === xid) found = open
        open = undefined
      }
      this.#closeArchive()
      if (found !== undefined) return found ?? undefined
    }
    return undefined
  }

  *#take(): Steps<BinlogEvent> {
    for (;;) {
      const event = this.#source.next()
      if (event !== undefined) return event
      yield
    }
  }

  async #open(file: string, position: number): Promise<void> {
    this.#source = await this.#archive.open(file, position)
  }

  #closeArchive(): void {
    if (this.#source !== this.#main) this.#source.close()
    this.#source = this.#main
  }
}

function hasRows({ type }: BinlogEvent): boolean {
  return isRowsEvent(type) || type === EventType.partialUpdateRows
}
