// @module-tag slow
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

const { run } = SimulatedService
const EARLIEST = "SET 'auto.offset.reset'='earliest';"
const LOG = {
  'ksql.logging.processing.topic.auto.create': 'true',
  'ksql.logging.processing.stream.auto.create': 'true',
}

async function expectResults(sql: SimulatedService, cases: [string, string | RegExp][]): Promise<void> {
  for (const [text, expected] of cases)
    expect((await sql.query(text)).join(' '), text).toEqual(
      typeof expected === 'string' ? expected : expect.stringMatching(expected),
    )
}

test('queries over a stream start and end where they are told to', () =>
  run(async (sql) => {
    await sql.client.produce(
      's',
      ['{"n":0}', '{"n":1}', '{"n":2}', 'bad'].map((value, index) => ({ key: 'a', value, timestampMs: 1000 * index })),
    )
    // biome-ignore format: one query on each line
    await expectResults(sql, [
    ['SELECT n FROM s;', '0 1 2 Query Completed'],
    ['SELECT n FROM s LIMIT 2;', '0 1 Limit Reached'],
    ['SELECT n FROM s LIMIT 0;', 'Limit Reached'],
    ['SELECT n FROM s ORDER BY n > 0 DESC, 1 LIMIT 2;', '1 2 Query Completed'],
    ['SELECT DISTINCT k FROM s WHERE ROWPARTITION = 0;', 'a Query Completed'],
    ['SELECT COUNT(*) FROM s WHERE ROWPARTITION > 0;', '0 Query Completed'],
    ['SELECT n FROM s WHERE 0 < ROWOFFSET AND 2 > ROWOFFSET;', '1 Query Completed'],
    ['SELECT n FROM s WHERE 1000 <= ROWTIME AND 1 >= ROWOFFSET;', '1 Query Completed'],
    ["SELECT n FROM s STARTING AT TIMESTAMP '1970-01-01T00:00:02';", '2 Query Completed'],
    ['SELECT n FROM s STARTING AT OFFSET 1 EMIT CHANGES LIMIT 2;', '1 2 Limit Reached'],
    ['SELECT n FROM s STARTING AT TIMESTAMP 2000 EMIT CHANGES LIMIT 1;', '2 Limit Reached'],
    ['SELECT n FROM s EMIT CHANGES LIMIT 0;', 'Limit Reached'],
    [`${EARLIEST} SELECT EXPLODE(ARRAY[n, 9]) FROM s EMIT CHANGES LIMIT 3;`, '0 9 1 Limit Reached'],
    [`${EARLIEST} SET 'cache.max.bytes.buffering'='0'; SELECT k, WINDOWEND, SUM(n) FROM s WINDOW TUMBLING (SIZE 5 SECONDS) GROUP BY k HAVING SUM(n) < 1 EMIT CHANGES LIMIT 2;`, 'a,5000,0 deleted a,5000, Limit Reached'],
    ["SET 'ksql.fail.on.deserialization.error'='true'; SELECT n FROM s;", /^40001 The record at offset 3 of s-0/],
    ["SET 'ksql.fail.on.deserialization.error'='true'; SELECT n FROM s WHERE ROWOFFSET < 3;", '0 1 2 Query Completed'],
    ["SET 'ksql.fail.on.deserialization.error'='true'; SELECT n FROM s WHERE ROWOFFSET > 3;", 'Query Completed'],
    ["SET 'ksql.fail.on.deserialization.error'='true'; SELECT n FROM s WHERE ROWTIME > 3000;", 'Query Completed'],
    ['PRINT s FROM BEGINNING INTERVAL 2 LIMIT 2;', /^Key format: .*Value format: JSON.* rowtime: 1970\/01\/01 00:00:00.000 Z, key: a, value: {"n":0}, partition: 0 rowtime: [^,]+, key: a, value: {"n":2}, partition: 0$/],
    ['PRINT s LIMIT 0;', ''],
    ['PRINT ss;', /^40001 .*Did you mean s\?/],
    ['', /^40001 .*one SELECT or PRINT/],
    ['SHOW TYPES; SELECT n FROM s;', /^40001 .*one SELECT or PRINT/],
    ['SHOW TYPES;', /^40001 .*to \/ksql/],
  ])
    const live = ['PRINT s LIMIT 1;', 'SELECT n FROM s EMIT CHANGES;', 'SELECT SUM(n) FROM s EMIT CHANGES;'].map(
      (text) => sql.query(text),
    )
    await sql.world.sleep(1000)
    await sql.execute("INSERT INTO s VALUES ('a', 7);")
    await sql.world.sleep(3000)
    await sql.service.stop()
    const stopped = ['7', '50303 The server is stopping.']
    expect(await Promise.all(live)).toEqual([
      expect.arrayContaining([expect.stringContaining('{"N":7}')]),
      stopped,
      stopped,
    ])
  }))

