// @module-tag slow
import { JsonRecords } from '@ottla/serdes/schemas'
import { expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

const SAFE = { defaults: 'safe-v1' }
const rows = (...values: (number | string | null)[]) => values.map((n) => ({ key: 'a', value: { n } }))
const read = async (sql: SimulatedService, select: string) => (await sql.query(select)).slice(0, -1)

test('a query counts each record once through kills, from the first record', () =>
  SimulatedService.run(async (sql) => {
    await sql.write('s', rows(1, 1))
    await sql.execute(`SET 'commit.interval.ms'='5000'; SET 'statestore.cache.max.bytes'='0';
      CREATE TABLE t AS SELECT k, COUNT(*) c FROM s GROUP BY k;`)
    for (let kill = 0; kill < 4; kill++) {
      await sql.write('s', rows(1, 1))
      // The query keeps its defaults on a server without the setting.
      await sql.start('one')
      await sql.world.sleep(41_000)
    }
    expect((await sql.query("SELECT c FROM t WHERE k = 'a';"))[0]).toBe('10')
  }, SAFE))

test("a server's defaults change no query that runs, even if it is replaced", () =>
  SimulatedService.run(async (sql) => {
    await sql.execute('CREATE STREAM r AS SELECT * FROM s;')
    await sql.start('one', SAFE)
    const { commandStatus } = await sql.execute('CREATE OR REPLACE STREAM r AS SELECT * FROM s WHERE n > 0;')
    expect(commandStatus.message).toContain('keeps the defaults that it was created with')
    await sql.world.sleep(30_000)
    await sql.write('s', rows(1, 'many', 3))
    expect(await read(sql, 'SELECT n FROM r;')).toEqual(['1', '3'])
  }))

test('a query stops at an unreadable record, and its advice sets that record aside', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute('CREATE STREAM r AS SELECT * FROM s;')
    await sql.write('s', rows(1, 'many', 3))
    const { state, queryErrors } = await sql.describeLastQuery()
    expect(state).toBe('ERROR')
    await sql.client.admin.createTopic({ name: 'TOPIC', partitions: 1 })
    await sql.execute(/ALTER QUERY .*;/.exec(queryErrors[0].errorMessage)![0])
    await sql.world.sleep(30_000)
    expect(await read(sql, 'SELECT n FROM r;')).toEqual(['1', '3'])
    await sql.execute("CREATE STREAM dead (n STRING) WITH (KAFKA_TOPIC='TOPIC', VALUE_FORMAT='JSON');")
    expect(await read(sql, 'SELECT n FROM dead;')).toEqual(['many'])
    expect((await sql.describeLastQuery()).executionPlan).not.toContain('weakens')
  }, SAFE))

test.each([
  ['STREAM r AS SELECT k, ABS(6 / n) q FROM s', rows(0), /Division by zero/],
  ['STREAM r AS SELECT * FROM s WHERE 6 / n > 1', rows(0), /Division by zero/],
  ['TABLE r AS SELECT n, COUNT(*) c FROM s GROUP BY n', rows(null), /GROUP BY expression 1 is null/],
  ['TABLE r AS SELECT k, COUNT(*) c FROM s GROUP BY k', [{ key: null, value: { n: 1 } }], /null|without a key/],
  ["STREAM r WITH (TIMESTAMP='t') AS SELECT k, CAST(n AS BIGINT) t FROM s", rows(-5), /time/],
])('CREATE %s stops at a row that it would lose, until the user accepts that', (statement, records, cause) =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`CREATE ${statement};`)
    await sql.write('s', records)
    const { state, queryErrors } = await sql.describeLastQuery()
    expect([state, queryErrors[0]?.errorMessage]).toEqual(['ERROR', expect.stringMatching(cause)])
    await sql.execute(/ALTER QUERY .*;/.exec(queryErrors[0].errorMessage)![0])
    await sql.world.sleep(30_000)
    expect(await sql.describeLastQuery()).toMatchObject({
      state: 'RUNNING',
      executionPlan: expect.stringContaining('Warning: ksql.fail.on.processing.error=false weakens safe-v1'),
    })
  }, SAFE),
)

test.each([
  "STREAM r AS SELECT k, n + 1 a, -n b, ABS(n) c, CAST(n AS STRING) + 'x' d, CASE WHEN n > 1 THEN 1 END e FROM s",
  'STREAM r AS SELECT * FROM s WHERE n * 2 > 1 OR NOT (n BETWEEN 1 AND 2)',
  'STREAM r AS SELECT * FROM s JOIN u ON s.n = u.id',
  'STREAM r AS SELECT * FROM s LEFT JOIN u ON s.n = u.id',
  'TABLE r AS SELECT k, SUM(n * 2) total FROM s GROUP BY k',
])('a null is no failure in CREATE %s', (statement) =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`CREATE TABLE u (id INT PRIMARY KEY, v INT) WITH (KAFKA_TOPIC='u', VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE ${statement};`)
    await sql.write('s', rows(null, 1))
    expect((await sql.describeLastQuery()).queryErrors).toEqual([])
  }, SAFE),
)

test('a table that has stopped at a null group gets that group by the advised statement', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute('CREATE TABLE r AS SELECT n, COUNT(*) c FROM s GROUP BY n;')
    await sql.write('s', rows(null, null))
    expect((await sql.describeLastQuery()).queryErrors[0].errorMessage).toContain('with REBUILD TABLE ... AS SELECT')
    await sql.execute('REBUILD TABLE r AS SELECT COALESCE(n, 0) n, COUNT(*) c FROM s GROUP BY COALESCE(n, 0);')
    await sql.world.sleep(60_000)
    expect((await sql.query('SELECT c FROM r WHERE n = 0;'))[0]).toBe('2')
  }, SAFE))

