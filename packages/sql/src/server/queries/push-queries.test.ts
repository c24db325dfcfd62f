// @ts-nocheck
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

const { run } = SimulatedService

async function follow({ service }, text) {
  const abort = new AbortController()
  const rows = []
  const write = (row) => void rows.push(row)
  let ending: Promise<string | undefined>
  const header = await new Promise((start) => {
    ending = service
      .runQuery({ text }, service.ownCaller, { signal: abort.signal, start, writeRow: write, writeLine: write })
      .catch((error) => (error.cause ?? error).kind)
      .finally(start)
  })
  return { abort, header, rows, ending }
}

test.each([
  ['its client leaves', (_sql, { abort }) => abort.abort(), undefined],
  ['its stream is dropped', (sql) => sql.execute('DROP STREAM s;'), 'badStatement'],
  ['the service is terminated', ({ service }) => service.terminate([], service.ownCaller), 'badStatement'],
  ['the server stops', (sql) => sql.service.stop(), 'stopping'],
])('a push query holds its slot until %s', (_title, end, expected) =>
  run(
    async (sql) => {
      const query = await follow(sql, 'SELECT k FROM s EMIT CHANGES;')
      expect(query.header).toMatchObject({ kind: 'push', columns: [{ name: 'K', role: 'value' }] })
      await sql.execute('CREATE TYPE p AS INT;')
      expect(await sql.attempt(`PAUSE ${query.header.queryId};`)).toMatch(/^40001/)
      expect(await sql.query('PRINT s LIMIT 0;')).toEqual([expect.stringMatching(/^40003/)])
      await end(sql, query)
      expect(await query.ending).toBe(expected)
    },
    { 'ksql.max.push.queries': '1' },
  ),
)

test('LIMIT also cuts the rows of a single record', () =>
  run(async (sql) => {
    const { rows, ending } = await follow(sql, 'SELECT EXPLODE(ARRAY[n, 2, 3]) FROM s EMIT CHANGES LIMIT 2;')
    await sql.execute("INSERT INTO s VALUES ('a', 1);")
    expect([await ending, rows]).toEqual(['Limit Reached', [[1], [2]]])
  }))

test('PRINT starts at the end, samples records, and names each format once', () =>
  run(async (sql) => {
    await sql.client.produce('s', [{ value: 'old' }])
    const { header, rows, ending } = await follow(sql, 'PRINT s INTERVAL 2 LIMIT 2;')
    await sql.client.produce(
      's',
      [0, 1, 2, 3, 4].map((timestampMs) => ({ key: 'k', value: 'new', timestampMs })),
    )
    expect([header.kind, await ending]).toEqual(['print', undefined])
    expect(rows).toEqual([
      expect.stringMatching(/^Key format/),
      expect.stringMatching(/^Value format/),
      ...[0, 2].map((ms) => `rowtime: 1970/01/01 00:00:00.00${ms} Z, key: k, value: new, partition: 0`),
    ])
  }))

test.each(['PRINT s FROM BEGINNING LIMIT 1;', 'SELECT n FROM s;', 'SELECT n FROM s EMIT CHANGES LIMIT 1;'])(
  '%s follows the isolation level',
  (text) =>
    run(async (sql) => {
      const producer = sql.client.producer({ transactionalId: 't' })
      for (const [n, end] of [
        [111111, 'abort'],
        [222222, 'commit'],
      ]) {
        await producer.begin()
        await producer.send('s', { value: JSON.stringify({ N: n }) })
        await producer[end]()
      }
      for (const level of ['read_committed', 'read_uncommitted']) {
        await sql.start('one', { 'consumer.isolation.level': level, 'auto.offset.reset': 'earliest' })
        expect(/111111|222222/.exec(await sql.query(text))[0]).toBe(level === 'read_committed' ? '222222' : '111111')
      }
    }),
)
