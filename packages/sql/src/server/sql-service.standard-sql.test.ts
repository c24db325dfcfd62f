import { expect, test } from 'vitest'
import { STANDARD_NAMES } from '../functions/catalog.ts'
import { SimulatedService } from '../testing/simulated-service.ts'

test('accepts standard function names, and FILTER in aggregates of streams and tables', { tags: 'slow' }, () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`CREATE TABLE t (k STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
      SET 'statestore.cache.max.bytes'='0';
      CREATE TABLE r AS SELECT LOWER(k) k, COUNT(*) FILTER (WHERE n > 1) big, COUNT(*) total FROM t GROUP BY LOWER(k);`)
    await sql.write(
      's',
      [1, 2, null, 3].map((n) => ({ key: n === 3 ? 'a' : 'A', value: { n } })),
    )
    expect(await sql.query('SELECT * FROM r;')).toEqual(['a,1,2'])
    const first = async (items: string) => (await sql.query(`SELECT ${items} FROM s;`))[0]
    expect(await first("ARRAY_AGG(n) FILTER (WHERE n > 1), SUM(n) FILTER (WHERE k = 'a'), MAX(n) filter")).toBe(
      '2,3,3,3',
    )
    expect(await first('UPPER(k) FILTER (WHERE n > 1)')).toContain('only to aggregates')
    expect(await first('SUM(n) FILTER (WHERE n)')).toContain('FILTER needs a condition')
    expect(await first('SUM(n) FILTER (WHERE MAX(n) > 1)')).toContain('MAX is not allowed')
    for (const [name, same] of STANDARD_NAMES) expect((await sql.execute(`DESCRIBE FUNCTION ${name};`)).name).toBe(same)
  }),
)
