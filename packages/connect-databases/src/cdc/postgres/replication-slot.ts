import { ConfigError, ConnectError, type SourceContext } from '@ottla/connect'
import { PostgresClient } from '../../postgres/postgres-client.ts'
import type { ConnectionOptions } from '../../sql/database.ts'
import { pause } from '../../sql/pause.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { doubleQuoted } from '../../sql/standard-sql.ts'
import type { CdcSettings } from './cdc-settings.ts'
import { formatLsn, parseLsn } from './pgoutput.ts'

export const LOG_END = 'CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END'

const SLOT = `SELECT plugin, database, active_pid FROM pg_replication_slots WHERE slot_name = $1`
const LOOK_EVERY_MS = 100

/** The connector's replication slot, in which the server retains changes until the connector confirms them. */
export class ReplicationSlot {
  readonly #client: PostgresClient
  readonly #name: string
  readonly #settings: CdcSettings

  constructor(client: PostgresClient, settings: CdcSettings) {
    this.#client = client
    this.#name = settings['slot.name']
    this.#settings = settings
  }

  /**
   * Whether the slot exists. Waits first while another connection is using it, such as that of a task that has just
   * stopped.
   */
  async exists(context: SourceContext): Promise<boolean> {
    const patienceMs = this.#settings['slot.max.retries'] * this.#settings['slot.retry.delay.ms']
    for (let waitedMs = 0; ; waitedMs += LOOK_EVERY_MS) {
      const [row] = await this.#client.rows(SLOT, [this.#name])
      if (row === undefined) return false
      const [plugin, database, user] = row
      if (plugin !== 'pgoutput' || database !== this.#settings['database.dbname']) {
        throw new ConfigError(
          `the slot ${this.#name} belongs to the plug-in ${plugin} and the database ${database}; set another slot.name`,
        )
      }
      if (user === null) return true
      if (waitedMs >= patienceMs || context.signal.aborted) {
        throw new SqlError(
          `the slot ${this.#name} is in use by process ${user}; each connector needs its own slot.name`,
          { kind: 'transient' },
        )
      }
      await pause(context, LOOK_EVERY_MS)
    }
  }

  /**
   * Creates the slot. `use` receives the name of an exported snapshot that shows the tables exactly as they were before
   * the slot's first change.
   */
  async create(
    options: ConnectionOptions,
    signal: AbortSignal,
    use: (snapshot: string) => Promise<void>,
  ): Promise<void> {
    const replication = await PostgresClient.open(options, { isReplication: true })
    // Creating a slot waits for all open transactions, which can take a long time, so it must be abortable.
    const close = () => replication.close()
    signal.addEventListener('abort', close)
    try {
      const [row] = await replication.rows(
        `CREATE_REPLICATION_SLOT ${doubleQuoted(this.#name)} LOGICAL pgoutput EXPORT_SNAPSHOT`,
      )
      await use(row![2]!)
    } finally {
      signal.removeEventListener('abort', close)
      await close()
    }
  }

  async checkWalLevel(): Promise<void> {
    const level = (await this.#client.rows('SHOW wal_level'))[0]![0]
    if (level !== 'logical')
      throw new ConfigError(`the server has wal_level=${level}. Set wal_level=logical, and restart it`)
  }

  /**
   * Rejects an LSN beyond the end of the WAL. The server would accept it and skip all changes until its WAL reached
   * that position.
   */
  async checkNotAhead(lsn: bigint): Promise<void> {
    const end = parseLsn((await this.#client.rows(`SELECT ${LOG_END}`))[0]![0]!)
    if (lsn <= end) return
    throw new ConnectError(
      `the stored offset ${formatLsn(lsn)} is beyond the end of the log, ${formatLsn(end)}. If this is another or a restored server, reset the connector's offsets`,
    )
  }
}

/** Drops the slot, waiting until the server has noticed that the replication connection is closed. */
export async function dropSlot(options: ConnectionOptions, settings: CdcSettings): Promise<void> {
  const replication = await PostgresClient.open(options, { isReplication: true })
  await replication
    .query(`DROP_REPLICATION_SLOT ${doubleQuoted(settings['slot.name'])} WAIT`)
    .finally(() => replication.close())
}