test('a lookup returns the same rows when its plan is reused', () =>
  run(async (sql) => {
    await sql.execute(`CREATE TABLE pairs WITH (FORMAT='JSON') AS SELECT k, n, COUNT(*) c FROM s GROUP BY k, n;
      CREATE TABLE numbers AS SELECT n, COUNT(*) c FROM s GROUP BY n;
      INSERT INTO s VALUES ('it''s', -1); INSERT INTO s VALUES ('b', 0); INSERT INTO s VALUES ('b', 0);`)
    await sql.world.sleep(3000)
    // biome-ignore format: one query on each line
    for (const [rest, rows, isAtOnce] of [
    ["c FROM pairs WHERE n = -1 AND k = 'it''s'", '1', true],
    ["c FROM pairs WHERE n = -0 AND k = 'b'", '2', true],
    ["c FROM pairs WHERE k = 'b' AND n = 2147483647", '', true],
    ["c FROM pairs WHERE k = 'b' AND n = 4294967296", '', false],
    ["c FROM pairs WHERE k = 'b' AND n IN (0, 1)", '2', false],
    ["c FROM pairs WHERE k = 'b' AND c = 2", '2', false],
    ['c FROM numbers WHERE n IN (-1, 0, 0)', '1 2', true],
    [`c FROM numbers WHERE n IN (${[...Array(17).keys()]})`, '2', false],
    ['c FROM numbers WHERE n = 0', '2', true],
    ['c FROM numbers WHERE n = 0 - 1', '1', false],
    ['c FROM numbers WHERE n = 0 AND c = 1', '', false],
    ['c FROM numbers WHERE n = 0 LIMIT 1', '2', false],
    ['SUM(c) FROM numbers WHERE n IN (0, -1)', '3', false],
  ] as const) {
    const text = `SELECT ${rest};`
    await expectResults(sql, [[text, rows], [text, rows]])
    expect(sql.service.lookUpAtOnce({ text }, sql.service.ownCaller)?.rows.join(' '), text).toBe(isAtOnce ? rows : undefined)
  }
    await sql.execute('ALTER TABLE pairs SWAP WITH numbers; DROP TABLE numbers;')
    await expectResults(sql, [
      ['SELECT c FROM pairs WHERE n = 0;', '2'],
      ['SELECT c FROM numbers WHERE n = 0;', /^40001/],
    ])
  }))

test.for([
  ['TUMBLING (SIZE 1 SECOND)', 2000],
  ['SESSION (10 MILLISECONDS)', 1000],
] as const)('a pull query selects %s windows by their bounds', ([window, end]) =>
  run(async (sql) => {
    await sql.execute(`CREATE TABLE w AS SELECT k, SUM(n) n FROM s WINDOW ${window} GROUP BY k;`)
    await sql.client.produce(
      's',
      [0, 1, 2].map((n) => ({ key: 'a', value: `{"n":${n}}`, timestampMs: 1000 * n })),
    )
    await sql.world.sleep(2000)
    for (const key of ["k = 'a'", "k > ''"]) {
      for (const [operator, rows] of Object.entries({
        '<': '0',
        '<=': '0 1',
        '=': '1',
        '>=': '1 2',
        '>': '2',
        '<>': '0 2',
      }))
        await expectResults(
          sql,
          [`WINDOWSTART ${operator} 1000`, `WINDOWEND ${operator} ${end}`].map((bound) => [
            `SELECT n FROM w WHERE ${key} AND ${bound};`,
            rows,
          ]),
        )
    }
    await expectResults(sql, [['SELECT *, ROWTIME FROM w WHERE n = 1;', `a,1000,${end},1,1000`]])
  }),
)

test('scans beyond the limit are rejected until the running ones end', () =>
  run(
    async (sql) => {
      for (let round = 0; round < 2; round++)
        expect((await Promise.all([1, 2].map(() => sql.query('SELECT n FROM s;')))).join()).toMatch(
          /^Query Completed,42900 .*scans/,
        )
    },
    { 'ksql.query.pull.max.concurrent.scans': '1' },
  ))

