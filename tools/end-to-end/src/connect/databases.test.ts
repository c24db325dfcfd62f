// @module-tag end-to-end
// @module-tag long
import { join } from 'node:path'
import {
  type DatabaseServer,
  findMariadb,
  findPostgres,
  startMariadb,
  startPostgres,
} from '@ottla/connect-databases/testing'
import { BrokerProcess, ConnectProcess, ottla, ottlaConnect, ottlaFile } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

const isMissing = findPostgres() === undefined || findMariadb() === undefined
if (isMissing)
  process.stderr.write('PostgreSQL or MariaDB is not installed: the test of a worker between them is skipped\n')

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const ROUNDS = 12

function jdbcSettings(server: DatabaseServer, database: string): Record<string, string> {
  return {
    'connection.url': server.url(database),
    'connection.user': server.user,
    'connection.password': server.password,
  }
}

/** Returns SQL that inserts, updates and deletes rows and changes primary keys. */
function changesOf(round: number): string {
  return `INSERT INTO orders (id, "Net Sum", placed) SELECT ${round} * 100 + n, n * 1.01, '2024-03-31 02:30:00.123456' FROM generate_series(0, 49) n;
    UPDATE orders SET "Net Sum" = "Net Sum" + 0.01 WHERE id % 7 = ${round % 7};
    DELETE FROM orders WHERE id % 50 = ${round};
    UPDATE orders SET id = id + 9007199254740992 WHERE id = ${round} * 100 + 33;`
}

test.skipIf(isMissing)(
  'a worker replicates a PostgreSQL table to MariaDB and SQLite, across a kill -9 and an added column',
  async () => {
    const postgres = await startPostgres()
    onTestFinished(postgres.stop)
    const mariadb = await startMariadb()
    onTestFinished(mariadb.stop)
    const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
    onTestFinished(() => broker.dispose())
    const settings = {
      'key.converter': JSON_CONVERTER,
      'value.converter': JSON_CONVERTER,
      'offset.flush.interval.ms': '500',
      // A killed worker stays in its groups for this long.
      'session.timeout.ms': '6000',
      'consumer.group.instance.id': 'only-worker',
    }
    const program = { ...ottlaConnect(), args: [ottlaFile(), 'connect', 'start'] }
    const worker = await ConnectProcess.prepare(program, {
      bootstrap: broker.bootstrap,
      folder: broker.folder,
      groupId: 'copies',
      settings,
    })
    onTestFinished(() => worker.end('SIGKILL'))

    await postgres.sql(
      'postgres',
      `CREATE TABLE orders (id bigint PRIMARY KEY, "Net Sum" numeric(12,2) NOT NULL, placed timestamp); ${changesOf(0)}`,
    )
    await mariadb.sql(
      'mysql',
      'CREATE DATABASE copy; CREATE TABLE copy.orders (id bigint PRIMARY KEY, `Net Sum` decimal(12,2), placed datetime(6))',
    )
    await worker.start()
    await worker.put('changes', {
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'database.hostname': '127.0.0.1',
      'database.port': String(postgres.port),
      'database.user': postgres.user,
      'database.password': postgres.password,
      'database.dbname': 'postgres',
      'plugin.name': 'pgoutput',
      'topic.prefix': 'shop',
      'table.include.list': 'public.orders',
    })
    const sink = {
      'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
      'topics.regex': 'shop\\.public\\..*',
      'consumer.override.metadata.max.age.ms': '500',
      transforms: 'unwrap',
      'transforms.unwrap.type': 'io.debezium.transforms.ExtractNewRecordState',
      'transforms.unwrap.drop.tombstones': 'false',
      'table.name.format': 'orders',
      'insert.mode': 'upsert',
      'pk.mode': 'record_key',
      'delete.enabled': 'true',
      'auto.create': 'true',
      'auto.evolve': 'true',
    }
    const sqlite = { 'connection.url': `jdbc:sqlite:${join(broker.folder, 'copy.db')}` }
    await worker.put('to-mariadb', { ...sink, ...jdbcSettings(mariadb, 'copy') })
    await worker.put('to-sqlite', { ...sink, ...sqlite })

    const untilSame = (columns: string) =>
      worker.until('equal tables', async () => {
        const select = `SELECT ${columns} FROM orders ORDER BY id`
        expect((await worker.tasks()).flatMap(({ trace }) => trace ?? [])).toEqual([])
        expect(await mariadb.sql('copy', select.replaceAll('"', '`'))).toEqual(await postgres.sql('postgres', select))
        return true
      })
    await untilSame('*')
    for (let round = 1; round <= ROUNDS; round += 1) {
      await postgres.sql('postgres', changesOf(round))
      if (round === ROUNDS / 2) await worker.end('SIGKILL')
    }
    await postgres.sql(
      'postgres',
      `ALTER TABLE orders ADD note text; UPDATE orders SET note = 'it''s late' WHERE id % 2 = 0`,
    )
    await worker.start()
    await untilSame('id, "Net Sum", placed, note')

    // The JDBC source reads SQLite's copy back, so that PostgreSQL can compare it with the original.
    await worker.put('from-sqlite', {
      ...sqlite,
      'connector.class': 'io.confluent.connect.jdbc.JdbcSourceConnector',
      mode: 'bulk',
      query:
        'SELECT count(*) AS n, sum(id) AS ids, sum(CAST(round("Net Sum" * 100) AS INTEGER)) AS cents, count(note) AS notes FROM orders',
      'query.retry.attempts': '1000',
      'poll.interval.ms': '500',
      'topic.prefix': 'totals',
    })
    await worker.put('totals', {
      ...jdbcSettings(postgres, 'postgres'),
      'connector.class': 'JdbcSink',
      topics: 'totals',
      'auto.create': 'true',
    })
    const matches =
      'SELECT count(*), sum(id), sum("Net Sum") * 100, count(note) FROM orders INTERSECT SELECT * FROM totals'
    await worker.until('equal totals', async () => (await postgres.sql('postgres', matches)).length === 1)
  },
)
