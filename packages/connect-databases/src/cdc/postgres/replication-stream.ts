import { ConnectError } from '@ottla/connect'
import { type PostgresClient, postgresError } from '../../postgres/postgres-client.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { doubleQuoted, singleQuoted } from '../../sql/standard-sql.ts'
import { LOST_DELETES_REMEDY } from '../events/lost-deletes.ts'
import { decodeMessage, encodeStatus, formatLsn, type Message } from './pgoutput.ts'
import { openClient, type Session } from './session.ts'

/** The socket is paused while the queued messages exceed this size. */
const WAITING_BYTES_MAX = 2 ** 19
/**
 * The server replies to each status update, so after this long without a message the connection is considered broken.
 */
const SILENCE_MS_MAX = 180_000
/** A reply that takes this long shows in the task's status. */
const OVERDUE_MS = 10_000
/**
 * The connection is closed when its socket has been paused for this long and the task is not polled. A server cannot
 * shut down while it has changes to send, and it rejects all connections in the meantime.
 */
const PAUSE_MS_MAX = 15_000

const NOT_IN_STATE = '55000'
const MISSING_PUBLICATION = `The publication did not exist at the stored offset, so the changes since then cannot be read with it. Go back to the earlier publication.name, or reset the connector's offsets and drop its slot. ${LOST_DELETES_REMEDY}`

/** The stream has closed its connection because nobody read from it. This is not a failure. */
export class StreamReleased extends Error {}

/** A replication connection that receives the changes of a slot. */
export class ReplicationStream {
  /** The stream has the transactions that commit at or after this position. */
  readonly startLsn: bigint
  readonly #client: PostgresClient
  readonly #timer: NodeJS.Timeout
  #pauseTimer: NodeJS.Timeout | undefined
  #isKeptOpen = false
  #confirmedLsn: bigint
  #waiting: Message[] = []
  #waitingBytes = 0
  #silentMs = 0
  #isSilent = false
  #failure: unknown
  #wake: (() => void) | undefined

  /** Starts replication at `lsn`, or at the slot's position `slotLsn` if that is later. */
  static async open(session: Session, lsn: bigint, slotLsn: bigint): Promise<ReplicationStream> {
    const { settings, version, format } = session
    const options = [
      `proto_version '1'`,
      `publication_names ${singleQuoted(doubleQuoted(settings['publication.name']))}`,
      ...(version >= 14 && format !== 'legacy' ? [`messages 'true'`] : []),
      ...(settings['slot.stream.params'].startsWith('origin=none') ? [`origin 'none'`] : []),
    ]
    const startLsn = lsn > slotLsn ? lsn : slotLsn
    const command = `START_REPLICATION SLOT ${doubleQuoted(settings['slot.name'])} LOGICAL ${formatLsn(startLsn)} (${options})`
    const client = await openClient(session, { isReplication: true })
    return new ReplicationStream(client, command, { startLsn, slotLsn }, settings['status.update.interval.ms'])
  }

  private constructor(
    client: PostgresClient,
    command: string,
    from: Record<'startLsn' | 'slotLsn', bigint>,
    statusIntervalMs: number,
  ) {
    const { driver } = client
    const ended = () => this.#fail(new SqlError('PostgreSQL has ended the replication', { kind: 'transient' }))
    this.startLsn = from.startLsn
    this.#confirmedLsn = from.slotLsn
    this.#client = client
    this.#timer = setInterval(() => this.#tick(statusIntervalMs), statusIntervalMs).unref()
    // The PostgreSQL driver accepts a query object with these handlers, and passes the server's messages to them, as it
    // does for COPY.
    const query = {
      submit: (connection: unknown) => (connection as { query(text: string): void }).query(command),
      handleCopyData: ({ chunk }: { chunk: Buffer }) => this.#receive(chunk),
      handleError: (error: unknown) => this.#fail(postgresError(error)),
      handleCommandComplete: ended,
      handleReadyForQuery: ended,
    }
    // PostgreSQL 18 only warns, where earlier versions fail, and then leaves the changes out.
    driver.on('notice', ({ code, message }) => {
      if (code === NOT_IN_STATE) this.#fail(new ConnectError(`${message}. ${MISSING_PUBLICATION}`))
    })
    driver.query(query)
  }

