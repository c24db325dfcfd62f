// @module-tag slow
import { createJsonSamples } from '@ottla/java-compat/testing'
import { countSituations } from '@ottla/platform'
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

/** Set SQL_FUZZ_SEEDS to try more. */
const SEEDS = Array.from({ length: Number(process.env.SQL_FUZZ_SEEDS ?? 4) }, (_, seed) => seed)
const SETTINGS = {
  'auto.offset.reset': 'earliest',
  'ksql.logging.processing.topic.auto.create': 'true',
  'ksql.logging.processing.topic.name': 'log',
}
/** A handler may need the input of a rejected result, so all records take the general path. */
const GENERAL_PATH = "SET 'ksql.fail.on.production.error'='false';"

const VARIANTS = [
  { partitionCount: 1, settings: {} },
  { partitionCount: 3, settings: { 'ksql.streams.producer.compression.type': 'lz4' } },
  // The producer runs out of memory, so that records wait.
  { partitionCount: 1, settings: { 'ksql.streams.producer.buffer.memory': '70000' } },
]

const NUMBERS = `0 -0 -7 007 1.0 1.5 1.005 12.50 1e3 1. 2147483647 2147483648 86400000 999999999999999 1000000000000000
  9007199254740993 9223372036854775808 99999999999.99 "12" "x" true null [] {}`.split(/\s+/)
const STRINGS = String.raw`"" "web" "é" "😀" "a\"b" "\u0041" "\/" "/" "\ud800" "\x" 12 true null {"a":[1]}`
  .split(' ')
  .concat('"\x7f"', '"\t"', `"${'/<\x7f '.repeat(40)}"`, `"${'y'.repeat(3000)}"`, `"${'y'.repeat(5000)}"`)
/** The last name would end a string or a template in generated code. */
const COLUMNS =
  'n BIGINT, i INT, x DECIMAL(12, 2), d DOUBLE, s STRING, u STRING, t TIME, l ARRAY<STRING>, `\'"\\$}` STRING'
const ITEMS =
  `n|i|x|d|s|u|t|l|\`'"\\$}\`|n|s|u|n + 1|100 / i|x * 0.908|UCASE(COALESCE(s, 'none'))|LEN(u)|CAST(s AS INT)|ROWTIME|
  STRUCT(a := n, b := u)|TRANSFORM(l, one => CONCAT(one, s))|RPAD(s, i * 20, '.')|'"\\'|AS_VALUE(k)`.split('|')
const CONDITIONS = ['TRUE', "x > 600 AND s = 'web'", 'n % 3 = 0', "u LIKE '%1%'", '10 / i < 1', 'k IS NOT NULL']

function drawValue(random: SeededRandom, order: readonly number[]): string {
  const or = (usual: unknown, others: readonly string[]) => (random.chance(0.03) ? random.pick(others) : usual)
  const members = [
    `"n":${or(5e12 + random.integer(1e6), NUMBERS)}`,
    `"I":${or(random.integer(random.chance(0.02) ? 2000 : 30), NUMBERS)}`,
    `"x":${or(random.integer(1e5) / 100, NUMBERS)}`,
    `"d":${or(random.integer(1e4) / 8, NUMBERS)}`,
    `"s":${or(random.pick(['"web"', '"12"', 'null']), STRINGS)}`,
    `"u":${or(`"https://example.com/${random.integer(1e5)}"`, STRINGS)}`,
    `"t":${or(random.integer(86_400_000), NUMBERS)}`,
    `"l":[${or('"a","b"', STRINGS)}]`,
    `"other":${or(1, [...NUMBERS, ...STRINGS])}`,
    `${JSON.stringify('\'"\\$}')}:${or('"q"', STRINGS)}`,
  ]
  const text = `{${order.map((index) => members[index])}}`
  const variants = [
    `${text} `,
    `${text}x`,
    text.slice(0, -1),
    text.replace('{', '{"n":1,'),
    text.replace(/"[a-z]"/, '"n"'),
  ]
  return or(text, [...variants, text.toUpperCase(), text.replaceAll('":', '": '), 'null', '']) as string
}

function drawRecords(random: SeededRandom, keyType: string, count: number) {
  const order = random.shuffled([0, 1, 2, 3, 4, 5, 7, 8, ...random.pick([[6, 9], [6], [9]])])
  const samples = createJsonSamples(100)
  return Array.from({ length: count }, (_, index) => {
    const isOdd = index > 600 && random.chance(0.06)
    const key = keyType === 'STRING' ? Buffer.from(`k${index}`) : Buffer.alloc(keyType === 'INT' ? 4 : 8, index)
    const value = drawValue(random, order)
    return {
      key: isOdd ? random.pick([key, null, Buffer.from([0xff, 0x41]), Buffer.from('é'), Buffer.alloc(0)]) : key,
      value: isOdd ? random.pick([value, value, null, random.pick(samples).bytes]) : value,
      headers: random.chance(0.05) ? [{ key: 'trace', value: `${index}` }] : [],
      timestampMs: isOdd && random.chance(0.2) ? 0 : 1.7e12 + random.integer(5000),
      partition: 0,
    }
  })
}

async function readAll({ client }: SimulatedService, topic: string) {
  const found = []
  const { partitions } = await client.topic(topic)
  const range = { from: 'earliest', until: 'end', isolation: 'read-committed' } as const
  const show = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('latin1')
  for (const { partition } of partitions)
    for await (const { key, value, timestampMs, headers } of client.read({ topic, partition, ...range }))
      found.push({ key: show(key), value: show(value), timestampMs, headers: headers.map((one) => show(one.value)) })
  // Records without a key can be in any partition.
  return partitions.length > 1 ? found.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)) : found
}

