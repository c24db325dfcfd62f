import { defineLogger } from '@ottla/platform'
import { describe, expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

const run = (body: (sql: SimulatedService) => Promise<void>, settings = {}) =>
  SimulatedService.run(body, { 'auto.offset.reset': 'earliest', 'watermark.idle.timeout.ms': '2000', ...settings })
const on = (topic: string, partitions: number, more = '') =>
  `WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='JSON', PARTITIONS=${partitions}${more});`
const MINUTE = 60_000
/** Three days before the simulated clock starts. */
const START = Date.UTC(2025, 11, 29)
const at = (minutes: number, key = 'a', n = 1) => ({ key, value: { n }, timestampMs: START + minutes * MINUTE })
const count = (source: string, emit = '') =>
  `SELECT k, COUNT(*) n FROM ${source} WINDOW TUMBLING (SIZE 5 MINUTES, RETENTION 1 DAY, GRACE PERIOD 0 MINUTES) GROUP BY k ${emit};`

describe('a window after another query', { tags: 'slow' }, () => {
  const backlog = Array.from({ length: 90 }, (_, index) => ({
    ...at(index, 'a', index % 7),
    key: null,
    partition: index % 3,
  }))
  const rekeyed = 'SELECT CAST(n AS STRING) k, n FROM sales PARTITION BY CAST(n AS STRING);'

  test.each([
    ['is running', `CREATE STREAM r AS ${rekeyed}`, ''],
    ['has been terminated', `CREATE STREAM r AS ${rekeyed}`, 'TERMINATE ALL;'],
    [
      'was an INSERT INTO',
      `CREATE STREAM r (k STRING KEY, n INT) ${on('r', 1)} INSERT INTO r ${rekeyed}`,
      'TERMINATE ALL;',
    ],
    [
      'has been dropped',
      `CREATE STREAM q AS ${rekeyed}`,
      `DROP STREAM q; CREATE STREAM r (k STRING KEY, n INT) ${on('Q', 3)}`,
    ],
    ['feeds a third one', `CREATE STREAM q AS ${rekeyed}`, 'CREATE STREAM r AS SELECT * FROM q;'],
  ])('counts a whole backlog if that query %s', (_, first, second) =>
    run(async (sql) => {
      await sql.execute(`CREATE STREAM sales (n INT) ${on('sales', 3)}`)
      await sql.write('sales', backlog)
      for (const text of [first, `${second} CREATE TABLE c AS ${count('r')}`]) {
        await sql.execute(text)
        await sql.world.sleep(5000)
      }
      expect(await sql.query('SELECT SUM(n) FROM c;')).toEqual(['90'])
    }),
  )

  test('waits for a later INSERT INTO, and still closes for the records of other producers', () =>
    run(async (sql) => {
      await sql.execute(`CREATE STREAM sales (n INT) ${on('sales', 3)} CREATE TABLE c AS ${count('s', 'EMIT FINAL')}`)
      await sql.write('sales', backlog)
      await sql.execute(`INSERT INTO s ${rekeyed} CREATE STREAM finals (n BIGINT) ${on('C', 1)}`)
      await sql.world.sleep(5000)
      await sql.write('s', [at(100)])
      await sql.world.sleep(5000)
      expect((await sql.query('SELECT SUM(n) FROM finals;'))[0]).toBe('90')
    }))

  test.each([
    ['their result', ", TIMESTAMP='ts'", ''],
    ['a stream on its topic', '', ", TIMESTAMP='ts'"],
  ])('waits for the slower of two queries if %s takes the time from a column', (_, written, read) =>
    run(
      async (sql) => {
        const declare = (name: string, topic = name, more = '') =>
          `CREATE STREAM ${name} (k STRING KEY, ts BIGINT) ${on(topic, 1, more)}`
        const write = async (...minutes: number[]) => {
          const records = minutes.map((minute) => ({ key: 'a', value: { ts: START + minute * MINUTE } }))
          await Promise.all([sql.write('t', records), sql.write('u', records)])
        }
        await sql.execute(`${declare('t')} ${declare('u')} ${declare('q', 'q', written)} ${declare('r', 'q', read)}
          INSERT INTO q SELECT * FROM t; INSERT INTO q WITH (QUERY_ID='slow') SELECT * FROM u;
          CREATE TABLE c AS ${count('r', 'EMIT FINAL')} CREATE STREAM finals (n BIGINT) ${on('C', 1)}`)
        await write(0)
        await sql.execute('PAUSE slow;')
        await write(1, 6, 11)
        await sql.execute('RESUME slow;')
        await sql.world.sleep(5000)
        expect((await sql.query('SELECT SUM(n) FROM finals;'))[0]).toBe('6')
      },
      { 'watermark.idle.timeout.ms': '60000' },
    ),
  )

  test('reports the rows that return through a cycle after their window has closed', () =>
    run(async (sql) => {
      await sql.execute(`CREATE STREAM r AS SELECT * FROM s; INSERT INTO s WITH (QUERY_ID='back') SELECT k, n - 1 n FROM r WHERE n > 1;
        PAUSE back; CREATE TABLE c AS ${count('r')}`)
      await sql.write('s', [at(0, 'a', 3), at(10)])
      await sql.world.sleep(5000)
      await sql.execute('RESUME back;')
      await sql.world.sleep(3000)
      expect(await sql.query('SELECT SUM(n) FROM c;')).toEqual(['2'])
      expect((await sql.describeLastQuery()).lateRecords).toBe(2)
    }))

  test('closes although the queries before it form a cycle', () =>
    run(async (sql) => {
      await sql.execute(`CREATE STREAM r AS SELECT * FROM s; INSERT INTO s SELECT k, n - 1 n FROM r WHERE n > 1;`)
      await sql.write('s', [at(0), at(10)])
      expect(await sql.query(count('r', 'EMIT FINAL LIMIT 1'))).toEqual(['a,1', 'Limit Reached'])
    }))
})

describe('old events', { tags: 'slow' }, () => {
  const LATE = `CREATE STREAM late (reason STRING, "row" ARRAY<STRING>, "timestamp" BIGINT) ${on('late', 1)} SET 'late.records.topic.name'='late';`
  const TIMED = `CREATE STREAM t (k STRING KEY, note STRING, ts BIGINT) ${on('t', 2, ", TIMESTAMP='ts'")}`
  const lateMinutes = async (sql: SimulatedService) =>
    (await sql.query(`SELECT ("timestamp" - ${START}) / ${MINUTE} FROM late;`)).slice(0, -1)

  test('a tombstone does not move the watermark to the time at which it was written', () =>
    run(
      async (sql) => {
        const event = (partition: number, minutes: number) => ({
          partition,
          value: { note: 'x', ts: START + minutes * MINUTE },
        })
        await sql.execute(
          `${TIMED} CREATE TABLE c AS SELECT note, COUNT(*) n FROM t WINDOW TUMBLING (SIZE 5 MINUTES, RETENTION 1 DAY, GRACE PERIOD 0 MINUTES) GROUP BY note;`,
        )
        await sql.write('t', [event(0, 0), { partition: 0, value: null }, event(1, 60)])
        await sql.write('t', [event(0, 1)])
        expect(await sql.query('SELECT SUM(n) FROM c;')).toEqual(['3'])
      },
      { 'watermark.idle.timeout.ms': '60000' },
    ))

  test('the first and the latest row of a repartitioned backlog are those of the live run', () =>
    run(async (sql) => {
      await sql.execute(`CREATE STREAM t (k STRING, n INT) ${on('t', 2)}`)
      await sql.write(
        't',
        [0, 1, 1, 0, 1, 0, 0, 1].map((partition, n) => ({ ...at(n), partition, value: { k: n < 4 ? 'a' : 'b', n } })),
      )
      await sql.execute(`CREATE TABLE c AS SELECT k, LATEST_BY_OFFSET(n) n FROM t GROUP BY k;
        CREATE STREAM r AS SELECT * FROM t QUALIFY ROW_NUMBER() OVER (PARTITION BY k) = 1;`)
      await sql.world.sleep(3000)
      expect(await sql.query('SELECT n FROM c ORDER BY n;')).toEqual(['3', '7'])
      expect((await sql.query('SELECT n FROM r ORDER BY n;')).slice(0, -1)).toEqual(['0', '4'])
    }))

  test('a choice by order of arrival reports rows that a chain has reordered, with a remedy that works', () =>
    run(async (sql) => {
      const latest = (from: string) => `TABLE % AS SELECT k, LATEST_BY_OFFSET(n) n FROM ${from} GROUP BY k`
      const first = (order = '') => `% AS SELECT * FROM r QUALIFY ROW_NUMBER() OVER (PARTITION BY k ${order}) = 1`
      const counts: [string, number | undefined][] = [
        [`TABLE ${first('ORDER BY ROWTIME DESC')}`, undefined],
        [latest('s'), undefined],
        [latest('r'), 2],
        [latest('r WINDOW TUMBLING (SIZE 1 HOUR)'), 2],
        [latest('r WINDOW SESSION (1 HOUR)'), 2],
        [latest('s').replaceAll(' k', ' LEN(k)'), 1],
        [latest('s').replace('LATEST_BY_OFFSET', 'COLLECT_LIST'), undefined],
        [latest('s').replaceAll(' k', ' LEN(k)').replace('LATEST_BY_OFFSET', 'COLLECT_LIST'), 1],
        [latest('r').replace('LATEST_BY_OFFSET', 'COLLECT_SET'), 2],
        [`STREAM ${first()}`, 1],
        [`STREAM ${first()} WITHIN 1 HOUR`, 1],
      ]
      await sql.execute(`CREATE STREAM t (k STRING KEY, n INT) ${on('t', 1)} CREATE STREAM r AS SELECT * FROM s;`)
      await sql.write('t', [at(1, 'a', 1)])
      await sql.write('s', [at(2, 'a', 2), at(4, 'a', 4), at(3, 'a', 3)])
      await sql.execute('INSERT INTO r SELECT * FROM t;')
      await sql.execute(counts.map(([query], index) => `CREATE ${query.replace('%', `q${index}`)};`).join(''))
      await sql.world.sleep(3000)
      const { queryDescriptions } = await sql.execute('SHOW QUERIES EXTENDED;')
      expect(counts.map(([query], index) => [query, queryDescriptions[index + 2].reorderedRows])).toEqual(counts)
      expect(await sql.query('SELECT n FROM q0;')).toEqual(['4'])
    }))

  test('a new query warns if the brokers have deleted results of the query before it', () =>
    run(async (sql) => {
      const copy = async (name: string) =>
        (await sql.execute(`CREATE STREAM ${name} AS SELECT * FROM r;`)).commandStatus.message
      await sql.execute('CREATE STREAM r AS SELECT * FROM s;')
      expect(await copy('a')).not.toContain('RETENTION_MS')
      await sql.write('s', [at(0)])
      await sql.client.admin.topics.deleteRecords([{ topic: 'R', partition: 0, offset: 1 }])
      expect(await copy('b')).toContain('RETENTION_MS')
    }))

  test('deduplication reports the records whose earlier copies it may have forgotten', () =>
    run(async (sql) => {
      const warnings: string[] = []
      const logger = defineLogger({
        isEnabled: (level) => level === 'warn',
        write: (_level, _fields, message) => void warnings.push(message),
      })
      await sql.start('one', { 'auto.offset.reset': 'earliest' }, { logger })
      await sql.execute(
        `${LATE} CREATE STREAM r AS SELECT * FROM s QUALIFY ROW_NUMBER() OVER (PARTITION BY k) = 1 WITHIN 10 MINUTES;`,
      )
      await sql.write('s', [at(5, 'a'), at(30, 'b')])
      await sql.write('s', [at(0, 'c'), at(0, 'c'), at(12, 'a'), at(20, 'd'), at(20, 'd')])
      expect((await sql.query('SELECT k FROM r;')).slice(0, -1)).toEqual(['a', 'b', 'd'])
      expect(warnings.join()).toContain('a longer time in the option WITHIN')
      expect(await lateMinutes(sql)).toEqual(['0', '0'])
    }))

  test.each([
    'TABLE r AS SELECT k, COUNT(*) n FROM s WINDOW HOPPING (SIZE 10 MINUTES, ADVANCE BY 1 MINUTE, GRACE PERIOD 0 MINUTES) GROUP BY k',
    'STREAM r AS SELECT s.k, s.n FROM s JOIN t WITHIN 3 MINUTES GRACE PERIOD 0 MINUTES ON s.k = t.k',
  ])('the topic for late records gets no row that is in a result of %s', (query) =>
    run(async (sql) => {
      await sql.execute(`${LATE} CREATE STREAM t (k STRING KEY, n INT) ${on('t', 1)} CREATE ${query};`)
      await sql.write('t', [at(25), at(30, 'b')])
      await sql.write('s', [at(30)])
      await sql.write('s', [at(23), at(10)])
      expect(await lateMinutes(sql)).toEqual(['10'])
      expect((await sql.describeLastQuery()).lateRecords).toBe(2)
    }),
  )

  test('the topic for late records has the columns that the query does not use', () =>
    run(async (sql) => {
      await sql.execute(`${LATE} ${TIMED} CREATE TABLE c AS ${count('t')}`)
      await sql.write(
        't',
        [1, 2, 3].map(() => ({ key: 'a', value: { note: 'rush', ts: 2 * START } })),
      )
      expect((await sql.query('SELECT reason, "row"[1] FROM late;')).slice(0, -1)).toEqual(Array(3).fill('ahead,rush'))
    }))

  test.each([
    ['', '0'],
    ["SET 'join.tables.first'='true';", '2'],
  ])('a backlog joins a table whose history is gone after "%s" %s times', (setting, matches) =>
    run(async (sql) => {
      await sql.execute(`CREATE STREAM updates (k STRING KEY, n INT) ${on('updates', 1)}`)
      await sql.write('updates', [at(0), at(60)])
      await sql.write('s', [at(1), at(2)])
      const { commandStatus } = await sql.execute(`CREATE TABLE t AS SELECT k, MAX(n) m FROM updates GROUP BY k;
        ${setting} CREATE STREAM r AS SELECT s.k, m FROM s LEFT JOIN t ON s.k = t.k;`)
      await sql.world.sleep(5000)
      expect((await sql.query('SELECT COUNT(*), COUNT(m) FROM r;'))[0]).toBe(`2,${matches}`)
      expect(commandStatus.message.includes('join.tables.first')).toBe(setting === '')
    }),
  )
})

test('a query shows how much of its state it has yet to restore', { tags: 'slow' }, () =>
  run(async (sql) => {
    await sql.execute('CREATE TABLE c AS SELECT k, COUNT(*) n FROM s GROUP BY k;')
    await sql.write('s', [at(0, 'a'), at(0, 'b')])
    await sql.service.stop()
    sql.world.network.setQuality({ latencyMs: [50, 50], bytesPerMs: 100_000 })
    await sql.start('one', { 'state.dir': '/empty' })
    const seen = new Set<number | undefined>()
    for (let step = 0; step < 500; step++, await sql.world.sleep(40))
      seen.add((await sql.service.reportQueries(sql.service.ownCaller))[0]!.restoring?.remainingRecords)
    expect(seen).toContain(2)
    expect(await sql.describeLastQuery()).not.toHaveProperty('restoring')
  }),
)
