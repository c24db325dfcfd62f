// @module-tag sim
import { succeeded } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { drawSqlPlan } from './sql-plan.ts'
import { runSqlScene, type SqlScene, untilReady } from './sql-scene.ts'

interface Service extends SqlScene {
  run(text: string): Promise<unknown>
  rows(text: string, properties?: Record<string, string>): Promise<unknown[]>
  /** Writes `[id, n, seconds after a recent time]`, and leaves the queries time to process the records. */
  write(topic: string, ...rows: (readonly [string, number, number])[]): Promise<void>
}

const SOURCES = [
  ['STREAM', 'a'],
  ['STREAM', 'b'],
  ['TABLE', 't'],
  ['TABLE', 'u'],
].map(
  ([type, name]) => `CREATE ${type} ${name} (id STRING ${type === 'TABLE' ? 'PRIMARY ' : ''}KEY, n INT)
    WITH (KAFKA_TOPIC='${name}', VALUE_FORMAT='JSON', PARTITIONS=1);`,
)

/** Runs a test against a service with exactly-once processing, in simulated time. */
async function play(test: (service: Service) => Promise<void>, serverCount = 1, overrides = {}): Promise<void> {
  const settings = { 'processing.guarantee': 'exactly_once_v2', 'auto.offset.reset': 'earliest', ...overrides }
  await runSqlScene({
    name: 'sql-scene',
    seed: 1,
    options: undefined,
    drawPlan: (random) => ({ ...drawSqlPlan(random), serverCount, settings, isSlowNetwork: false }),
    async play(scene) {
      const { world, servers, client } = scene
      for (const server of servers) server.start()
      await untilReady(world, servers)
      const startMs = Math.floor(client.clock.now() / 60_000 - 10) * 60_000
      const run = (text: string) => servers[0]!.runStatements({ text }).finally(() => world.sleep(5_000))
      await run(SOURCES.join(''))
      await test({
        ...scene,
        run,
        rows: (text, properties = {}) => servers.at(-1)!.runQuery({ text, properties: Object.entries(properties) }),
        async write(topic, ...rows) {
          await client.produce(
            topic,
            rows.map(([key, n, seconds]) => ({ key, value: `{"n":${n}}`, timestampMs: startMs + seconds * 1000 })),
          )
          await world.sleep(5_000)
        },
      })
      return {}
    },
  })
}

