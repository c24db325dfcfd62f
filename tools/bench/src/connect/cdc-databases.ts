import {
  BINLOG_FLAGS,
  type DatabaseServer,
  type MongodbServer,
  openMysqlSession,
  startMariadb,
  startMongodb,
  startMysql,
  startPostgres,
} from '@ottla/connect-databases/testing'

export const cdcParts = ['snapshot', 'streaming', 'transaction'] as const

export type Part = (typeof cdcParts)[number]

/** The parts of the benchmark of change data capture that depend on the database. */
export interface CapturedDatabase<Server = DatabaseServer> {
  /** The last part of the name of Debezium's Maven artifact. */
  readonly debeziumConnector: string
  /** The release whose records the connector writes. */
  readonly debeziumVersion: string
  /** The table's name in its topic's name. */
  readonly table: string
  start(): Promise<Server>
  /** Replaces the table's rows, so that each following run reads the same rows or the same log. */
  fill(server: Server, part: Part, rows: number): Promise<void>
  /** Prepares one run, and returns the connector's settings apart from its prefix. */
  prepareRun(server: Server, run: { part: Part; name: string; bootstrap: string }): Promise<Record<string, string>>
}

function loginOf({ port, user, password }: DatabaseServer): Record<string, string> {
  return {
    'database.hostname': '127.0.0.1',
    'database.port': String(port),
    'database.user': user,
    'database.password': password,
  }
}

const postgres: CapturedDatabase = {
  debeziumConnector: 'postgres',
  debeziumVersion: '2.7.4.Final',
  table: 'public.orders',
  async start() {
    const server = await startPostgres({ autovacuum: 'off', max_wal_size: '8GB' })
    await server.sql(
      'postgres',
      `CREATE TABLE orders (id bigserial PRIMARY KEY, customer text NOT NULL, status varchar(16) NOT NULL DEFAULT 'new',
         quantity int, total numeric(12,2), reference uuid, placed timestamptz NOT NULL DEFAULT now(), note text);
       CREATE PUBLICATION dbz_publication FOR TABLE orders`,
    )
    return server
  },
  async fill(server, part, rows) {
    const insert = (from: string, to: string) => `INSERT INTO orders (customer, quantity, total, reference, note)
      SELECT 'customer ' || n % 9973, n % 17, n / 8.0, md5(n::text)::uuid, CASE WHEN n % 3 = 0 THEN 'leave it at the door' END
      FROM generate_series(${from}, ${to}) n`
    const filling =
      part === 'streaming'
        ? `DO $$ BEGIN FOR head IN 1..${rows} BY 10 LOOP ${insert('head', `least(head + 9, ${rows})`)}; COMMIT; END LOOP; END $$`
        : insert('1', String(rows))
    // Each run reads a copy of the slot `start`.
    await server.sql(
      'postgres',
      `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active; TRUNCATE orders;
       SELECT pg_create_logical_replication_slot('start', 'pgoutput'); ${filling}; CHECKPOINT`,
    )
  },
  async prepareRun(server, { part, name }) {
    if (part !== 'snapshot') await server.sql('postgres', `SELECT pg_copy_logical_replication_slot('start', '${name}')`)
    return {
      ...loginOf(server),
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'plugin.name': 'pgoutput',
      'database.dbname': 'postgres',
      'slot.name': name,
      'snapshot.mode': part === 'snapshot' ? 'initial_only' : 'no_data',
    }
  },
}

