// @module-tag slow
import { expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

const FLINK = "SET 'ksql.dialect'='flink';"
const HOUR_MS = 3_600_000
const MONTH_MS = 720 * HOUR_MS
const ORDERS = `${FLINK} CREATE TABLE o (k STRING, placed TIMESTAMP(3), WATERMARK FOR placed AS placed) WITH ('format'='json');`
const run = (body: (sql: SimulatedService) => Promise<void>) =>
  SimulatedService.run(body, { 'auto.offset.reset': 'earliest' })
const orderAt = (timeMs: number) => ({
  value: { k: 'a', placed: new Date(timeMs).toISOString().replace('T', ' ').slice(0, 23) },
})

async function readTimestamps({ client }: SimulatedService, topic: string): Promise<number[]> {
  const times = []
  for await (const { timestampMs } of client.read({ topic, partition: 0, from: 'earliest', until: 'end' }))
    times.push(timestampMs)
  return times
}

test('with the safe defaults, a backfill has the time of writing in all topics, and keeps its ROWTIME', () =>
  run(async (sql) => {
    const startMs = sql.client.clock.now()
    const oldMs = startMs - MONTH_MS
    await sql.write(
      's',
      [1, 2, 3].map((n) => ({ key: 'a', value: { n }, timestampMs: oldMs + n })),
    )
    await sql.execute(`SET 'defaults'='safe-v1';
      CREATE STREAM copy AS SELECT * FROM s;
      CREATE TABLE sums AS SELECT k, SUM(n) AS total FROM copy GROUP BY k;`)
    await sql.execute('CREATE STREAM plain AS SELECT k, ROWTIME AS t FROM copy;')
    await sql.world.sleep(8000)
    const internal = (await sql.client.admin.topics.list()).filter(({ name }) => name.endsWith('-changelog'))
    expect(internal).not.toEqual([])
    for (const topic of ['COPY', 'SUMS', ...internal.map(({ name }) => name)])
      expect((await readTimestamps(sql, topic))[0], topic).toBeGreaterThanOrEqual(startMs)
    const times = [oldMs + 1, oldMs + 2, oldMs + 3]
    expect(await readTimestamps(sql, 'PLAIN')).toEqual(times)
    expect((await sql.query('SELECT t FROM plain;')).slice(0, 3)).toEqual(times.map(String))
    expect((await sql.query(`SELECT ROWTIME AS t FROM copy WHERE ROWTIME > ${oldMs + 2};`))[0]).toBe(`${oldMs + 3}`)

    await sql.start('two')
    await sql.service.stop()
    sql.servers.set('one', sql.servers.get('two')!)
    await sql.world.sleep(20_000)
    expect(await sql.query("SELECT ROWTIME AS t, total FROM sums WHERE k = 'a';")).toEqual([`${oldMs + 3},6`])
  }))

test("a query of Flink's dialect writes the event time as the Kafka timestamp only if its table asks for that", () =>
  run(async (sql) => {
    const startMs = sql.client.clock.now()
    await sql.execute(`${ORDERS}
      CREATE TABLE c WITH ('format'='json') AS SELECT k FROM o;
      CREATE TABLE stamped (k STRING, t TIMESTAMP(3) METADATA FROM 'timestamp') WITH ('format'='json');
      INSERT INTO stamped SELECT k, placed FROM o;`)
    await sql.write('o', [orderAt(startMs - MONTH_MS)])
    expect((await readTimestamps(sql, 'c'))[0]).toBeGreaterThanOrEqual(startMs)
    expect(await readTimestamps(sql, 'stamped')).toEqual([startMs - MONTH_MS])
  }))

test('windows of local times close at once, also after a crash and a wrong year', () =>
  run(async (sql) => {
    const localMs = sql.client.clock.now() + 13 * HOUR_MS
    const select = "SELECT COUNT(*) AS n FROM o GROUP BY k, TUMBLE(placed, INTERVAL '1' MINUTE)"
    await sql.execute(`${ORDERS} CREATE TABLE c WITH ('format'='json') AS ${select};`)
    await sql.write('o', [localMs, localMs + 12 * MONTH_MS].map(orderAt))
    await sql.start('one')
    await sql.write('o', [localMs, localMs + 120_000].map(orderAt))
    await sql.world.sleep(30_000)
    expect((await sql.query(`SELECT \`n\` FROM \`c\` WHERE ROWTIME >= ${localMs};`))[0]).toBe('2')
    expect(await sql.query(`${FLINK} SET 'auto.offset.reset'='earliest'; ${select} LIMIT 1;`)).toEqual([
      '2',
      'Limit Reached',
    ])
  }))
