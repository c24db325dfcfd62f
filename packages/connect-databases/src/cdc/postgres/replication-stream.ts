import { PostgresClient, postgresError } from '../../postgres/postgres-client.ts'
import type { ConnectionOptions } from '../../sql/database.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { doubleQuoted, singleQuoted } from '../../sql/standard-sql.ts'
import type { SafePosition } from '../events/safe-position.ts'
import type { CdcSettings } from './cdc-settings.ts'
import { decodeMessage, encodeStatus, formatLsn, type Message } from './pgoutput.ts'

/** The socket is paused while the queued messages exceed this size. */
const WAITING_BYTES_MAX = 4 * 2 ** 20
/**
 * The server replies to each status update, so after this long without a message the connection is considered broken.
 */
const SILENCE_MS_MAX = 180_000

/** A replication connection that receives the changes of a slot. */
export class ReplicationStream {
  readonly #client: PostgresClient
  readonly #safe: SafePosition
  readonly #timer: NodeJS.Timeout
  #waiting: Message[] = []
  #waitingBytes = 0
  #silentMs = 0
  #failure: unknown
  #wake: (() => void) | undefined

  /**
   * Starts replication at the first transaction that commits at or after `from.lsn`, but not before the slot's
   * position.
   */
  static async open(
    options: ConnectionOptions,
    settings: CdcSettings,
    from: { readonly lsn: bigint; readonly safe: SafePosition },
  ): Promise<ReplicationStream> {
    const publication = singleQuoted(doubleQuoted(settings['publication.name']))
    const slot = doubleQuoted(settings['slot.name'])
    const command = `START_REPLICATION SLOT ${slot} LOGICAL ${formatLsn(from.lsn)} (proto_version '1', publication_names ${publication})`
    const client = await PostgresClient.open(options, { isReplication: true })
    return new ReplicationStream(client, command, from.safe, settings['status.update.interval.ms'])
  }

  private constructor(client: PostgresClient, command: string, safe: SafePosition, statusIntervalMs: number) {
    const { driver } = client
    const ended = () => this.#fail(new SqlError('PostgreSQL has ended the replication', { kind: 'transient' }))
    this.#client = client
    this.#safe = safe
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
    driver.query(query)
  }

  /** Returns all queued messages. If there are none, waits up to `waitMs` for one. */
  async read(waitMs: number): Promise<Message[]> {
    if (this.#waiting.length === 0 && this.#failure === undefined) {
      const timer = setTimeout(() => this.#wake?.(), waitMs)
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
      clearTimeout(timer)
    }
    if (this.#waiting.length === 0 && this.#failure !== undefined) throw this.#failure
    const messages = this.#waiting
    this.#waiting = []
    this.#waitingBytes = 0
    this.#client.driver.connection.stream.resume()
    return messages
  }

  /** Sends a status update, which lets the server discard WAL whose changes have been written to Kafka. */
  sendStatus(wantsReply = false): void {
    if (this.#failure !== undefined) return
    const connection = this.#client.driver.connection as unknown as { sendCopyFromChunk(chunk: Buffer): void }
    connection.sendCopyFromChunk(encodeStatus(this.#safe.lsn, Date.now(), wantsReply))
  }

  close(): Promise<void> {
    this.sendStatus()
    this.#fail(new SqlError('the connection is closed', { kind: 'transient' }))
    return this.#client.close()
  }

  #receive(chunk: Buffer): void {
    if (this.#failure !== undefined) return
    this.#silentMs = 0
    try {
      // The driver reuses the chunk's memory, so the message is decoded at once.
      const message = decodeMessage(chunk)
      if (message === undefined) return
      if (message.kind === 'keepalive' && message.wantsReply) this.sendStatus()
      this.#waiting.push(message)
      this.#waitingBytes += chunk.length
      if (this.#waitingBytes > WAITING_BYTES_MAX) this.#client.driver.connection.stream.pause()
      this.#wake?.()
    } catch (error) {
      this.#fail(error)
    }
  }

  /**
   * Sends a periodic status update and detects a silent server. Updates continue while the task is paused, or the
   * server would close the connection.
   */
  #tick(intervalMs: number): void {
    const isListening = this.#waitingBytes <= WAITING_BYTES_MAX
    if (this.#silentMs > SILENCE_MS_MAX)
      this.#fail(new SqlError('PostgreSQL has stopped answering', { kind: 'transient' }))
    if (isListening) this.#silentMs += intervalMs
    this.sendStatus(isListening)
  }

  #fail(error: unknown): void {
    this.#failure ??= error
    clearInterval(this.#timer)
    this.#client.driver.connection.stream.pause()
    this.#wake?.()
  }
}
