// @module-tag slow
import { JsonRecords } from '@ottla/serdes/schemas'
import { expect, test, vi } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'
import { CommandTopic } from './commands/command-topic.ts'

const SAFE = { defaults: 'safe-v1' }
const PLACEHOLDER = '__debezium_unavailable_value'

/** These queries read the column NOTE. */
const AFFECTED = {
  SUMMED: 'SELECT country, SUM(LEN(note)) n FROM orders GROUP BY country',
  GROUPED: 'SELECT note, COUNT(*) n FROM orders GROUP BY note',
  FILTERED: "SELECT id, country FROM orders WHERE note LIKE '%gift%'",
  JOINED: 'SELECT id, note FROM orders JOIN countries ON country = code',
}
const UNAFFECTED = {
  COUNTED: "SELECT country, COUNT(*) n FROM orders WHERE country <> 'FR' GROUP BY country",
  NAMED: 'SELECT id, name FROM orders JOIN countries ON country = code',
}

/** Writes a row with an Avro schema of just its fields. */
async function writeAvro(sql: SimulatedService, row: Record<string, string>): Promise<void> {
  const fields = Object.keys(row).map((name) => ({ name, type: 'string', default: '' }))
  const text = { schema: JSON.stringify({ type: 'record', name: 'Order', fields }), schemaType: 'AVRO' } as const
  const { id } = await sql.registry.register('s-value', text)
  const write = await new JsonRecords(sql.registry).writer({ id, ...text })
  await sql.client.produce('s', [{ key: 'o-1', value: write(JSON.stringify(row)) }])
}

async function createTables(sql: SimulatedService, queries: Record<string, string>): Promise<void> {
  await sql.execute(`CREATE TABLE orders (id STRING PRIMARY KEY) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='AVRO');
    CREATE TABLE countries (code STRING PRIMARY KEY, name STRING) WITH (KAFKA_TOPIC='c', VALUE_FORMAT='JSON', PARTITIONS=1);`)
  for (const [name, query] of Object.entries(queries)) await sql.execute(`CREATE TABLE ${name} AS ${query};`)
}

async function expectStopped(sql: SimulatedService, tables: string[], cause = /./): Promise<void> {
  await sql.world.sleep(10_000)
  const errors: Record<string, string> = {}
  for (const { sinks, queryErrors } of (await sql.execute('SHOW QUERIES EXTENDED;')).queryDescriptions)
    if (queryErrors.length > 0) errors[sinks[0]] = queryErrors[0].errorMessage
  expect(errors).toEqual(Object.fromEntries(tables.map((name) => [name, expect.stringMatching(cause)])))
}

test('the placeholder of a large value stops only the queries that read its column', () =>
  SimulatedService.run(async (sql) => {
    await writeAvro(sql, { country: 'DE', note: PLACEHOLDER })
    await createTables(sql, { ...AFFECTED, ...UNAFFECTED })
    await expectStopped(sql, Object.keys(AFFECTED), /LARGE_VALUE_LOST.*NOTE/)
  }, SAFE))

test('a query does not commit past a gap that could not be stored', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`CREATE TABLE orders (id STRING PRIMARY KEY, note STRING) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
      CREATE TABLE kept AS SELECT * FROM orders;`)
    const append = vi.spyOn(CommandTopic.prototype, 'append').mockRejectedValue(new Error('the disk is full'))
    await sql.write('s', [{ key: 'o-1', value: { note: PLACEHOLDER } }])
    await sql.world.sleep(5000)
    append.mockRestore()
    await sql.start('one')
    await sql.world.sleep(60_000)
    const gaps = await sql.service.listGaps(sql.service.ownCaller)
    expect(gaps.map(({ code }) => code)).toContain('LARGE_VALUE_LOST')
  }))

test('the placeholder stops a table of JSON, but not a stream, whose sink may know it', () =>
  SimulatedService.run(async (sql) => {
    const topic = "WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');"
    await sql.execute(`CREATE TABLE orders (id STRING PRIMARY KEY, note STRING) ${topic}
      CREATE STREAM changes (id STRING KEY, note STRING) ${topic}
      CREATE TABLE kept AS SELECT * FROM orders; CREATE STREAM passed AS SELECT * FROM changes;`)
    await sql.write('s', [{ key: 'o-1', value: { note: PLACEHOLDER } }])
    await expectStopped(sql, ['KEPT'], /LARGE_VALUE_LOST.*NOTE/)
  }, SAFE))

test('a removed field stops only the queries that name it, and a field that was added later stops none', () =>
  SimulatedService.run(async (sql) => {
    await writeAvro(sql, { country: 'DE' })
    await writeAvro(sql, { country: 'DE', note: 'a gift', status: 'paid' })
    await createTables(sql, { SUMMED: AFFECTED.SUMMED, COUNTED: UNAFFECTED.COUNTED, COPIED: 'SELECT * FROM orders' })
    await expectStopped(sql, [])
    await writeAvro(sql, { country: 'DE', status: 'sent' })
    await expectStopped(sql, ['SUMMED'], /VALUE_REPLACED.*NOTE.*removed/)

    await sql.execute('REBUILD TABLE summed AS SELECT country, SUM(LEN(status)) n FROM orders GROUP BY country;')
    await sql.world.sleep(60_000)
    expect((await sql.query("SELECT n FROM summed WHERE country = 'DE';"))[0]).toBe('4')
  }, SAFE))

const SUMMED = `CREATE TABLE prices (id STRING PRIMARY KEY, price DECIMAL(6, 2)) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
  CREATE TABLE summed AS SELECT 'all' k, SUM(CAST(price AS DOUBLE)) n FROM prices GROUP BY 'all';`

test('more decimal places in a table get the advice to declare them, which repairs the result', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(SUMMED)
    await sql.write('s', [{ key: 'a', value: { price: 1.125 } }])
    await expectStopped(sql, ['SUMMED'], /declare the table with the new type under another name.*out of date/)
    await sql.execute(`CREATE TABLE exact (id STRING PRIMARY KEY, price DECIMAL(8, 4)) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
      REBUILD TABLE summed AS SELECT 'all' k, SUM(CAST(price AS DOUBLE)) n FROM exact GROUP BY 'all';`)
    await sql.world.sleep(60_000)
    expect(await sql.query('SELECT n FROM summed;')).toEqual(['1.125'])
  }, SAFE))

test('a topic that was created again gets the advice of a rebuild that the server accepts', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(SUMMED)
    await sql.write('s', [{ key: 'a', value: { price: 1 } }])
    await sql.client.admin.topics.delete(['s'])
    await sql.client.admin.topics.create([{ name: 's', partitions: 1 }])
    await sql.write('s', [{ key: 'b', value: { price: 2 } }])
    await sql.world.sleep(60_000)
    const [advice] = /REBUILD [A-Z ]+;/.exec(JSON.stringify(await sql.describeLastQuery()))!
    await sql.execute(advice)
    await sql.world.sleep(60_000)
    expect(await sql.query('SELECT n FROM summed;')).toEqual(['2'])
  }, SAFE))
