import type { Socket } from 'node:net'
import { classifyFailure } from '@ottla/platform'
import { mysqlTransport } from '../../../mysql/mysql-tls.ts'
import { messageOf, SqlError } from '../../../sql/sql-error.ts'
import type { TlsMode } from '../../../sql/tls-options.ts'
import { ByteCursor } from './byte-cursor.ts'
import { PacketReader } from './packet-reader.ts'

export interface ServerOptions {
  readonly host: string
  readonly port: number
  readonly user: string
  readonly password: string
  readonly tlsMode: TlsMode
  /** The trusted certificates and the client's identity, in PEM. */
  readonly certificates: { readonly ca?: string; readonly cert?: string; readonly key?: string }
  readonly allowsPublicKeyRetrieval: boolean
  readonly connectTimeoutMs: number
  /** How long the server may be silent during a query, or 0 for no limit. */
  readonly queryTimeoutMs: number
  /** Closes the connection. */
  readonly signal: AbortSignal
}

export type TextRow = (string | null)[]

const COM_QUERY = 0x03
const OK = 0x00
const EOF = 0xfe
const ERROR = 0xff
/** The first byte of a cell that is NULL. */
export const NULL_CELL = 0xfb
/** A table was altered during the snapshot, so a new attempt can succeed. */
const TABLE_DEFINITION_CHANGED = 1412

/**
 * A connection to MySQL or MariaDB. The `mysql2` driver logs in and sets up TLS. This class then reads the socket itself,
 * because the driver cannot pause a binlog stream and creates several objects for each cell of a result.
 */
export class ServerConnection {
  readonly #socket: Socket
  readonly #packets: PacketReader
  readonly #queryTimeoutMs: number

  static async open(options: ServerOptions): Promise<ServerConnection> {
    try {
      return new ServerConnection(await logIn(options), options)
    } catch (cause) {
      const { code, sqlState } = cause as { code?: string; sqlState?: string }
      if (options.tlsMode === 'prefer' && code === 'HANDSHAKE_NO_SSL_SUPPORT')
        return ServerConnection.open({ ...options, tlsMode: 'disable' })
      const failureClass = sqlState ? classifyFailure(cause) : 'outage'
      const kind = failureClass === 'outage' ? 'transient' : 'other'
      throw new SqlError(`cannot connect to ${options.host}:${options.port}: ${messageOf(cause)}`, {
        kind,
        failureClass,
        code,
      })
    }
  }

  private constructor(socket: Socket, { queryTimeoutMs }: ServerOptions) {
    this.#socket = socket
    this.#packets = new PacketReader(socket.removeAllListeners('data'))
    this.#queryTimeoutMs = queryTimeoutMs
  }

  /** Runs one statement and returns all its rows. The `code` of an SqlError is the server's error number. */
  async query(sql: string): Promise<TextRow[]> {
    const columnCount = (await this.start(sql)).length
    const rows: TextRow[] = []
    while (columnCount > 0) {
      const packet = await this.#read()
      if (packet === null) break
      const cursor = new ByteCursor(packet)
      const isNull = () => packet[cursor.position] === NULL_CELL && cursor.byte() === NULL_CELL
      rows.push(Array.from({ length: columnCount }, () => (isNull() ? null : cursor.string(cursor.packed()))))
    }
    return rows
  }

  /** Sends a statement and returns the names of its columns. If it has any, the caller must read all rows. */
  async start(sql: string): Promise<string[]> {
    this.send(Buffer.concat([Buffer.of(COM_QUERY), Buffer.from(sql)]))
    if ((await this.#read())?.[0] === OK) return []
    const names: string[] = []
    for (let packet = await this.#read(); packet !== null; packet = await this.#read()) {
      // The catalog, the database and two names of the table precede the column's name.
      const cursor = new ByteCursor(packet)
      for (let field = 0; field < 4; field += 1) cursor.skip(cursor.packed())
      names.push(cursor.string(cursor.packed()))
    }
    return names
  }

  /** Sends a command of less than 16 MiB. */
  send(command: Buffer): void {
    const header = Buffer.alloc(4)
    header.writeUIntLE(command.length, 0, 3)
    this.#socket.write(Buffer.concat([header, command]))
  }

  /**
   * Returns the next row or binlog event, null after the last one, or undefined if the caller must wait for it. If
   * `isReadInParts` accepts the first 16 MiB of a larger one, only those are returned, and `nextPart` returns the rest.
   */
  nextRow(isReadInParts?: (firstPart: Buffer) => boolean): Buffer | null | undefined {
    const packet = this.#packets.next(isReadInParts)
    if (packet?.[0] === ERROR) throw errorOf(packet)
    return packet?.[0] === EOF && packet.length < 9 ? null : packet
  }

  /** Returns the next part of the current event, null after the last one, or undefined if the caller must wait for it. */
  nextPart(): Buffer | null | undefined {
    return this.#packets.hasMoreParts ? this.#packets.next() : null
  }

  /** Waits for more bytes. Returns false if none arrive in time. */
  wait(timeoutMs: number): Promise<boolean> {
    return this.#packets.wait(timeoutMs)
  }

  /** Waits for more of a query's result. Throws if the query timeout passes first. */
  async waitForResult(): Promise<void> {
    if (await this.wait(this.#queryTimeoutMs)) return
    this.close()
    throw new SqlError(`the database did not respond within database.query.timeout.ms`, { kind: 'transient' })
  }

  close(): void {
    this.#socket.destroy()
  }

  async #read(): Promise<Buffer | null> {
    for (;;) {
      const packet = this.nextRow()
      if (packet !== undefined) return packet
      await this.waitForResult()
    }
  }
}

async function logIn(options: ServerOptions): Promise<Socket> {
  const { host, port, user, password, tlsMode, certificates, connectTimeoutMs, signal } = options
  const { default: mysql } = await import('mysql2')
  signal.throwIfAborted()
  const transport = mysqlTransport({ host, port, parameters: new Map() }, tlsMode)
  const driver = mysql.createConnection({
    ...transport,
    ...(typeof transport.ssl === 'object' && { ssl: { ...transport.ssl, ...certificates } }),
    user,
    password,
    allowPublicKeyRetrieval: options.allowsPublicKeyRetrieval,
    charset: 'UTF8MB4_GENERAL_CI',
    connectTimeout: connectTimeoutMs,
    flags: ['-LOCAL_FILES', '-CLIENT_QUERY_ATTRIBUTES', '-MULTI_RESULTS', '-IGNORE_SPACE'],
  })
  // The driver replaces its socket when it starts TLS.
  const socket = () => (driver as unknown as { stream: Socket }).stream
  const close = () => void socket().destroy()
  signal.addEventListener('abort', close)
  socket().once('close', () => signal.removeEventListener('abort', close))
  try {
    // The error listener stays, because the driver also reports the later end of the socket, which PacketReader handles.
    await new Promise((resolve, reject) => driver.on('error', reject).once('connect', resolve))
    return socket()
  } catch (error) {
    close()
    throw error
  }
}

function errorOf(packet: Buffer): SqlError {
  const number = packet.readUInt16LE(1)
  const hasState = packet.toString('latin1', 3, 4) === '#'
  const sqlState = hasState ? packet.toString('latin1', 4, 9) : ''
  const isTransient = number === TABLE_DEFINITION_CHANGED || classifyFailure({ errno: number, sqlState }) === 'outage'
  const kind = isTransient ? 'transient' : 'other'
  return new SqlError(packet.toString('utf8', hasState ? 9 : 3), { kind, code: String(number) })
}