  /** Whether the server's reply to a status update is overdue. */
  get isSilent(): boolean {
    return this.#isSilent
  }

  /** Returns all queued messages. If there are none, waits up to `waitMs` for one. */
  async read(waitMs: number): Promise<Message[]> {
    if (this.#waiting.length === 0 && this.#failure === undefined) {
      const timer = setTimeout(() => this.#wake?.(), waitMs)
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
      this.#wake = undefined
      clearTimeout(timer)
    }
    if (this.#waiting.length === 0 && this.#failure !== undefined) throw this.#failure
    const messages = this.#waiting
    this.#waiting = []
    this.#waitingBytes = 0
    clearTimeout(this.#pauseTimer)
    this.#pauseTimer = undefined
    this.#client.driver.connection.stream.resume()
    return messages
  }

  /**
   * Keeps the connection open until `work` ends, even if the queue is full for a long time. `work` must wait only for the
   * same server: a shutdown then ends its query, so this cannot block the shutdown.
   */
  async keepOpenDuring<T>(work: Promise<T>): Promise<T> {
    this.#isKeptOpen = true
    try {
      return await work
    } finally {
      this.#isKeptOpen = false
      // The reader gets the full time again to empty the queue.
      if (this.#pauseTimer !== undefined && this.#failure === undefined) this.#pause()
    }
  }

  /** Advances the slot, which lets the server discard the WAL of transactions that committed before `lsn`. */
  confirm(lsn: bigint): void {
    if (lsn <= this.#confirmedLsn) return
    this.#confirmedLsn = lsn
    this.#sendStatus(lsn, lsn, false)
  }

  close(): Promise<void> {
    this.#fail(new SqlError('the connection is closed', { kind: 'transient' }))
    return this.#client.close()
  }

  #sendStatus(receivedLsn: bigint, flushedLsn: bigint, wantsReply: boolean): void {
    if (this.#failure !== undefined) return
    const connection = this.#client.driver.connection as unknown as { sendCopyFromChunk(chunk: Buffer): void }
    connection.sendCopyFromChunk(encodeStatus(receivedLsn, flushedLsn, Date.now(), wantsReply))
  }

  #receive(chunk: Buffer): void {
    if (this.#failure !== undefined) return
    this.#silentMs = 0
    this.#isSilent = false
    try {
      // The driver reuses the chunk's memory, so the message is decoded at once.
      const message = decodeMessage(chunk)
      if (message === undefined) return
      // A server that shuts down asks for replies until its last position is confirmed. If a reply has no flushed
      // position, the server accepts the received position instead, and the slot stays where it is.
      if (message.kind === 'keepalive' && message.wantsReply) this.#sendStatus(message.lsn, 0n, false)
      this.#waiting.push(message)
      this.#waitingBytes += chunk.length
      if (this.#waitingBytes > WAITING_BYTES_MAX && this.#pauseTimer === undefined) this.#pause()
      this.#wake?.()
    } catch (error) {
      this.#fail(error)
    }
  }

  #pause(): void {
    this.#client.driver.connection.stream.pause()
    clearTimeout(this.#pauseTimer)
    this.#pauseTimer = setTimeout(() => {
      if (this.#isKeptOpen) return
      this.#fail(new StreamReleased())
      void this.#client.close()
    }, PAUSE_MS_MAX).unref()
  }

  /**
   * Sends a periodic status update and detects a silent server. Updates continue while the task is paused, or the
   * server would close the connection.
   */
  #tick(intervalMs: number): void {
    const isListening = this.#pauseTimer === undefined
    if (this.#silentMs > SILENCE_MS_MAX)
      this.#fail(new SqlError('PostgreSQL has stopped responding', { kind: 'transient' }))
    this.#isSilent = this.#silentMs >= OVERDUE_MS
    if (isListening) this.#silentMs += intervalMs
    this.#sendStatus(this.#confirmedLsn, this.#confirmedLsn, isListening)
  }

  #fail(error: unknown): void {
    this.#failure ??= error
    clearInterval(this.#timer)
    clearTimeout(this.#pauseTimer)
    this.#client.driver.connection.stream.pause()
    this.#wake?.()
  }
}