describe('event time', () => {
  it('emits the windows that the last records of a burst have closed', () =>
    play(async ({ run, write, rows }) => {
      await run(`CREATE STREAM r AS SELECT id, n FROM (SELECT id, SUM(n) n FROM a
        WINDOW TUMBLING (SIZE 1 SECOND, RETENTION 1 DAY) GROUP BY id EMIT FINAL);`)
      await write('a', ['x', 1, 0], ['x', 2, 1], ['x', 3, 2])
      expect(await rows('SELECT n FROM r;')).toEqual([[1], [2]])
    }))

  it('does not take final results for late in a second window, with one partition', () =>
    play(async ({ run, write, rows }) => {
      await run(`CREATE TABLE r AS SELECT n, COUNT(*) total
        FROM (SELECT id, SUM(n) n FROM a WINDOW TUMBLING (SIZE 10 SECONDS) GROUP BY id EMIT FINAL)
        WINDOW TUMBLING (SIZE 1 SECOND, RETENTION 1 DAY, GRACE PERIOD 0 SECONDS) GROUP BY n;`)
      await write('a', ['y', 1, 0], ['x', 1, 5], ['z', 1, 20])
      expect(await rows('SELECT total FROM r;')).toEqual([[1], [1]])
    }))

  it.each(['id', 'n'])('keeps a second window open for the results that one on %s holds for an idle source', (key) =>
    play(async ({ run, write, rows, world }) => {
      await run(`CREATE TABLE r AS SELECT c, COUNT(*) total
        FROM (SELECT ${key}, COUNT(*) c FROM a WINDOW TUMBLING (SIZE 10 SECONDS) GROUP BY ${key} EMIT FINAL)
        WINDOW TUMBLING (SIZE 1 SECOND, RETENTION 1 DAY, GRACE PERIOD 0 SECONDS) GROUP BY c;`)
      await write('a', ['y', 2, 0], ['x', 1, 5])
      await world.sleep(30_000)
      await write('a', ['x', 3, 20])
      expect(await rows('SELECT total FROM r;')).toEqual([[1], [1]])
    }),
  )

  it.each(['id', 'n'])('emits the rows that a join on %s holds for idle sources when another source advances', (key) =>
    play(async ({ run, write, rows, world }) => {
      await run(`CREATE STREAM c (id STRING KEY, n INT) WITH (KAFKA_TOPIC='c', VALUE_FORMAT='JSON', PARTITIONS=1);
        CREATE STREAM r AS SELECT k, total FROM (SELECT k, COUNT(*) total FROM (
          SELECT a.n + 1 k, 1 one FROM a LEFT JOIN b WITHIN 5 SECONDS GRACE PERIOD 0 SECONDS ON a.${key} = b.${key} PARTITION BY a.n + 1
          UNION ALL SELECT n k, 1 one FROM c PARTITION BY n
        ) WINDOW TUMBLING (SIZE 10 SECONDS, RETENTION 1 DAY) GROUP BY k EMIT FINAL);`)
      await write('a', ['x', 1, 0])
      await write('c', ['x', 2, 1], ['x', 2, 60])
      await world.sleep(30_000)
      expect(await rows('SELECT total FROM r;')).toEqual([[2]])
    }),
  )

  it.each([
    [
      'window',
      'TABLE r AS SELECT id, COUNT(*) n FROM $ WINDOW TUMBLING (SIZE 1 SECOND, RETENTION 1 DAY) GROUP BY id EMIT FINAL',
    ],
    ['join', 'STREAM r AS SELECT j.id id, j.n n FROM $ JOIN a WITHIN 1 SECOND GRACE PERIOD 0 SECONDS ON j.id = a.id'],
  ])('keeps a %s open for the unmatched rows of an outer join on the same key', (_, query) =>
    play(async ({ run, write, rows, world, servers }) => {
      const outer = '(SELECT a.id id, a.n n FROM a LEFT JOIN b WITHIN 1 MINUTE GRACE PERIOD 0 SECONDS ON a.id = b.id) j'
      await run(`CREATE ${query.replace('$', outer)};`)
      await write('a', ['x', 1, 0], ['y', 1, 30])
      await write('b', ['y', 1, 30])
      servers[0]!.loseDisk()
      servers[0]!.start()
      await world.sleep(30_000)
      await write('a', ['z', 1, 100])
      await world.sleep(30_000)
      expect(await rows("SELECT n FROM r WHERE id = 'x';")).toEqual([[1]])
    }),
  )

  it('emits the rows of an outer join that return to its task through a repartition topic', () =>
    play(async ({ run, write, rows, world }) => {
      await run(`CREATE STREAM r AS SELECT a.id id, a.n n
        FROM (SELECT a.id id, a.n n FROM a LEFT JOIN b WITHIN 1 SECOND GRACE PERIOD 0 SECONDS ON a.id = b.id) j
        JOIN a WITHIN 1 SECOND GRACE PERIOD 0 SECONDS ON CAST(j.n AS STRING) = a.id;`)
      await write('a', ['x', 1, 0], ['1', 7, 0], ['x', 2, 200], ['2', 8, 200], ['z', 0, 400])
      await world.sleep(30_000)
      expect(await rows('SELECT n FROM r;')).toEqual([[7], [8]])
    }))

  const join = (within: string) =>
    `CREATE STREAM r AS SELECT a.id, b.n n FROM a LEFT JOIN b WITHIN ${within} ON a.id = b.id;`

  it('lets a record wait for its match during the grace period', () =>
    play(async ({ run, write, rows }) => {
      await run(join('1 SECOND GRACE PERIOD 1 MINUTE'))
      for (const topic of ['a', 'b']) await write(topic, ['x', 1, 30])
      for (const topic of ['a', 'b']) await write(topic, ['y', 2, 10])
      expect(await rows('SELECT n FROM r;')).toEqual([[1], [2]])
    }))

  it('joins records at the very end of a window', () =>
    play(async ({ run, write, rows }) => {
      await run(join('(0 SECONDS, 1 SECOND) GRACE PERIOD 0 SECONDS'))
      await write('a', ['x', 0, 0], ['y', 0, 1])
      await write('b', ['y', 1, 1])
      await write('b', ['x', 2, 1])
      expect(await rows('SELECT n FROM r;')).toEqual([[1], [2]])
    }))
})

