import type { BinlogCapture, EventPlace } from './binlog-capture.ts'
import { Catalog } from './schema/catalog.ts'
import type { SchemaHistory } from './schema/schema-history.ts'
import { ServerConnection, type ServerOptions } from './server/server-connection.ts'
import { readServerOptions } from './server/server-options.ts'
import { type LogPosition, readServerState, type ServerState } from './server/server-state.ts'
import { loadCharacterSets } from './values/character-sets.ts'

/** A batch ends after this many bytes from the server, so that large rows do not fill the memory. */
export const BATCH_BYTES_MAX = 4 * 2 ** 20
/** Some SQL modes make SHOW CREATE TABLE leave out the character set. */
export const PLAIN_DEFINITIONS = "SET SESSION sql_mode = '', sql_quote_show_create = 1"
/** The largest timeout that the server accepts: one year. */
const FOREVER_SECONDS = 31_536_000

/** A task's connections, and the table definitions at its position. They are all replaced when one connection fails. */
export class BinlogSession {
  readonly capture: BinlogCapture
  readonly history: SchemaHistory
  /** The connection for short queries and for the snapshot's lock. */
  readonly control: ServerConnection
  readonly server: ServerState
  readonly catalog: Catalog
  /** The position in the binlog that the task has reached. */
  position: Omit<LogPosition, 'gtids'> = { file: '', position: 0 }
  /** The last change of the signal table. The rows of an incremental snapshot take their `source` from it. */
  lastSignal: EventPlace | undefined
  /** The end of the last event that was read. Unlike the offset, it also passes the events at the start of a file. */
  readonly streamed = { file: '', position: 0 }
  readonly #options: ServerOptions

  /** Opens a session. Its connections close when `signal` is aborted. */
  static async open(capture: BinlogCapture, history: SchemaHistory, signal: AbortSignal): Promise<BinlogSession> {
    await loadCharacterSets()
    const options = await readServerOptions(capture.settings, signal)
    const control = await connect(capture, options)
    await control.query(PLAIN_DEFINITIONS)
    return new BinlogSession(capture, history, { options, control, server: await readServerState(control) })
  }

  private constructor(
    capture: BinlogCapture,
    history: SchemaHistory,
    { options, control, server }: { options: ServerOptions; control: ServerConnection; server: ServerState },
  ) {
    this.capture = capture
    this.history = history
    this.control = control
    this.server = server
    this.#options = options
    this.catalog = this.createCatalog()
  }

  /** Creates a catalog without tables. */
  createCatalog(): Catalog {
    const { variables } = this.server
    return new Catalog(variables.get('character_set_server')!, Number(variables.get('lower_case_table_names')))
  }

  /**
   * Whether offsets include GTIDs. Debezium's MySQL connector cannot read MariaDB's GTIDs, so that combination omits
   * them.
   */
  get tracksGtids(): boolean {
    const { isMariadb, variables } = this.server
    return isMariadb ? this.capture.connector === 'mariadb' : variables.get('gtid_mode') === 'ON'
  }

  /** Opens a connection for reading tables. It returns TIMESTAMP values in UTC, and waits while the task is paused. */
  async connectForRows(): Promise<ServerConnection> {
    const connection = await connect(this.capture, this.#options)
    await connection.query(`SET SESSION time_zone = '+00:00', net_write_timeout = ${FOREVER_SECONDS},
      ${this.server.isMariadb ? 'max_statement_time' : 'max_execution_time'} = 0,
      sql_mode = TRIM(BOTH ',' FROM REPLACE(@@sql_mode, 'PAD_CHAR_TO_FULL_LENGTH', ''))`)
    return connection
  }

  connectForBinlog(): Promise<ServerConnection> {
    return ServerConnection.open(this.#options)
  }
}

async function connect({ settings }: BinlogCapture, options: ServerOptions): Promise<ServerConnection> {
  const connection = await ServerConnection.open(options)
  await connection.query(`SET NAMES utf8mb4, autocommit = 1, wait_timeout = ${FOREVER_SECONDS}`)
  for (const statement of settings['database.initial.statements'].match(/(?:[^;]|;;)+/g) ?? []) {
    if (statement.trim() !== '') await connection.query(statement.replaceAll(';;', ';'))
  }
  return connection
}
