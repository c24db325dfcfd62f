import { defineLogger } from '@ottla/platform'
import { describe, expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

const rows = (...values: number[]) => values.map((n) => ({ key: 'a', value: { n } }))

describe('a query that started at the end of its source', { tags: 'slow' }, () => {
  const run = (change: (sql: SimulatedService) => Promise<void>) =>
    SimulatedService.run(async (sql) => {
      await sql.write('s', rows(0))
      await sql.execute('CREATE STREAM r AS SELECT * FROM s;')
      await sql.write('s', rows(1))
      await change(sql)
      await sql.world.sleep(30_000)
      expect((await sql.query('SELECT n FROM r;')).slice(0, -1)).toEqual(['1', '3', '4'])
    })

  test('reads the remaining records after retention has overtaken it', () =>
    run(async (sql) => {
      await sql.service.stop()
      await sql.write('s', rows(2, 3, 4))
      await sql.client.admin.topics.deleteRecords([{ topic: 's', partition: 0, offset: 3 }])
      await sql.start('one')
    }))

  test.each(['running', 'stopped'])('reads all of a topic that is created again while it is %s', (state) =>
    run(async (sql) => {
      if (state === 'stopped') await sql.service.stop()
      await sql.client.admin.topics.delete(['s'])
      await sql.client.admin.createTopic({ name: 's', partitions: 1 })
      await sql.write('s', rows(3, 4))
      if (state === 'stopped') await sql.start('one')
    }),
  )
})

test('a headless server reports an edit that does not fit the state of a query', { tags: 'slow' }, () =>
  SimulatedService.run(async (sql) => {
    const errors: string[] = []
    for (const select of ['COUNT(n) c FROM s', 'COUNT(n) c FROM s WHERE n > 0', 'MAX(n) c FROM s']) {
      const logger = defineLogger({
        isEnabled: (level) => level === 'error',
        write: (_level, _fields, message) => void errors.push(`${select}: ${message}`),
      })
      const statements = `CREATE STREAM s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
        CREATE TABLE t AS SELECT k, ${select} GROUP BY k;`
      await sql.start('two', { 'ksql.service.id': 'file_' }, { logger }, { statements })
    }
    expect(errors).toEqual([expect.stringMatching(/^MAX.*an edited query/)])
  }),
)

test('a headless server stores no slices, because its state may be from a release without them', { tags: 'slow' }, () =>
  SimulatedService.run(async (sql) => {
    const query = 'SELECT k, COUNT(*) c FROM s WINDOW HOPPING (SIZE 2 HOURS, ADVANCE BY 1 HOUR) GROUP BY k EMIT FINAL;'
    const statements = `CREATE STREAM s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
      CREATE TABLE from_file AS ${query}`
    await sql.start('two', { 'ksql.service.id': 'file_' }, {}, { statements })
    await sql.execute(`CREATE TABLE sliced AS ${query}`)
    await sql.execute(`CREATE OR REPLACE TABLE sliced AS ${query}`)
    await sql.world.sleep(30_000)
    await sql.write('s', rows(1))
    await sql.world.sleep(30_000)
    const names = (await sql.client.admin.topics.list()).map(({ name }) => name)
    const countEntries = async (table: string) => {
      const topic = names.find((name) => name.includes(table) && name.endsWith('-changelog'))!
      return (await sql.client.admin.partitions.offsetsAt([{ topic, partition: 0 }], 'latest'))[0]
    }
    expect([await countEntries('FROM_FILE'), await countEntries('SLICED')]).toEqual([2, 1])
    expect((await sql.query('SELECT c FROM sliced;')).slice(0, 2)).toEqual(['1', '1'])
  }),
)

test('a gap stops its query until it is acknowledged, which a restart does not forget', { tags: 'slow' }, () =>
  SimulatedService.run(async (sql) => {
    const listGaps = () => sql.service.listGaps(sql.service.ownCaller)
    const readResults = async () => {
      await sql.world.sleep(30_000)
      return (await sql.query('SELECT n FROM r;')).slice(0, -1)
    }
    await sql.execute("SET 'task.on.gap'='stop'; CREATE STREAM r AS SELECT * FROM s;")
    await sql.write('s', rows(1))
    expect(await readResults()).toEqual(['1'])
    await sql.service.stop()
    await sql.write('s', rows(2, 3))
    await sql.client.admin.topics.deleteRecords([{ topic: 's', partition: 0, offset: 2 }])
    for (const _ of [1, 2]) {
      await sql.start('one')
      expect(await readResults()).toEqual(['1'])
    }
    const [gap, ...others] = await listGaps()
    expect([gap, others]).toMatchObject([{ code: 'READER_OVERTAKEN', subject: 's-0' }, []])
    expect(JSON.stringify(await sql.execute(`EXPLAIN ${gap!.query};`))).toContain(`acknowledge ${gap!.id}`)
    await sql.service.acknowledgeGap(gap!.query, gap!.id, sql.service.ownCaller)
    expect([await readResults(), await listGaps()]).toEqual([['1', '3'], []])
  }),
)

test('a query that retention has overtaken lists the gaps of all its partitions at once', { tags: 'slow' }, () =>
  SimulatedService.run(async (sql) => {
    const listGaps = () => sql.service.listGaps(sql.service.ownCaller)
    const partitions = [0, 1, 2].map((partition) => ({ topic: 'wide', partition }))
    const write = (n: number) =>
      sql.client.produce(
        'wide',
        partitions.map(({ partition }) => ({ partition, value: JSON.stringify({ n }) })),
      )
    await sql.execute(`CREATE STREAM wide (n INT) WITH (KAFKA_TOPIC='wide', VALUE_FORMAT='JSON', PARTITIONS=3);
      SET 'task.on.gap'='stop'; CREATE STREAM r AS SELECT * FROM wide;`)
    await sql.service.stop()
    for (const n of [1, 2]) await write(n)
    await sql.client.admin.topics.deleteRecords(partitions.map((one) => ({ ...one, offset: 1 })))
    await sql.start('one')
    await sql.world.sleep(30_000)
    const gaps = await listGaps()
    expect(gaps.map(({ subject }) => subject).sort()).toEqual(['wide-0', 'wide-1', 'wide-2'])
    for (const { query, id } of gaps) await sql.service.acknowledgeGap(query, id, sql.service.ownCaller)
    await sql.world.sleep(30_000)
    expect([(await sql.query('SELECT n FROM r;')).slice(0, -1), await listGaps()]).toEqual([['2', '2', '2'], []])
  }),
)

test('a value that does not fit its column stops the query until the gap is acknowledged', { tags: 'slow' }, () =>
  SimulatedService.run(async (sql) => {
    const readResults = async () => {
      await sql.world.sleep(30_000)
      return (await sql.query('SELECT n FROM r;')).slice(0, -1)
    }
    await sql.execute("SET 'task.on.gap'='stop'; CREATE STREAM r AS SELECT * FROM s;")
    await sql.write('s', rows(1))
    expect(await readResults()).toEqual(['1'])
    await sql.write('s', rows(2.5, 3))
    expect(await readResults()).toEqual(['1'])
    const gaps = await sql.service.listGaps(sql.service.ownCaller)
    expect(gaps).toMatchObject([
      { code: 'VALUE_OUT_OF_RANGE', subject: 'S.N', message: expect.stringContaining('wider type') },
    ])
    await sql.service.acknowledgeGap(gaps[0]!.query, gaps[0]!.id, sql.service.ownCaller)
    expect(await readResults()).toEqual(['1', '2', '3'])
  }),
)