/** Runs a query over all of its input. Returns its results and log entries, and whether it took the fast path. */
async function runQuery(sql: SimulatedService, name: string, select: string, before = '', partitionCount = 1) {
  const logged = (await readAll(sql, 'log')).length
  const [, situations] = await countSituations(async () => {
    await sql.execute(`${before} CREATE STREAM ${name} WITH (PARTITIONS=${partitionCount}) AS ${select};`)
    await sql.world.sleep(3000)
  })
  const log = (await readAll(sql, 'log')).slice(logged).map(({ value }) => JSON.stringify(JSON.parse(value!).message))
  expect((await sql.describeLastQuery()).queryErrors).toEqual([])
  await sql.execute('TERMINATE ALL;')
  return { output: { results: await readAll(sql, name), log }, runCount: situations['records-take-shortcut'] ?? 0 }
}

it.each(SEEDS)('writes the same bytes and log entries as the steps of a random query, with seed %i', (seed) =>
  SimulatedService.run(
    async (sql) => {
      const random = new SeededRandom(`transcoder ${seed}`)
      const { partitionCount } = VARIANTS[seed % VARIANTS.length]!
      const keyType = ['BIGINT', 'STRING', 'INT', 'no key'][seed % 4]!
      const [hasKey, usesKey] = [keyType !== 'no key', (text: string) => /\bk\b/.test(text)]
      await sql.execute(`CREATE STREAM input (${hasKey ? `k ${keyType} KEY,` : ''} ${COLUMNS})
      WITH (KAFKA_TOPIC='input', VALUE_FORMAT='JSON', PARTITIONS=1);`)
      const records = drawRecords(random, keyType, 1500).map((one) =>
        hasKey || random.chance(0.05) ? one : { ...one, key: null },
      )
      await sql.client.produce('input', records)
      const pick = (choices: readonly string[]) => random.pick(choices.filter((one) => hasKey || !usesKey(one)))
      for (let index = 0; index < 3; index++) {
        const items = Array.from({ length: 1 + random.integer(8) }, (_, at) => `${pick(ITEMS)} AS \`'"\\${at}\``)
        const list = index === 0 ? '*' : [...(hasKey ? ['k'] : []), ...items].join()
        const select = `SELECT ${list} FROM input WHERE ${pick(CONDITIONS.slice(0, hasKey ? undefined : -1))}`
        const fast = await runQuery(sql, `FAST${index}`, select, '', partitionCount)
        const general = await runQuery(sql, `GENERAL${index}`, select, GENERAL_PATH, partitionCount)
        expect(fast.output, select).toEqual(general.output)
        expect(general.output.results.length * general.output.log.length, select).toBeGreaterThan(0)
        expect([fast.runCount > 50, general.runCount], select).toEqual([true, 0])
      }
    },
    { ...SETTINGS, ...VARIANTS[seed % VARIANTS.length]!.settings },
  ),
)

it('leaves the queries that it cannot compile to their steps', () =>
  SimulatedService.run(async (sql) => {
    await sql.client.produce(
      's',
      Array.from({ length: 700 }, (_, n) => ({ key: 'k', value: `{"n":${n}}` })),
    )
    const last = { key: 'k', value: '{"N":699}' }
    for (const [index, [select, expected]] of Object.entries({
      'SELECT k, ROWOFFSET AS n FROM s': last,
      'SELECT k, EXPLODE(ARRAY[n]) AS n FROM s': last,
      "SELECT k + '2' AS k2, n FROM s PARTITION BY k + '2'": { ...last, key: 'k2' },
    }).entries()) {
      const { output, runCount } = await runQuery(sql, `R${index}`, select)
      expect([output.results.at(-1), runCount], select).toMatchObject([expected, 0])
    }
  }, SETTINGS))

it('writes each result exactly once, although the server is killed with results in flight', () => {
  const settings = { ...SETTINGS, 'processing.guarantee': 'exactly_once_v2', 'commit.interval.ms': '1000' }
  return SimulatedService.run(async (sql) => {
    await sql.execute('CREATE STREAM even AS SELECT * FROM s WHERE n % 2 = 0;')
    const delaysMs = [0, 1, 5, 200]
    const findEnd = async () =>
      (await sql.client.admin.partitions.offsetsAt([{ topic: 'EVEN', partition: 0 }], 'latest'))[0]!
    const [, situations] = await countSituations(async () => {
      for (const [round, delayMs] of delaysMs.entries()) {
        await sql.world.sleep(30_000)
        const values = Array.from({ length: 1500 }, (_, index) => `{"n":${1500 * round + index}}`)
        const end = await findEnd()
        await sql.client.produce(
          's',
          values.map((value) => ({ key: 'k', value })),
        )
        while ((await findEnd()) === end) await sql.world.sleep(1)
        await sql.world.sleep(delayMs)
        await sql.start('one', settings)
      }
      await sql.world.sleep(60_000)
    })
    const expected = Array.from({ length: 750 * delaysMs.length }, (_, index) => `{"N":${2 * index}}`)
    expect((await readAll(sql, 'EVEN')).map(({ value }) => value)).toEqual(expected)
    expect(await findEnd(), 'some results were aborted').toBeGreaterThan(expected.length + 100)
    expect(Object.keys(situations)).toEqual(
      expect.arrayContaining(['records-take-shortcut', 'output-goes-into-batches']),
    )
  }, settings)
})
