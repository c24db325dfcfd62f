import { defineLogger } from '@ottla/platform'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { avro } from '@ottla/serdes'
import { beforeAll, describe, expect, test } from 'vitest'
import { createRowSerde } from '../formats/row-serde.ts'
import { SimulatedService } from '../testing/simulated-service.ts'
import { INTEGER } from '../types/sql-type.ts'

const S = "CREATE STREAM s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');"

function toSchema(data: object, name = 'R'): object {
  const fields = Object.entries(data).map(([field, value]) =>
    typeof value === 'number'
      ? { name: field, type: 'int', default: 0 }
      : { name: field, type: toSchema(value, field) },
  )
  return { type: 'record', name, fields }
}

/** Encodes integers and nested objects for the topic `t`, with a schema that has just their fields. */
async function encode({ registry }: Pick<SimulatedService, 'registry'>, part: 'key' | 'value', data: object) {
  return avro<object>({ registry, schema: toSchema(data) as never }).serialize(data, { topic: 't', part }, [])
}

/** Runs a test with the topic `t`. It gets the warnings of all servers, and can run a headless one for a while. */
function run(
  body: (sql: SimulatedService, logged: string[], runFile: (text: string) => Promise<void>) => Promise<void>,
) {
  const logged: string[] = []
  const logger = defineLogger({
    isEnabled: (level) => level === 'warn' || level === 'error',
    write: (_level, _fields, message) => void logged.push(message),
  })
  return SimulatedService.run(
    async (sql) => {
      await sql.client.admin.createTopic({ name: 't', partitions: 1 })
      await body(sql, logged, async (statements) => {
        await sql.start('two', { 'ksql.service.id': 'file_' }, { logger }, { statements })
        await sql.world.sleep(3000)
        await sql.servers.get('two')!.stop()
      })
    },
    {},
    { logger },
  )
}

async function readResults({ client }: SimulatedService): Promise<unknown[]> {
  const rows: unknown[] = []
  for await (const { value } of client.read({ topic: 'R', partition: 0, from: 'earliest', until: 'end' }))
    rows.push(JSON.parse(Buffer.from(value!).toString()))
  return rows
}

// Code cannot be imported in virtual time.
beforeAll(async () => {
  const registry = createMemoryRegistry()
  const part = { part: 'value', format: { name: 'AVRO' }, columns: [{ name: 'A', type: INTEGER }] } as const
  await createRowSerde(part, 't', registry).deserialize(
    (await encode({ registry }, 'value', { a: 1 })) as Uint8Array,
    { topic: 't', part: 'value' },
    [],
  )
})

