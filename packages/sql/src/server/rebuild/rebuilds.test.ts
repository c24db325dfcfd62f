// @module-tag slow
import { succeeded } from '@ottla/client'
import { defineLogger } from '@ottla/platform'
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

const CREATE = 'CREATE TABLE t WITH (PARTITIONS=2) AS SELECT k, COUNT(*) AS c FROM s GROUP BY k;'
const REBUILD = "REBUILD TABLE t AS SELECT k, COUNT(*) AS c, SUM(n) AS total FROM s WHERE k <> 'gone' GROUP BY k;"
const rowsOf = (...keys: string[]) => keys.map((key) => ({ key, value: { n: 2 } }))
const phaseOf = async (sql: SimulatedService) => (await sql.describeLastQuery()).rebuild?.phase

function run(body: (sql: SimulatedService) => Promise<void>, settings = "SET 'defaults'='safe-v1';") {
  return SimulatedService.run(async (sql) => {
    await sql.execute(settings + CREATE)
    await sql.write('s', rowsOf('a', 'a', 'b', 'gone'))
    await body(sql)
  })
}

async function reach(sql: SimulatedService, phase: string | undefined): Promise<void> {
  for (let count = 0; (await phaseOf(sql)) !== phase; count++) {
    expect(count, `waiting for the phase ${phase}`).toBeLessThan(600)
    await sql.world.sleep(200)
  }
}

async function readVersions({ client }: SimulatedService, key: string) {
  const versions = []
  for (const partition of [0, 1])
    for await (const record of client.read({
      topic: 'T',
      partition,
      from: 'earliest',
      until: 'end',
      isolation: 'read-committed',
    }))
      if (`${Buffer.from(record.key!)}` === key)
        versions.push(record.value && JSON.parse(`${Buffer.from(record.value)}`))
  return versions
}

test.each(['safe-v1', 'compatible'])(
  'with %s defaults, no reader of a rebuilt table misses a row or goes back',
  (name) =>
    run(async (sql) => {
      await sql.start('two')
      await sql.execute(REBUILD)
      let [count, seen] = [2, 2]
      while ((await phaseOf(sql)) !== undefined) {
        await sql.client.produce('s', [{ key: 'a', value: '{"n":2}' }])
        expect(++count).toBeLessThan(300)
        const [row] = await sql.query("SELECT c FROM t WHERE k = 'a';")
        expect(Number(row), row).toBeGreaterThanOrEqual(seen)
        seen = Number(row)
        await sql.world.sleep(200)
      }
      await sql.world.sleep(10_000)
      const versions = await readVersions(sql, 'a')
      expect(versions).toEqual(versions.toSorted((left, right) => left.C - right.C))
      expect(versions.at(-1)).toEqual({ C: count, TOTAL: count * 2 })
      expect(await readVersions(sql, 'b')).toEqual([{ C: 1 }, { C: 1, TOTAL: 2 }])
      expect(await readVersions(sql, 'gone')).toEqual([{ C: 1 }, null])
      expect((await sql.execute('SHOW QUERIES;')).queries).toHaveLength(1)
      expect(await sql.service.listGaps(sql.service.ownCaller)).toEqual([])
      expect((await sql.client.admin.topics.list()).filter(({ name }) => name.includes('Rebuild'))).toEqual([])
    }, `SET 'defaults'='${name}';`),
)

test('a rebuild logs no warning', () => {
  const warnings: string[] = []
  const logger = defineLogger({
    isEnabled: (level) => level === 'warn',
    write: (_level, _fields, message) => void warnings.push(message),
  })
  return run(async (sql) => {
    await sql.start('one', {}, { logger })
    await sql.execute(REBUILD)
    await reach(sql, undefined)
    expect(warnings).toEqual([])
  })
})

test.each(['building', 'draining', 'serving', 'copying', 'closing'])(
  'a rebuild survives a crash in the phase %s',
  (phase) =>
    run(async (sql) => {
      await sql.execute(REBUILD)
      while (!JSON.stringify(await sql.service.reportQueries(sql.service.ownCaller)).includes(`phase ${phase}`))
        await sql.world.sleep(2)
      await sql.start('one')
      await sql.write('s', rowsOf('a'))
      await reach(sql, undefined)
      await sql.write('s', rowsOf('a'))
      const last = await Promise.all(['a', 'b', 'gone'].map(async (key) => (await readVersions(sql, key)).at(-1)))
      expect(last).toEqual([{ C: 4, TOTAL: 8 }, { C: 1, TOTAL: 2 }, null])
    }),
)

