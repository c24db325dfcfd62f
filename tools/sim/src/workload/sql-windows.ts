import { type Client, succeeded } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { demand } from '../checkers/violation.ts'
import type { RunReport, Workload } from '../workload.ts'
import { injectAll, instanceInjections } from './actors/instance-faults.ts'
import { drawSqlPlan, hasReliableState, type SqlPlan } from './sql/sql-plan.ts'
import { runSqlScene, type SqlScene, settle, untilReady } from './sql/sql-scene.ts'
import { GRACE_MS, type TimedEvent, WINDOW_QUERIES, type WindowQuery } from './sql/window-queries.ts'

/**
 * Runs a query with windows on servers that crash, freeze and lose their disks. Each source partition is in time order
 * within the grace period, but the partitions are far apart. The result must equal a batch computation.
 */
export const sqlWindowsWorkload: Workload = {
  name: 'sql-windows',
  description: 'windowed SQL queries on several servers, with backlogs and faults, which must skip no record as late',
  run: (seed, options) => runSqlScene({ name: 'sql-windows', seed, options, drawPlan, play }),
}

interface WindowsPlan extends SqlPlan {
  readonly query: keyof typeof WINDOW_QUERIES
  /** The event time that the records from before the start of the query cover. */
  readonly backlogMs: number
  /** How long after their timestamps the records of each partition are written. */
  readonly delaysMs: readonly number[]
  /** When the first partition gets its last record, as a share of the run. With 0 it stays empty. */
  readonly firstPartitionUntil: number
}

const TOPICS = ['clicks', 'orders'] as const
const TICK_MS = 1000
const SHOP_COUNT = 7
/** The shops from this one on mark the records that close the last windows. Their own results are not checked. */
const CLOSING_SHOP = 100

function drawPlan(random: SeededRandom): WindowsPlan {
  const plan = drawSqlPlan(random)
  const partitionCount = random.pick([2, 3, 4])
  const settings = {
    'auto.offset.reset': 'earliest',
    'num.stream.threads': random.pick([1, 1, 2]),
    // It is shorter than the session timeout, so the partitions of a dead server would seem idle if only silence counted.
    'watermark.idle.timeout.ms': 5_000,
    'state.checkpoint.interval.ms': random.pick([0, 10_000]),
  }
  return {
    ...plan,
    partitionCount,
    settings: { ...plan.settings, ...settings },
    query: random.pick(Object.keys(WINDOW_QUERIES) as WindowsPlan['query'][]),
    backlogMs: random.pick([0, 60_000, 3_600_000]),
    delaysMs: Array.from({ length: partitionCount }, () => random.pick([0, 0, 8_000, 200_000])),
    firstPartitionUntil: random.pick([0, 0.3, 1]),
  }
}

