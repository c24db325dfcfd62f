import { crc32 } from 'node:zlib'
import { partitionForKey } from '@ottla/protocol'
import { describe, expect, test } from 'vitest'
// Simulated time would run on while a query loads these modules.
import '../formats/registry-serde.ts'
import '../formats/schemas/avro.ts'
import { SimulatedService } from '../testing/simulated-service.ts'

const run = (body: (sql: SimulatedService) => Promise<void>, settings = {}) =>
  SimulatedService.run(body, { 'auto.offset.reset': 'earliest', 'watermark.idle.timeout.ms': '2000', ...settings })
const on = (topic: string, partitions: number, more = '') =>
  `WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='JSON', PARTITIONS=${partitions}${more});`
const KEYS = Array.from({ length: 12 }, (_, index) => `c${index}`)
const byJava = (n: number, count = 3) =>
  KEYS.map((key) => ({ key, value: { n }, partition: partitionForKey(Buffer.from(key), count) }))
const byLibrdkafka = (n: number) => KEYS.map((key) => ({ key, value: { n }, partition: crc32(key) % 3 }))
const TABLE = `TABLE t (k STRING PRIMARY KEY, n INT) ${on('t', 3)}`
const ORDERS = `CREATE STREAM o (k STRING KEY, n INT) ${on('o', 3)}`

async function lookUpAll(sql: SimulatedService, table: string): Promise<string[]> {
  const found = []
  for (const key of KEYS) {
    const text = `SELECT n FROM ${table} WHERE k = '${key}';`
    found.push((sql.service.lookUpAtOnce({ text }, sql.service.ownCaller)?.rows ?? (await sql.query(text))).join('|'))
  }
  return found
}

async function create(sql: SimulatedService, text: string): Promise<void> {
  await sql.execute(text)
  await sql.world.sleep(8000)
}

describe('keys that are not where the Java client puts them', { tags: 'slow' }, () => {
  test('lookups find them on any server', () =>
    run(async (sql) => {
      await sql.start('two')
      await create(sql, `CREATE SOURCE ${TABLE}`)
      await sql.write('t', byLibrdkafka(1))
      expect(await lookUpAll(sql, 't')).toEqual(KEYS.map(() => '1'))
    }))

  test('lookups find one that the checks of a running query have not sampled', () =>
    run(async (sql) => {
      await create(sql, `CREATE SOURCE ${TABLE}`)
      const [first, ...others] = byJava(1)
      const filler = others.find(({ partition }) => partition !== first!.partition)!
      await sql.write('t', [...others, ...Array(110).fill(filler), { ...first, partition: filler.partition }])
      expect((await sql.describeLastQuery()).queryErrors).toEqual([])
      expect(await lookUpAll(sql, 't')).toEqual(KEYS.map(() => '1'))
      expect((await sql.query("SELECT k FROM t WHERE k IN ('c0', 'c1', 'none');")).sort()).toEqual(['c0', 'c1'])
    }))

  test('a running join reports them, also after a restart, with a remedy that works', () =>
    run(async (sql) => {
      const join = 'AS SELECT o.k, t.n FROM o JOIN t ON o.k = t.k;'
      await create(sql, `CREATE ${TABLE} ${ORDERS} CREATE STREAM r ${join}`)
      await sql.write('t', byLibrdkafka(1))
      await sql.write('o', byJava(1))
      await sql.service.stop()
      await sql.start('one')
      await sql.start('two')
      await sql.world.sleep(10_000)
      const [{ errorMessage }] = (await sql.describeLastQuery()).queryErrors
      await create(sql, `${/SET .*;/.exec(errorMessage)} CREATE STREAM r2 ${join} ALTER STREAM r SWAP WITH r2;`)
      expect((await sql.query('SELECT COUNT(*) FROM r;'))[0]).toBe('12')
      expect((await sql.describeLastQuery()).queryErrors).toEqual([])
    }))

  test('a stream that waits for a repartitioned table does not keep it from being fetched', () =>
    run(
      async (sql) => {
        await sql.execute(`CREATE ${TABLE} ${ORDERS}`)
        for (const n of [1, 2, 3, 4, 5]) await sql.write('t', byLibrdkafka(n))
        for (const n of [1, 2, 3]) await sql.write('o', byJava(n))
        await create(sql, 'CREATE STREAM r AS SELECT o.k, t.n n FROM o JOIN t ON o.k = t.k;')
        await sql.world.sleep(30_000)
        expect((await sql.query('SELECT COUNT(*), MIN(n) FROM r;'))[0]).toBe('36,5')
      },
      { 'fetch.max.bytes': '1', 'max.partition.fetch.bytes': '1' },
    ))

  test('the partition that was written last wins in a new table, even with a tombstone', () =>
    run(async (sql) => {
      await sql.client.admin.createTopic({ name: 't', partitions: 3 })
      await sql.write('t', byJava(1))
      await sql.write(
        't',
        byLibrdkafka(2).map((record, index) => (index % 2 ? record : { ...record, value: null })),
      )
      await create(sql, `SET 'task.time.alignment'='false'; CREATE SOURCE ${TABLE}`)
      expect(await lookUpAll(sql, 't')).toEqual(KEYS.map((_, index) => (index % 2 ? '2' : '')))
    }))

  test('a new aggregate unites them after partitions were added, and a replacement keeps its plan', () =>
    run(async (sql) => {
      const sum = (name: string, where = '') =>
        `CREATE OR REPLACE TABLE ${name} AS SELECT k, SUM(n) n FROM o ${where} GROUP BY k;`
      await sql.execute(ORDERS)
      await sql.write('o', byJava(1))
      await sql.execute(sum('before'))
      await sql.write('o', byJava(1, 2))
      await sql.execute(sum('before', 'WHERE n > 0'))
      expect((await sql.describeLastQuery()).executionPlan).toContain('not repartitioned')
      await create(sql, sum('after'))
      await create(sql, sum('after', 'WHERE n > 0'))
      expect(await lookUpAll(sql, 'after')).toEqual(KEYS.map(() => '2'))
    }))

  test.each(['JSON', 'AVRO'])('equal %s keys with different bytes are one row', (format) =>
    run(async (sql) => {
      await sql.client.admin.createTopic({ name: 't', partitions: 3 })
      for (const n of [1, 2]) {
        const { id } = await sql.registry.register('t-key', { schema: `{"type":"string","release":"${n}"}` })
        const spell = (key: string) =>
          format === 'JSON'
            ? `"${key}"`.padEnd(5 * n)
            : Buffer.from([0, 0, 0, 0, id, 2 * key.length, ...Buffer.from(key)])
        await sql.write(
          't',
          KEYS.map((key) => ({ key: spell(key), value: { n } })),
        )
      }
      await create(sql, `CREATE SOURCE TABLE t (k STRING PRIMARY KEY, n INT) ${on('t', 3, `, KEY_FORMAT='${format}'`)}`)
      expect(await sql.query('SELECT n FROM t;')).toEqual(KEYS.map(() => '2'))
    }),
  )
})