it('counts a row once if both of its joined tables change in one commit', () =>
  play(async ({ run, write, rows }) => {
    for (const topic of ['t', 'u']) await write(topic, ['x', 7, 0])
    await run('CREATE TABLE r AS SELECT t.n, COUNT(*) total FROM t JOIN u ON t.id = u.id GROUP BY t.n;')
    expect(await rows('SELECT total FROM r;')).toEqual([[1]])
  }))

it.each([
  'SELECT * FROM t',
  'SELECT * FROM (SELECT * FROM t WHERE n > 0)',
  'SELECT t.id id, v.n n FROM t JOIN (SELECT * FROM u) v ON t.id = v.id',
  'SELECT id, SUM(n) n FROM b GROUP BY id',
  'SELECT id, n FROM b QUALIFY ROW_NUMBER() OVER (PARTITION BY id ORDER BY n DESC) = 1',
  'SELECT id, SUM(n) n FROM t GROUP BY id',
])('joins a stream with a row of (%s) that has changed in the same commit', (select) =>
  play(async ({ run, write, rows, world }) => {
    for (const topic of ['t', 'u', 'b']) await write(topic, ['x', 7, 0])
    await write('a', ['x', 1, 1])
    // The window turns on time alignment, without which the stream can overtake rows in a repartition topic.
    await run(`CREATE TABLE r AS SELECT a.id, MAX(j.n) n FROM a LEFT JOIN (${select}) j ON a.id = j.id
      WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY a.id;`)
    await world.sleep(10_000)
    expect(await rows('SELECT n FROM r;')).toEqual([[7]])
  }),
)

it('deletes a session of one instant when it stops passing HAVING', () =>
  play(async ({ run, write, client }) => {
    await run(`SET 'statestore.cache.max.bytes'='0';
      CREATE TABLE r AS SELECT id, COLLECT_LIST(n) n FROM a WINDOW SESSION (1 SECOND) GROUP BY id HAVING COUNT(*) = 1;`)
    await write('a', ['x', 1, 0], ['x', 2, 0], ['x', 3, 0])
    const values = []
    for await (const { value } of client.read({ topic: 'R', partition: 0, from: 'earliest', until: 'end' }))
      values.push(value && Buffer.from(value).toString())
    expect(values).toEqual(['{"N":[1]}', null])
  }))

it('does not read the state of tasks that a server has lost during a commit', () =>
  play(
    async ({ run, rows, client, world, broker, servers }) => {
      await run('CREATE TABLE r AS SELECT id, SUM(n) n FROM a GROUP BY id;')
      await client.produce('a', [{ key: 'x', value: '{"n":5}' }])
      await world.sleep(100)
      world.network.cut(servers[0]!.node.name, broker.node.name)
      expect(await rows('SELECT n FROM r;')).toEqual([[5]])
      await world.sleep(7_000)
      await expect(rows('SELECT n FROM r;')).rejects.toThrow('cannot be read now')
      world.network.mend(servers[0]!.node.name, broker.node.name)
      await world.sleep(60_000)
      expect(await rows('SELECT n FROM r;')).toEqual([[5]])
    },
    1,
    { 'commit.interval.ms': 3_000, 'session.timeout.ms': 6_000, 'heartbeat.interval.ms': 1_000 },
  ))

