import { startPostgres } from '@ottla/connect-databases/testing'
import type { ReplayedDatabase } from './database.ts'
import { postgresCorrections, withoutAdditionsOfDebezium3 } from './postgres-corrections.ts'
import { MARKER_TABLE } from './records.ts'

export const postgres: ReplayedDatabase = {
  name: 'postgres',
  debeziumConnector: 'postgres',
  parallelCount: 4,
  corrections: postgresCorrections,
  normalize: withoutAdditionsOfDebezium3,
  start: () => startPostgres({ timezone: 'UTC', max_replication_slots: '200', max_wal_senders: '30' }),
  async open({ config, setup }, server) {
    const database = config['database.dbname']!
    const run = (statements: readonly string[]) => server.sql(database, statements.map((text) => `${text};`).join('\n'))
    await server.sql('postgres', `CREATE DATABASE ${database}`)
    await run([...setup, `CREATE TABLE ${MARKER_TABLE} (id int PRIMARY KEY)`])
    const isActive = async () =>
      (
        await run([
          `SELECT 1 FROM pg_replication_slots WHERE slot_name = '${database}' AND active AND confirmed_flush_lsn IS NOT NULL`,
        ])
      ).length > 0
    const isStreaming = async () =>
      (await run([`SELECT 1 FROM pg_stat_activity WHERE datname = '${database}' AND query LIKE 'START_REPLICATION%'`]))
        .length > 0
    return {
      settings: { 'slot.name': database },
      markerCount: 0,
      run,
      isCapturing: isStreaming,
      isReleased: async () => !(await isActive()),
    }
  },
}