describe('a headless server', { tags: 'slow' }, () => {
  test('reads its stored rows after fields were inserted, removed and moved', () =>
    run(async (sql, logged, runFile) => {
      for (const row of [
        { old: 1, a: 10, nested: { b: 100 } },
        { nested: { added: 2, b: 200 }, added: 2, a: 20 },
        { a: 30, nested: { b: 300 } },
      ]) {
        await sql.client.produce('t', [{ key: 'k', value: await encode(sql, 'value', row) }])
        await runFile(`CREATE TABLE t (k STRING PRIMARY KEY) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');
          CREATE TABLE r WITH (VALUE_FORMAT='JSON') AS SELECT k, SUM(a) a, SUM(nested->b) b FROM t GROUP BY k;`)
        expect((await readResults(sql)).at(-1)).toEqual({ A: row.a, B: row.nested.b })
      }
      expect(logged).toEqual([])
    }))

  test('joins a stored row whose struct has gained a field', () =>
    run(async (sql, _logged, runFile) => {
      const file = `${S} CREATE TABLE t (k STRING PRIMARY KEY) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');
        CREATE STREAM r AS SELECT s.k, nested, nested->added IS NULL is_old FROM s JOIN t ON s.k = t.k;`
      await sql.client.produce('t', [{ key: 'k', value: await encode(sql, 'value', { nested: { b: 1 } }) }])
      await runFile(file.replace(', nested->added IS NULL is_old', ''))
      await encode(sql, 'value', { nested: { added: 2, b: 1 } })
      await sql.write('s', [{ key: 'k', value: { n: 1 } }])
      await runFile(file)
      expect(await readResults(sql)).toEqual([{ NESTED: { B: 1, ADDED: null }, IS_OLD: true }])
    }))

  test('reports declared columns that no longer fit the stored rows', () =>
    run(async (_sql, logged, runFile) => {
      for (const columns of ['a INT', 'a INT, b INT', 'b INT, a INT']) {
        expect(logged).toEqual([])
        await runFile(`CREATE TABLE t (k STRING PRIMARY KEY, ${columns}) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');
          CREATE TABLE r AS SELECT k, SUM(a) a FROM t GROUP BY k;`)
      }
      expect(logged).toEqual([expect.stringContaining('an edited query')])
    }))

  test('accepts a new filter before a window, but reports a new size', () =>
    run(async (_sql, logged, runFile) => {
      for (const clauses of ['1 HOUR)', '1 HOUR) WHERE n > 0', '2 HOURS) WHERE n > 0']) {
        expect(logged).toEqual([])
        await runFile(`${S} CREATE TABLE r AS SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE ${clauses} GROUP BY k;`)
      }
      expect(logged).toEqual([expect.stringContaining('an edited query')])
    }))

  test('reads all of a source that was created again during a stop, and reports lost offsets', () =>
    run(async (sql, logged, runFile) => {
      const file = `${S} CREATE STREAM r AS SELECT * FROM s;`
      await sql.write('s', [{ value: { n: 1 } }])
      await runFile(file)
      await sql.client.admin.topics.delete(['s'])
      await sql.client.admin.createTopic({ name: 's', partitions: 1 })
      await sql.write('s', [{ value: { n: 2 } }])
      await runFile(file)
      expect([await readResults(sql), logged]).toEqual([[{ N: 2 }], []])
      await sql.client.admin.groups.delete('_confluent-ksql-file_query_CSAS_R_0')
      await runFile(file)
      expect([await readResults(sql), logged]).toEqual([[{ N: 2 }], [expect.stringContaining('may differ')]])
    }))
})

describe('a query reports', { tags: 'slow' }, () => {
  test("a new field in a table's key, without which different rows become one", () =>
    run(async (sql, logged) => {
      const write = async (key: object) => sql.write('t', [{ key: await encode(sql, 'key', key), value: { n: 1 } }])
      await write({ id: 1 })
      await sql.execute("CREATE SOURCE TABLE t (n INT) WITH (KAFKA_TOPIC='t', KEY_FORMAT='AVRO', VALUE_FORMAT='JSON');")
      await write({ id: 2 })
      expect(logged).toEqual([])
      await write({ id: 1, tenant: 7 })
      expect(logged).toEqual([expect.stringMatching(/^T: .*tenant/)])
    }))

  test.for([2 ** 31, 9.99])('once that the JSON number %d does not fit in an INT', (n) =>
    run(async (sql, logged) => {
      await sql.execute('CREATE STREAM r AS SELECT * FROM s;')
      await sql.client.produce(
        's',
        Array.from({ length: 200 }, () => ({ value: '{"n":2.0}' })),
      )
      await sql.world.sleep(3000)
      expect(logged).toEqual([])
      await sql.write('s', [{ value: { n } }, { value: { n } }])
      expect(logged).toEqual([expect.stringMatching(/^S: .*does not fit/)])
    }),
  )

  test('that the existing rows of a table lack an appended column', () =>
    run(async (sql) => {
      await sql.execute(`CREATE TABLE t (k STRING PRIMARY KEY, a INT) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');
        CREATE TABLE r AS SELECT * FROM t;`)
      const replace = async () =>
        (await sql.execute('CREATE OR REPLACE TABLE r AS SELECT * FROM t;')).commandStatus.message
      expect(await replace()).not.toContain('Warning')
      await sql.execute('ALTER TABLE t ADD COLUMN b INT;')
      expect(await replace()).toContain('Warning: Existing rows')
    }))
})