it('lets a failed join skip a rejected row after its error setting has changed', () =>
  play(async ({ run, write, rows, client }) => {
    succeeded(await client.admin.topics.create([{ name: 'R', configs: { 'cleanup.policy': 'compact' } }]))
    const query =
      'STREAM r AS SELECT NULLIF(a.n, 2) k, b.n n FROM a JOIN b WITHIN 1 HOUR ON a.id = b.id PARTITION BY NULLIF(a.n, 2);'
    await run(`CREATE ${query}`)
    await write('b', ['x', 9, 0])
    await write('a', ['x', 1, 0], ['x', 2, 0], ['x', 3, 0])
    expect(await rows('SELECT k FROM r;')).toEqual([])
    await run(
      `ALTER STREAM a ADD COLUMN note STRING; SET 'ksql.fail.on.production.error'='false'; CREATE OR REPLACE ${query}`,
    )
    expect(await rows('SELECT k FROM r;')).toEqual([[1], [3]])
  }))

describe('a committed read', () => {
  const committed = { 'ksql.query.pull.read.committed': 'true' }
  const SUMS = "SET 'commit.interval.ms'='9000'; CREATE TABLE r AS SELECT id, SUM(n) n FROM a GROUP BY id;"

  it.each(["SELECT n FROM r WHERE id = 'x';", 'SELECT n FROM r;'])('waits for the commit in %s', (select) =>
    play(async ({ run, rows, client, world, broker }) => {
      await run(`${SUMS} CREATE STREAM updates (n INT) WITH (KAFKA_TOPIC='R', VALUE_FORMAT='JSON');`)
      expect(await rows(select, committed)).toEqual([])
      await client.produce('a', [{ key: 'x', value: '{"n":5}' }])
      await world.sleep(500)
      expect([await rows(select), await rows('SELECT n FROM updates;')]).toEqual([[[5]], []])
      broker.kill()
      await expect(rows(select, committed)).rejects.toThrow('cannot be read now')
      await broker.start()
      await world.sleep(30_000)
      await client.produce('a', [{ key: 'x', value: '{"n":1}' }])
      await world.sleep(500)
      expect(await rows(select, committed)).toEqual([[6]])
      await world.sleep(100)
      expect(await rows('SELECT n FROM updates;')).toEqual([[5], [6]])
    }),
  )

  it('never returns a row whose transaction aborts', () =>
    play(async ({ run, rows, client, world }) => {
      succeeded(await client.admin.topics.create([{ name: 'R', configs: { 'max.message.bytes': '10' } }]))
      await run(SUMS)
      await client.produce('a', [{ key: 'x', value: '{"n":5}' }])
      await world.sleep(500)
      expect(await rows('SELECT n FROM r;')).toEqual([[5]])
      await expect(rows('SELECT n FROM r;', committed)).rejects.toThrow('cannot be read now')
    }))
})

