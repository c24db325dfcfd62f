import { describe, expect, it } from 'vitest'
import { SqlTestDriver } from '../testing/sql-test-driver.ts'

async function start(statements: string) {
  const sql = new SqlTestDriver()
  await sql.execute(`CREATE STREAM sales (id INT KEY, n INT, big BIGINT, price DECIMAL(4, 2), unit STRING)
    WITH (KAFKA_TOPIC='sales', FORMAT='JSON'); ${statements}
    INSERT INTO sales (ROWTIME, id, n, big, price) VALUES (1500, 1, 7, 9007199254740993, 19.99);`)
  return sql
}

const insertAs = (expression: string, type: string) =>
  start(`CREATE STREAM r (id INT KEY, v ${type}) WITH (KAFKA_TOPIC='r', FORMAT='JSON');
    INSERT INTO r SELECT id, ${expression} v FROM sales;`)

it.each([
  ['1', 'DECIMAL(5, 2)', '1.00'],
  ['-2.500', 'DECIMAL(3, 2)', '-2.50'],
  ['n', 'DECIMAL(12, 2)', '7.00'],
  ['big', 'DECIMAL(19, 0)', '9007199254740993'],
  ['price', 'DECIMAL(9, 3)', '19.990'],
  ['n', 'DOUBLE', '7.0'],
])('inserts %s into a column of the type %s', async (expression, type, V) => {
  expect(await (await insertAs(expression, type)).query('SELECT CAST(v AS STRING) v FROM r')).toEqual([{ V }])
})

it.each(['1000', '0.125', 'n', 'CAST(n AS DOUBLE)'])('rejects %s for a DECIMAL that could lose digits', (expression) =>
  expect(insertAs(expression, 'DECIMAL(5, 2)')).rejects.toMatchObject({ code: 'schema-mismatch' }),
)

it('accepts window bounds that are qualified by their source', async () => {
  const sql = await start(`CREATE TABLE r AS SELECT id, CAST(s.WINDOWSTART AS INT) opens, COUNT(*) n
    FROM sales s WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY id;`)
  const select = 'SELECT opens, CAST(r.WINDOWEND AS INT) closes FROM r WHERE r.id = 1 AND r.WINDOWSTART = 1000'
  expect(await sql.query(select)).toEqual([{ OPENS: 1000, CLOSES: 2000 }])
})

it.each([
  ['unit', 111],
  ["'KM'", 111],
  ["'Miles'", 69],
  ["'feet'", null],
])('measures a degree with the unit %s', async (unit, D) => {
  const sql = await start('')
  expect(await sql.query(`SELECT CAST(GEO_DISTANCE(0, 0, 0, id, ${unit}) AS INT) d FROM sales`)).toEqual([{ D }])
})

describe("Protobuf's wrapper types", () => {
  const WRAPPED = `CREATE STREAM wrapped WITH (VALUE_FORMAT='PROTOBUF', VALUE_PROTOBUF_NULLABLE_REPRESENTATION='WRAPPER')
    AS SELECT id, n, unit FROM sales;`
  const INFERRED = "CREATE OR REPLACE STREAM r WITH (KAFKA_TOPIC='WRAPPED', VALUE_FORMAT='PROTOBUF');"

  it('are inferred as scalars whose field can be named', async () => {
    const sql = await start(WRAPPED + INFERRED)
    expect(await sql.query('SELECT *, n->value FROM r')).toEqual([{ N: 7, UNIT: null, VALUE: 7 }])
    await expect(sql.query('SELECT n->value FROM sales')).rejects.toThrow('needs a STRUCT')
  })

  it('stay structs in a stream that has them, which can be replaced and written', async () => {
    const setting = "'ksql.protobuf.wrappers.as.structs'"
    const sql = await start(`${WRAPPED} SET ${setting}='true'; ${INFERRED} UNSET ${setting}; ${INFERRED}
      INSERT INTO r (n) VALUES (STRUCT(value := 3));`)
    expect(await sql.query('SELECT n FROM r')).toEqual([{ N: { VALUE: 3 } }, { N: { VALUE: 7 } }])
  })
})

it.each([
  ['table.scan', '', 'table-scan-disabled'],
  ['table.scan', 'WHERE id = 1 OR n = 7', 'table-scan-disabled'],
  ['table.scan', 'WHERE id = 1.5', 'table-scan-disabled'],
  ['limit.clause', 'WHERE id = 1 LIMIT 1', 'invalid-limit'],
])('rejects a pull query without ksql.query.pull.%s.enabled: %s', async (setting, rest, code) => {
  const sql = await start(`CREATE TABLE r AS SELECT id, SUM(n) n FROM sales GROUP BY id;
    SET 'ksql.query.pull.${setting}.enabled'='false';`)
  await expect(sql.query(`SELECT n FROM r ${rest}`)).rejects.toMatchObject({ code })
  expect(await sql.query('SELECT n FROM r WHERE id = 1')).toEqual([{ N: 7 }])
})