async function play({ world, broker, plan, client, servers }: SqlScene<WindowsPlan>): Promise<RunReport['counts']> {
  const { partitionCount: partitions, delaysMs } = plan
  const query: WindowQuery = WINDOW_QUERIES[plan.query]
  const random = world.random.fork('input')
  for (const name of TOPICS)
    await client.retrying(() => client.admin.topics.create([{ name, partitions }]).then(succeeded))
  for (const server of servers) server.start()
  await untilReady(world, servers)

  const events: TimedEvent[] = []
  let rounds = 0
  /** Writes a click to each partition, and maybe its order. Both are at most the grace period older than `timeOf`. */
  const writeRound = async (firstPartition: number, timeOf: (partition: number) => number, shop?: number) => {
    const round = delaysMs.flatMap((_, partition) => {
      const click = { shop: shop ?? random.integer(SHOP_COUNT), partition }
      const topics = partition < firstPartition ? [] : shop !== undefined || random.chance(0.9) ? TOPICS : []
      // Some orders belong to no click. They are written anyway, so that their partition does not become idle.
      return topics.map((topic) => ({
        ...click,
        topic,
        id: 2 * (rounds * partitions + partition) + (topic === 'orders' && random.chance(0.4) ? 1 : 0),
        timestampMs: timeOf(partition) - random.integer(GRACE_MS + 1),
      }))
    })
    rounds++
    events.push(...round)
    const toRecord = ({ id, shop, partition, timestampMs }: (typeof round)[number]) => ({
      key: `${id}`,
      value: JSON.stringify({ id, shop }),
      partition,
      timestampMs,
    })
    const writes = TOPICS.map((topic) => [topic, round.filter((one) => one.topic === topic).map(toRecord)] as const)
    await Promise.all(writes.map(([topic, records]) => records.length > 0 && client.produce(topic, records)))
  }
  const startMs = client.clock.now()
  for (let ms = plan.backlogMs; ms > 0; ms -= plan.backlogMs / 40)
    await writeRound(plan.firstPartitionUntil > 0 ? 0 : 1, (partition) => startMs - ms - delaysMs[partition]!)

  const sources = TOPICS.map(
    (name) =>
      `CREATE STREAM ${name} (k STRING KEY, id INT, shop INT) WITH (KAFKA_TOPIC='${name}', VALUE_FORMAT='JSON');`,
  )
  await servers[0]!.runStatements({ text: `${sources.join('')} CREATE ${query.type} result AS ${query.select};` })

  const lengthMs = plan.faults.reduce((sum, fault) => sum + fault.afterMs + fault.lengthMs, 10_000)
  const writeLive = async () => {
    for (let ms = 0; ms < lengthMs; ms += TICK_MS) {
      await writeRound(ms < plan.firstPartitionUntil * lengthMs ? 0 : 1, (one) => client.clock.now() - delaysMs[one]!)
      await client.clock.sleep(TICK_MS)
    }
  }
  await Promise.all([writeLive(), injectAll(plan.faults, instanceInjections, { world, broker, instances: servers })])
  await untilReady(world, servers)

  const [clicks, orders] = TOPICS.map((topic) => events.filter((one) => one.topic === topic))
  const expected = query.compute(clicks!, orders!)
  const closingId = 2 * rounds * partitions
  // A task closes its windows only when it has a later record, so these have enough keys to reach every partition.
  await world.sleep(12_000)
  for (let index = 0; index < 24; index++) await writeRound(1, () => client.clock.now(), CLOSING_SHOP + index)
  const closingMs = client.clock.now() - 6_000
  const isChecked = (tag: string) =>
    tag.includes('@') ? Number(tag.split('@')[1]) < closingMs : Number(tag) < closingId
  if (plan.query === 'KEYED_JOIN' && plan.firstPartitionUntil > 0)
    await writeRound(0, () => client.clock.now(), CLOSING_SHOP)
  await settle(world, [plan], async () => {
    const rows = (await readRows(client)).filter(({ TAG }) => isChecked(TAG))
    return compare(rows, expected, plan)
  })
  return { acknowledged: events.length, results: expected.size }
}

interface ResultRow {
  readonly TAG: string
  readonly N: number
}

async function readRows(client: Client): Promise<ResultRow[]> {
  const rows: ResultRow[] = []
  const [topic] = await client.admin.topics.metadata(['RESULT'])
  for (const { partition } of topic!.partitions) {
    const read = client.read({
      topic: 'RESULT',
      partition,
      from: 'earliest',
      until: 'end',
      isolation: 'read-committed',
    })
    for await (const { value } of read) if (value !== null) rows.push(JSON.parse(Buffer.from(value).toString()))
  }
  return rows
}

function compare(
  rows: readonly ResultRow[],
  expected: ReadonlyMap<string, number>,
  plan: WindowsPlan,
): string | undefined {
  if (!plan.isExactlyOnce) {
    // Records may be counted twice, and a match may also be reported as unmatched, but nothing may be missing.
    const isReached = ([tag, n]: readonly [string, number]) =>
      rows.some(({ TAG, N }) => TAG === tag && (N >= n || !hasReliableState(plan)))
    const missing = [...expected].find((entry) => !isReached(entry))
    return missing && `no row of ${missing[0]} has reached ${missing[1]}`
  }
  const latest = new Map(rows.map(({ TAG, N }) => [TAG, N]))
  demand(!WINDOW_QUERIES[plan.query].isFinal || latest.size === rows.length, () => 'a final result was written twice')
  const wrong = [...expected.keys(), ...latest.keys()].find((tag) => latest.get(tag) !== expected.get(tag))
  return wrong && `the result for ${wrong} is ${latest.get(wrong)}, but the input gives ${expected.get(wrong)}`
}