test('the advice after added partitions works word for word', () =>
  run(async (sql) => {
    succeeded(await sql.client.admin.topics.createPartitions([{ topic: 's', count: 3 }]))
    await sql.client.topic('s', { fresh: true })
    await sql.write('s', rowsOf('a', 'b'))
    await sql.start('one')
    await sql.world.sleep(20_000)
    const [{ errorMessage }] = (await sql.describeLastQuery()).queryErrors
    await sql.execute(/Run (.*;)/.exec(errorMessage)![1]!)
    await reach(sql, undefined)
    expect((await sql.query('SELECT * FROM t;')).sort()).toEqual(['a,3', 'b,2', 'gone,1'])
    expect((await readVersions(sql, 'a')).at(-1)).toEqual({ C: 3 })
  }, ''))

test('a source that has lost records needs PARTIAL', () =>
  run(async (sql) => {
    const { configs, topics } = sql.client.admin
    const changes = [{ name: 'cleanup.policy', operation: 'set', value: 'compact,delete' }] as const
    succeeded(await configs.alter([{ resource: { type: 'topic', name: 's' }, changes }]))
    expect(await sql.attempt(REBUILD)).toContain('compaction may have removed records of s')
    succeeded(await topics.deleteRecords([{ topic: 's', partition: 0, offset: 1 }]))
    expect(await sql.attempt(REBUILD)).toContain('before offset 1 of s-0 have been deleted')
    await sql.execute('REBUILD PARTIAL TABLE t;')
    await reach(sql, undefined)
    expect(await sql.query("SELECT c FROM t WHERE k = 'a';")).toEqual(['1'])
  }))

test('a rebuild that retention overtakes leaves the table alone, and can be cancelled', () =>
  run(async (sql) => {
    const { queryId } = (await sql.execute(REBUILD)).commandStatus
    sql.world.node('one').restart()
    succeeded(await sql.client.admin.topics.deleteRecords([{ topic: 's', partition: 0, offset: 1 }]))
    await sql.start('one')
    await sql.world.sleep(40_000)
    expect((await sql.describeLastQuery()).rebuild).toEqual({
      phase: 'building',
      problem: expect.stringContaining('gap'),
    })
    expect(await sql.attempt('REBUILD PARTIAL TABLE t;')).toContain(`TERMINATE ${queryId};`)
    await sql.execute(`TERMINATE ${queryId};`)
    await sql.write('s', rowsOf('a'))
    expect(await sql.query("SELECT * FROM t WHERE k = 'a';")).toEqual(['a,3'])
    expect((await sql.client.admin.topics.list()).filter(({ name }) => name.includes(queryId))).toEqual([])
  }, ''))

const FROM_COPY = 'REBUILD TABLE t AS SELECT k, COUNT(*) AS c FROM copied GROUP BY k;'
const COPY_ALL = "SET 'auto.offset.reset'='earliest'; CREATE STREAM copied AS SELECT * FROM s;"

test('a new source whose query has missed records needs PARTIAL', () =>
  run(async (sql) => {
    await sql.execute("SET 'auto.offset.reset'='latest'; CREATE STREAM recent AS SELECT * FROM s;")
    expect(await sql.attempt(FROM_COPY.replace('copied', 'recent'))).toContain('starts at the end of its input')
    succeeded(await sql.client.admin.topics.deleteRecords([{ topic: 's', partition: 0, offset: 1 }]))
    await sql.execute(COPY_ALL)
    expect(await sql.attempt(FROM_COPY)).toContain('whose input may have lost records')
  }, ''))

test('a rebuild waits for the query that writes its new source', () =>
  run(async (sql) => {
    const { queryId } = (await sql.execute(COPY_ALL)).commandStatus
    await sql.execute(`PAUSE ${queryId};`)
    await sql.write('s', rowsOf('a'))
    await sql.execute(FROM_COPY)
    await sql.world.sleep(30_000)
    expect(await sql.query("SELECT c FROM t WHERE k = 'a';")).toEqual(['3'])
    await sql.execute(`RESUME ${queryId};`)
    await reach(sql, undefined)
    expect((await readVersions(sql, 'a')).slice(-2)).toEqual([{ C: 3 }, { C: 3 }])
  }))

test('a rebuild keeps the key and the columns of a table', () =>
  run(async (sql) => {
    expect(await sql.attempt('REBUILD TABLE t AS SELECT n, COUNT(*) AS c FROM s GROUP BY n;')).toContain('SWAP WITH')
    expect(await sql.attempt('REBUILD TABLE s;')).toContain('no CREATE TABLE ... AS SELECT computes it')
  }))