it('switches the readers of all servers to a rebuilt table', () =>
  play(async ({ run, write, rows, servers, world }) => {
    const lookup = "SELECT n FROM r WHERE id = 'x';"
    const rebuilt = 'AS SELECT id, MAX(n) n FROM a GROUP BY id;'
    await run('CREATE TABLE r AS SELECT id, SUM(n) n FROM a GROUP BY id; CREATE TABLE copy AS SELECT * FROM r;')
    await write('a', ['x', 2, 0], ['x', 3, 1])
    await run(`CREATE TABLE r2 ${rebuilt}`)
    expect(await rows(lookup)).toEqual([[5]])
    await expect(run('ALTER TABLE r SWAP WITH a;')).rejects.toThrow('only with another table')
    expect(JSON.stringify(await run('ALTER TABLE r SWAP WITH r2;'))).toContain('still read R: CTAS_COPY')
    expect(await rows(lookup)).toEqual([[3]])
    await expect(run('DROP TABLE r2;')).rejects.toThrow('is used by CTAS_COPY')
    await expect(run('CREATE OR REPLACE TABLE copy AS SELECT * FROM r;')).rejects.toThrow('its sources')
    await run(`DROP TABLE copy; DROP TABLE r2 DELETE TOPIC; CREATE OR REPLACE TABLE r ${rebuilt}`)
    await expect(run(`CREATE TABLE r2 ${rebuilt}`)).rejects.toThrow('since a swap')
    for (const server of servers) {
      await server.close()
      server.start()
    }
    await untilReady(world, servers)
    await write('a', ['x', 4, 2])
    expect(await rows(lookup)).toEqual([[4]])
  }, 2))

it('does not read a topic that has received secrets since it was declared', () =>
  play(async ({ run, rows, client, servers, world }) => {
    succeeded(await client.admin.topics.create([{ name: 'workers', configs: { 'cleanup.policy': 'compact' } }]))
    const rest = "KEY, v STRING) WITH (KAFKA_TOPIC='workers', FORMAT='KAFKA');"
    await run(`CREATE STREAM s (k STRING ${rest} CREATE SOURCE TABLE kept (k STRING PRIMARY ${rest}`)
    const value = '{"properties":{"connector.class":"JdbcSinkConnector","connection.password":"example"}}'
    await client.produce('workers', [{ key: 'connector-orders', value }])
    for (const select of ['* FROM s', '* FROM s EMIT CHANGES', 'v, COUNT(*) FROM s GROUP BY v EMIT CHANGES'])
      await expect(rows(`SELECT ${select} LIMIT 1;`)).rejects.toThrow('ksql.secret.topics.readable')
    await servers[0]!.close()
    servers[0]!.start()
    await untilReady(world, servers)
    await expect(rows('SELECT * FROM kept;')).rejects.toThrow('has failed')
  }))

it('says that it is stopping to a statement that its shutdown interrupts', () =>
  play(async ({ servers, world }) => {
    const server = servers[0]!
    const outcomes = new Set<string>()
    world.network.setQuality({ latencyMs: [5, 5], bytesPerMs: 100_000 })
    for (let delayMs = 0; !outcomes.has('done'); delayMs += 5) {
      await server.call(async (service) => {
        const running = service.runStatements({ text: `CREATE TYPE t${delayMs} AS INT;` }, service.ownCaller)
        const [outcome] = await Promise.allSettled([running, world.sleep(delayMs).then(() => service.stop())])
        outcomes.add(outcome.status === 'fulfilled' ? 'done' : (outcome.reason.cause ?? outcome.reason).kind)
      })
      server.node.kill()
      server.start()
      await untilReady(world, servers)
    }
    expect([...outcomes]).toEqual(['stopping', 'done'])
  }))

it.each(['CREATE STREAM r AS SELECT * FROM a;', 'SELECT n, COUNT(*) FROM a GROUP BY n EMIT CHANGES LIMIT 1;'])(
  'waits for a broker that can take the topics of %s',
  (text) =>
    play(async ({ run, rows, write, client, world }) => {
      await write('a', ['x', 1, 0])
      const resource = { type: 'broker', name: '1' } as const
      const cordon = (value: string) =>
        client.admin.configs
          .alter([{ resource, changes: [{ name: 'cordoned.log.dirs', operation: 'set', value }] }])
          .then(succeeded)
      await cordon('*')
      await world.sleep(5_000)
      const [result] = await Promise.all([
        (text.startsWith('CREATE') ? run : rows)(text),
        world.sleep(3_000).then(() => cordon('')),
      ])
      expect(result).toHaveLength(1)
    }),
)