test('a headless server takes the defaults only from its file', () =>
  SimulatedService.run(async (sql) => {
    const statements = `SET 'defaults'='safe-v1';
      CREATE STREAM s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
      CREATE STREAM r AS SELECT * FROM s;`
    const start = (settings: object) =>
      sql.start('two', { 'ksql.service.id': 'file_', ...settings }, {}, { statements })
    await expect(start(SAFE)).rejects.toThrow("Put SET 'defaults'='safe-v1'; into the file")
    await sql.write('s', rows(7))
    await start({})
    await sql.world.sleep(10_000)
    await sql.execute("CREATE STREAM r (n INT) WITH (KAFKA_TOPIC='R', VALUE_FORMAT='JSON');")
    expect(await read(sql, 'SELECT n FROM r;')).toEqual(['7'])
  }))

const record = (name: string, fields: object[]) => ({ type: 'record', name, fields })
const avroOf = (names: string[]) =>
  record(
    'Order',
    names.map((name) => ({ name, type: 'int', default: 0 })),
  )
const SCHEMAS = {
  AVRO: (names: string[]) => JSON.stringify(avroOf(names)),
  PROTOBUF: (names: string[]) =>
    `syntax = "proto3"; message Order { ${names.map((name, index) => `int32 ${name} = ${index + 1};`).join(' ')} }`,
  JSON: (names: string[]) => {
    const properties = Object.fromEntries(names.map((name) => [name, { type: 'integer' }]))
    return JSON.stringify({ type: 'object', additionalProperties: false, properties })
  },
}

async function send(sql: SimulatedService, schemaType: keyof typeof SCHEMAS, schema: string, value: object) {
  const { id } = await sql.registry.register('s-value', { schema, schemaType })
  const write = await new JsonRecords(sql.registry).writer({ id, schema, schemaType })
  await sql.client.produce('s', [{ value: write(JSON.stringify(value)) }])
  await sql.world.sleep(10_000)
}

test.each(['AVRO', 'PROTOBUF', 'JSON'] as const)('SELECT * waits at a new %s field until it has the column', (type) =>
  SimulatedService.run(async (sql) => {
    const source = `WITH (KAFKA_TOPIC='s', VALUE_FORMAT='${type === 'JSON' ? 'JSON_SR' : type}');`
    const chain = [`o ${source}`, 'r AS SELECT * FROM o;', 'r2 AS SELECT * FROM r;']
    await send(sql, type, SCHEMAS[type](['id']), { id: 1 })
    await sql.execute(`${chain.map((one) => `CREATE STREAM ${one}`).join('')}
      CREATE STREAM named AS SELECT id FROM o;
      CREATE STREAM listed (id BIGINT) ${source} CREATE STREAM part AS SELECT * FROM listed;`)
    await sql.world.sleep(10_000)
    await send(sql, type, SCHEMAS[type](['id', 'tip']), { id: 2, tip: 5 })
    expect(await read(sql, 'SELECT id FROM r;')).toEqual(['1'])
    for (const name of ['named', 'part']) expect(await read(sql, `SELECT id FROM ${name};`)).toEqual(['1', '2'])
    // A generated JSON Schema is open, so the strict policy allows it no new property.
    const headers = { 'content-type': 'application/json' }
    if (type === 'JSON') await sql.registry.sendRaw('PUT', '/config', '{"compatibilityPolicy":"LENIENT"}', headers)
    for (const one of chain) {
      await sql.execute(`CREATE OR REPLACE STREAM ${one}`)
      await sql.world.sleep(30_000)
    }
    expect(await read(sql, 'SELECT tip FROM r2 WHERE id = 2;')).toEqual(['5'])
  }, SAFE),
)

test('SELECT * waits at a new field inside a struct until it is replaced, even with a topic for dead letters', () =>
  SimulatedService.run(async (sql) => {
    const schemaOf = (...names: string[]) => JSON.stringify(record('Event', [{ name: 'body', type: avroOf(names) }]))
    await send(sql, 'AVRO', schemaOf('id'), { body: { id: 1 } })
    await sql.client.admin.createTopic({ name: 'dead', partitions: 1 })
    await sql.execute(
      `SET 'errors.dead.letter.queue.topic.name'='dead';
      CREATE STREAM o WITH (KAFKA_TOPIC='s', VALUE_FORMAT='AVRO'); CREATE STREAM r AS SELECT * FROM o;`,
    )
    await send(sql, 'AVRO', schemaOf('id', 'tip'), { body: { id: 2, tip: 5 } })
    expect((await sql.describeLastQuery()).queryErrors[0]?.errorMessage).toMatch(/FIELD_DROPPED.*BODY\.tip/)
    await sql.execute("CREATE STREAM dead (v BYTES) WITH (KAFKA_TOPIC='dead', VALUE_FORMAT='KAFKA');")
    expect(await read(sql, 'SELECT v FROM dead;')).toEqual([])
    await sql.execute(`CREATE OR REPLACE STREAM o WITH (KAFKA_TOPIC='s', VALUE_FORMAT='AVRO');
      CREATE OR REPLACE STREAM r AS SELECT * FROM o;`)
    await sql.world.sleep(30_000)
    expect(await read(sql, 'SELECT body->id FROM r;')).toEqual(['1', '2'])
    expect(await read(sql, 'SELECT body->tip FROM r WHERE body->id = 2;')).toEqual(['5'])
  }, SAFE))
