import { ConnectError, int64, type SourcePosition } from '@ottla/connect'
import { CapturedTable, type CaptureOptions, captureFilter } from './captured-table.ts'
import type { CdcOffset } from './cdc-offset.ts'
import type { ChangeEvent, ChangeEvents, Origin } from './change-events.ts'
import type { Message, Relation } from './pgoutput.ts'
import type { ReplicationStream } from './replication-stream.ts'

type Begin = Extract<Message, { kind: 'begin' }>

/** How long a poll waits for a change. */
const WAIT_MS = 300

/** Converts replication messages to records with offsets, and skips those already written to Kafka. */
export class ChangeReader {
  readonly stream: ReplicationStream
  /** All transactions that committed before this position have been read. */
  readLsn = 0n
  readonly #options: CaptureOptions
  readonly #events: ChangeEvents
  readonly #from: CdcOffset | undefined
  /** The known tables, keyed by OID. The value is null for a table that is not captured. */
  readonly #tables = new Map<number, CapturedTable | null>()
  #messages: readonly Message[] = []
  #next = 0
  #transaction: Begin | undefined
  #previousLsn: bigint | undefined
  /**
   * The LSN of the current change, and the number of records emitted for that LSN. Several table rows can share one
   * LSN, for example the rows of a COPY.
   */
  #position = { lsn: 0n, count: 0 }

  constructor(stream: ReplicationStream, options: CaptureOptions, events: ChangeEvents, from: CdcOffset | undefined) {
    this.stream = stream
    this.#options = options
    this.#events = events
    this.#from = from
  }

  /**
   * The offset for a heartbeat record. It is undefined inside a transaction, and until the stream has advanced past its
   * starting LSN.
   */
  get offsetBetweenTransactions(): SourcePosition | undefined {
    if (this.#transaction !== undefined || this.readLsn <= (this.#from?.commitLsn ?? 0n)) return undefined
    return { lsn: int64(this.readLsn), lsn_commit: int64(this.readLsn) }
  }

  async read(): Promise<ChangeEvent[]> {
    if (this.#next === this.#messages.length) {
      this.#messages = await this.stream.read(WAIT_MS)
      this.#next = 0
    }
    const events: ChangeEvent[] = []
    while (this.#next < this.#messages.length && events.length < this.#options.settings['max.batch.size']) {
      const message = this.#messages[this.#next++]!
      if (message.kind === 'relation') await this.#addRelation(message.relation)
      else this.#apply(message, events)
    }
    return events
  }

  async #addRelation(relation: Relation): Promise<void> {
    const isCaptured = captureFilter(this.#options.settings)(relation)
    this.#tables.set(relation.oid, isCaptured ? await CapturedTable.of(relation, this.#options) : null)
  }

  #apply(message: Exclude<Message, { kind: 'relation' }>, events: ChangeEvent[]): void {
    switch (message.kind) {
      case 'begin':
        this.#transaction = message
        this.#position = { lsn: 0n, count: 0 }
        break
      case 'commit':
        this.#transaction = undefined
        this.#previousLsn = message.endLsn
        this.readLsn = message.endLsn
        break
      case 'keepalive':
        // Advance on keepalives too, so that the slot does not retain WAL for changes to other tables and databases.
        if (this.#transaction === undefined && message.lsn > this.readLsn) this.readLsn = message.lsn
        break
      case 't':
        for (const oid of message.oids)
          this.#add(events, oid, message.lsn, (table, origin) => this.#events.ofTruncation(table, origin))
        break
      default:
        this.#add(events, message.oid, message.lsn, (table, origin) => this.#events.ofChange(table, message, origin))
    }
  }

  #add(
    events: ChangeEvent[],
    oid: number,
    lsn: bigint,
    make: (table: CapturedTable, origin: Origin) => ChangeEvent[],
  ): void {
    const table = this.#tables.get(oid)
    if (table === null) return
    if (table === undefined || this.#transaction === undefined) {
      throw new ConnectError(`PostgreSQL has sent a change of table ${oid} without its table or transaction`)
    }
    const { commitLsn, commitUs, id } = this.#transaction
    const done = commitLsn === this.#from?.commitLsn ? this.#from.partial : undefined
    if (done !== undefined && lsn < done.lsn) return
    if (lsn !== this.#position.lsn) this.#position = { lsn, count: 0 }
    const origin = {
      snapshot: 'false',
      timeUs: commitUs,
      transactionId: id,
      lsn,
      previousLsn: this.#previousLsn,
    } as const
    for (const event of make(table, origin)) {
      const count = ++this.#position.count
      if (lsn === done?.lsn && count <= done.count) continue
      event.sourceOffset = {
        lsn: int64(lsn),
        lsn_commit: int64(commitLsn),
        lsn_records: count,
        txId: id,
        ts_usec: commitUs,
      }
      events.push(event)
    }
  }
}
