import {
  BINLOG_FLAGS,
  type DatabaseServer,
  findMysql,
  openMysqlSession,
  startMariadb,
  startMysql,
} from '@ottla/connect-databases/testing'
import type { ReplayedDatabase, ScenarioDatabase } from './database.ts'
import { corrections } from './mysql-corrections.ts'
import { MARKER_TABLE, type Scenario } from './records.ts'

const shared = {
  debeziumConnector: 'mysql',
  // A server has one binlog, and a connector writes transaction records for every database in it.
  parallelCount: 1,
  corrections,
  open,
  mask: (json: string) =>
    json
      .replace(/"(pos|thread)":\d+/g, '"$1":<varies>')
      .replace(/"file":"[^"]+"/g, '"file":<varies>')
      .replace(/"(gtid|id)":"([\da-f-]{36}:|\d+-\d+-)\d+"/g, '"$1":<varies>'),
}

export const mariadb: ReplayedDatabase = { ...shared, name: 'mariadb', start: () => startMariadb(BINLOG_FLAGS) }

export const mysql: ReplayedDatabase = {
  ...shared,
  name: 'mysql',
  skipReason: findMysql() === undefined ? 'OTTLA_MYSQLD is not the path of a MySQL server' : undefined,
  start: () => startMysql([...BINLOG_FLAGS, '--gtid-mode=ON', '--enforce-gtid-consistency']),
}

async function open(
  { name, config, setup }: Scenario,
  server: DatabaseServer,
  bootstrap: string,
): Promise<ScenarioDatabase> {
  const session = await openMysqlSession(server, 'mysql')
  const run = async (statements: readonly string[]) => {
    for (const statement of statements) await session.sql(statement)
  }
  // The marker table's first row is part of the snapshot, unless the snapshot would leave it out.
  const skipsRows = /no_data|schema_only/.test(config['snapshot.mode'] ?? '')
  const markerCount = skipsRows || config['snapshot.include.collection.list']?.includes(MARKER_TABLE) === false ? 0 : 1
  const marker = [`CREATE TABLE ${MARKER_TABLE} (id int PRIMARY KEY)`, `INSERT INTO ${MARKER_TABLE} VALUES (0)`]
  await run([`CREATE DATABASE d_${name}`, `USE d_${name}`, ...setup, ...marker.slice(0, 1 + markerCount)])
  const findReaders = () =>
    session.sql("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'")
  // The server notices only at its next event that the connector of an earlier scenario has gone.
  const earlier = new Set(await findReaders())
  return {
    settings: {
      'database.server.id': '7001',
      'schema.history.internal.kafka.topic': `history-${name}`,
      'schema.history.internal.kafka.bootstrap.servers': bootstrap,
    },
    markerCount,
    run,
    isCapturing: async () => (await findReaders()).some((id) => !earlier.has(id)),
    isReleased: async () => {
      session.close()
      return true
    },
  }
}