test.each([true, false])('the processing log describes failures, with rows.include=%s', (hasRows) =>
  run(
    async (sql) => {
      await sql.execute(
        "CREATE STREAM b (k INT KEY, n INT, d DECIMAL(2, 1), y BYTES, m MAP<STRING, BIGINT>) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');",
      )
      await sql.client.produce('s', [
        { key: 'key', value: '{}' },
        { value: 'bad' },
        { value: '{"n":0,"d":1.5,"y":"YWJj","m":{"a":9007199254740993}}' },
      ])
      await sql.query('SELECT 1 / n, d, y, m FROM b;')
      await sql.world.sleep(1000)
      const [bad, failed] = ['message->deserializationError->', 'message->recordProcessingError->']
      await expectResults(sql, [
        [
          `SELECT level, logger, ${bad}target, ${bad}\`topic\`, ${bad}recordB64 FROM ksql_processing_log WHERE message->type = 0 AND \`TIME\` > 0;`,
          `ERROR,processing.pull,key,s,${hasRows ? btoa('key') : ''} ERROR,processing.pull,value,s,${hasRows ? btoa('bad') : ''} Query Completed`,
        ],
        [
          `SELECT ${bad}errorMessage, ${failed}cause[1], ${failed}record FROM ksql_processing_log WHERE message->type = 1;`,
          hasRows ? /0,"1.5","YWJj",\[\["a","9007199254740993"\]\]/ : /^,.*zero.*, Query Completed$/,
        ],
      ])
      await sql.execute('DROP STREAM ksql_processing_log;')
      await sql.start('one', LOG)
      expect((await sql.execute('SHOW STREAMS;')).streams).toHaveLength(2)
    },
    { ...LOG, 'ksql.logging.processing.rows.include': `${hasRows}` },
  ),
)

test('a persistent query logs a bad key as such', () =>
  run(async (sql) => {
    await sql.execute(`CREATE STREAM b (k INT KEY, n INT) WITH (KAFKA_TOPIC='s', KEY_FORMAT='JSON', VALUE_FORMAT='JSON');
      CREATE STREAM c AS SELECT * FROM b;`)
    await sql.client.produce('s', [{ key: 'key', value: '{}' }])
    await sql.world.sleep(2000)
    await expectResults(sql, [
      ['SELECT message->deserializationError->target FROM ksql_processing_log;', 'key Query Completed'],
    ])
  }, LOG))

test('the processing log takes a thousand entries in a second', () =>
  run(
    async (sql) => {
      await sql.client.produce('s', Array(1001).fill({ value: 'bad' }))
      for (const count of [1000, 2000]) {
        await sql.query('SELECT n FROM s;')
        await sql.world.sleep(2000)
        expect(await sql.client.admin.partitions.offsetAt({ topic: 'log', partition: 0 }, 'latest')).toBe(count)
      }
    },
    { ...LOG, 'ksql.logging.processing.topic.name': 'log' },
  ))

test('a failed query restarts with a doubling delay, keeps its last errors, and recovers', () =>
  run(
    async (sql) => {
      const { commandStatus } = await sql.execute(
        "SET 'ksql.fail.on.deserialization.error'='true'; CREATE TABLE t AS SELECT k, SUM(n) FROM s GROUP BY k;",
      )
      const explain = async () => (await sql.execute(`EXPLAIN ${commandStatus.queryId};`)).queryDescription
      await sql.client.produce('s', [{ value: 'bad' }])
      await sql.world.sleep(60_000)
      const { state, queryErrors } = await explain()
      expect([state, queryErrors]).toMatchObject(['ERROR', [{ type: 'USER' }, { type: 'USER' }]])
      await expectResults(sql, [
        ['SELECT * FROM t;', /^50300 .*has failed on this server/],
        [
          'SELECT COUNT(message->kafkaStreamsThreadError->threadName), COUNT(*) FROM ksql_processing_log;',
          '3,6 Query Completed',
        ],
      ])
      await sql.client.admin.topics.deleteRecords([{ topic: 's', partition: 0, offset: 1 }])
      await sql.world.sleep(60_000)
      expect((await explain()).state).toBe('RUNNING')
    },
    { ...LOG, 'ksql.query.error.max.queue.size': '2' },
  ))