const binlog: Omit<CapturedDatabase, 'start'> = {
  debeziumConnector: 'mysql',
  debeziumVersion: '2.7.4.Final',
  table: 'shop.orders',
  async fill(server, part, rows) {
    const session = await openMysqlSession(server, 'mysql')
    using _session = { [Symbol.dispose]: session.close }
    const [version = ''] = await session.sql('SELECT @@version')
    const reset = /MariaDB|^8\.0\./.test(version) ? 'RESET MASTER' : 'RESET BINARY LOGS AND GTIDS'
    const stepRows = part === 'streaming' ? 10 : 1000
    const steps = Array.from({ length: stepRows }, (_, index) => `(${index + 1})`)
    // Each run reads the whole binlog, which starts with the table's definition.
    await session.sql(`DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop;
      CREATE TABLE steps (step int PRIMARY KEY); INSERT INTO steps VALUES ${steps};
      CREATE PROCEDURE fill() BEGIN
        DECLARE head int DEFAULT 0;
        WHILE head < ${rows} DO
          INSERT INTO orders (id, customer, quantity, total, reference, note)
            SELECT n, CONCAT('customer ', n % 9973), n % 17, n / 8.0, UUID(), IF(n % 3 = 0, 'leave it at the door', NULL)
            FROM (SELECT head + step AS n FROM steps) numbers WHERE n <= ${rows};
          SET head = head + ${stepRows};
        END WHILE;
      END;
      ${reset};
      CREATE TABLE orders (id bigint PRIMARY KEY, customer varchar(64) NOT NULL, status varchar(16) NOT NULL DEFAULT 'new',
        quantity int, total decimal(12,2), reference char(36), placed timestamp(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6), note text);
      ${part === 'streaming' ? 'CALL fill()' : 'BEGIN; CALL fill(); COMMIT'}`)
  },
  prepareRun: async (server, { part, name, bootstrap }) => ({
    ...loginOf(server),
    'connector.class': 'io.debezium.connector.mysql.MySqlConnector',
    'database.server.id': '7001',
    'database.include.list': 'shop',
    'table.include.list': 'shop.orders',
    'include.schema.changes': 'false',
    'schema.history.internal.kafka.topic': `${name}-history`,
    'schema.history.internal.kafka.bootstrap.servers': bootstrap,
    'snapshot.mode': part === 'snapshot' ? 'initial_only' : 'never',
  }),
}

const mongodb: CapturedDatabase<MongodbServer & { startTime?: string }> = {
  debeziumConnector: 'mongodb',
  debeziumVersion: '3.6.1.Final',
  table: 'shop.orders',
  start: () => startMongodb({ oplogMb: 8000 }),
  async fill(server, part, rows) {
    const { client, driver } = server
    const shop = client.db('shop')
    await client.db('admin').command({ setParameter: 1, transactionLifetimeLimitSeconds: 3600 })
    await shop.dropDatabase()
    const { operationTime } = await shop.command({ create: 'orders' })
    server.startTime = operationTime.toString()
    const createOrder = (n: number) => ({
      customer: `customer ${n % 9973}`,
      status: 'new',
      quantity: n % 17,
      total: new driver.Decimal128((n / 8).toFixed(2)),
      reference: new driver.UUID(),
      placed: new Date(),
      note: n % 3 === 0 ? 'leave it at the door' : null,
    })
    const stepRows = part === 'streaming' ? 10 : 1000
    await client.withSession(async (session) => {
      for (let head = 0; head < rows; head += stepRows) {
        if (!session.inTransaction()) session.startTransaction({ writeConcern: { w: 1 } })
        const orders = Array.from({ length: Math.min(stepRows, rows - head) }, (_, index) => createOrder(head + index))
        await shop.collection('orders').insertMany(orders, { session })
        if (part !== 'transaction' || head + stepRows >= rows) await session.commitTransaction()
      }
    })
  },
  prepareRun: async ({ url, startTime }, { part }) => ({
    'connector.class': 'io.debezium.connector.mongodb.MongoDbConnector',
    'mongodb.connection.string': url,
    'collection.include.list': 'shop.orders',
    'snapshot.mode': part === 'snapshot' ? 'initial_only' : 'no_data',
    ...(part !== 'snapshot' && { 'capture.start.op.time': startTime! }),
  }),
}

const FLAGS = [...BINLOG_FLAGS, '--innodb-buffer-pool-size=1G']

export const cdcDatabases = {
  postgres,
  mysql: { ...binlog, start: () => startMysql([...FLAGS, '--gtid-mode=ON', '--enforce-gtid-consistency']) },
  mariadb: { ...binlog, start: () => startMariadb([...FLAGS, '--innodb-log-file-size=512M']) },
  mongodb,
} satisfies Record<string, CapturedDatabase<unknown>>
