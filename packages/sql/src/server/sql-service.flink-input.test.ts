// @module-tag slow
import { expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

const FLINK = "SET 'ksql.dialect'='flink';"
const INDIA = `${FLINK} SET 'table.local-time-zone'='Asia/Kolkata';`
const run = (body: (sql: SimulatedService) => Promise<void>) =>
  SimulatedService.run(body, { 'auto.offset.reset': 'earliest' })
const firstRow = async (sql: SimulatedService, text: string) => (await sql.query(`${text} LIMIT 1;`))[0]

test("computed columns, the clock and its windows have the query's time zone", () =>
  run(async (sql) => {
    await sql.execute(
      `${FLINK} CREATE TABLE o (n BIGINT, t AS FROM_UNIXTIME(n), p AS PROCTIME()) WITH ('format'='json'); INSERT INTO o VALUES (0);`,
    )
    expect(await firstRow(sql, `${INDIA} SELECT t, HOUR(p), HOUR(NOW()), HOUR(LOCALTIMESTAMP) FROM o`)).toBe(
      '1970-01-01 05:30:00,5,5,5',
    )
    const window = "(p, INTERVAL '20' SECOND)"
    expect(
      await firstRow(
        sql,
        `${INDIA} SELECT n, CAST(TUMBLE_END${window} AS STRING), COUNT(*) FROM o GROUP BY n, TUMBLE${window}`,
      ),
    ).toBe('0,2026-01-01 05:30:20.000,1')
    expect(await firstRow(sql, `${FLINK} SET 'table.local-time-zone'='Mars'; SELECT t FROM o`)).toContain(
      'not a time zone',
    )
  }))

test('a day closes at local midnight, with the rows of a JSON array at their own times', () =>
  run(async (sql) => {
    await sql.execute(`${INDIA} CREATE TABLE o (t TIMESTAMP_LTZ(3), WATERMARK FOR t AS t) WITH ('format'='json');
      CREATE TABLE C WITH ('format'='json') AS SELECT COUNT(*) AS N FROM o GROUP BY TUMBLE(t, INTERVAL '1' DAY);`)
    await sql.write('o', [
      { value: [] },
      { value: ['10:00', '18:29', '18:31'].map((time) => ({ t: `2025-06-01 ${time}:00Z` })) },
    ])
    await sql.world.sleep(10_000)
    expect(await firstRow(sql, 'SELECT n FROM c')).toBe('2')
    expect((await sql.query('SELECT COUNT(*) FROM `o`;'))[0]).toBe('3')
  }))

test('with the safe defaults, TRY_CAST goes on, and a bad field stops a table that does not ignore it', () =>
  run(async (sql) => {
    await sql.execute(`${FLINK} SET 'defaults'='safe-v1'; CREATE TABLE o (v STRING, n INT, t TIMESTAMP(3)) WITH ('format'='json');
      CREATE TABLE C WITH ('format'='json') AS SELECT TRY_CAST(v AS BIGINT) AS V, n, t FROM o;`)
    await sql.write('o', [{ value: { v: '1.5E10', n: ' 7 ', t: '1970-01-01T00:00:01' } }])
    expect(await firstRow(sql, 'SELECT * FROM c')).toBe(',7,1000')
    await sql.write('o', [{ value: { n: 2 ** 31 } }])
    expect((await sql.describeLastQuery()).state).toBe('ERROR')
  }))

test.each([
  ['ksqldb', 'CREATE STREAM c AS SELECT * FROM s WHERE n > 0;'],
  [
    'flink',
    `${FLINK} CREATE TABLE o (n INT) WITH ('topic'='s'); CREATE TABLE c WITH ('topic'='c') AS SELECT * FROM o WHERE n > 0;`,
  ],
])("in the dialect %s, Connect's envelope is a gap whose remedy works", (_dialect, job) =>
  run(async (sql) => {
    await sql.execute(job)
    await sql.execute(
      `CREATE STREAM e (payload STRUCT<n INT>) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON'); CREATE STREAM d AS SELECT payload->n FROM e;`,
    )
    await sql.write('s', [{ value: { schema: 'public', n: null } }])
    expect(await sql.service.listGaps(sql.service.ownCaller)).toEqual([])
    await sql.write('s', [
      { value: { schema: { type: 'struct', fields: [{ type: 'int32', field: 'n' }] }, payload: { n: 1 } } },
    ])
    expect(await sql.service.listGaps(sql.service.ownCaller)).toMatchObject([
      { message: expect.stringContaining('schemas.enable=false') },
    ])
    expect(await firstRow(sql, 'SELECT n FROM d WHERE n > 0')).toBe('1')
  }),
)

test('a copy of a table keeps its null group, also after a replacement', () =>
  run(async (sql) => {
    await sql.execute(`${FLINK} CREATE TABLE T WITH ('topic'='t') AS SELECT N, COUNT(*) AS C FROM S GROUP BY N;`)
    for (const n of [null, 1]) {
      await sql.execute('CREATE OR REPLACE TABLE copy AS SELECT * FROM t;')
      await sql.write('s', [{ value: { n } }])
    }
    expect((await sql.query('SELECT * FROM copy;')).sort()).toEqual([',1', '1,1'])
    expect(await sql.query('SELECT c FROM copy WHERE n = 1;')).toEqual(['1'])
  }))
