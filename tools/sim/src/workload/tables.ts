import { SimulatedBroker } from '@ottla/broker/testing'
import { Client } from '@ottla/client'
import type { World } from '@ottla/platform/simulated'
import { MemoryWarehouse, type Progress, readProgress, readRows, rewriteAsOtherWriter } from '@ottla/tables/testing'
import { checkAssertions } from '../checkers/broker-log.ts'
import { checkTable, type TableSample } from '../checkers/table-rows.ts'
import { demand } from '../checkers/violation.ts'
import type { RunReport, Workload } from '../workload.ts'
import { INPUT_TIMEOUT_MS, injectAll } from './actors/instance-faults.ts'
import { createWorld } from './create-world.ts'
import { TableInput } from './tables/table-input.ts'
import { TableWorker, tableInjections } from './tables/table-worker.ts'
import { drawTablesPlan, ORPHAN_AGE_MS, TABLE, type TablesPlan } from './tables/tables-plan.ts'

const SETTLING_MS_MAX = 400_000
const settings = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '50',
  'group.consumer.min.session.timeout.ms': '10000',
  'group.consumer.session.timeout.ms': '10000',
  'auto.create.topics.enable': 'false',
}

/**
 * Runs Connect workers that write a topic to an Iceberg table, while they are killed and frozen at each step of a
 * commit. Every snapshot that a slow reader sees must match the topic, and the table must catch up in the end.
 */
export const tablesWorkload: Workload = {
  name: 'tables',
  description: 'Iceberg sinks under kills, outages, rival writers, retention and re-created topics',
  async run(seed, options = {}) {
    const world = createWorld(`tables ${seed}`, options.logLevel ?? 'info')
    const plan = drawTablesPlan(world.random.fork('plan'))
    options.onPlan?.(plan)
    const broker = await SimulatedBroker.prepare(world, { settings })
    try {
      const counts = await world.run(() => play(world, broker, plan), { limitMs: 1_800_000 })
      checkAssertions(world.log)
      return {
        seed,
        traceHash: world.traceHash,
        eventCount: world.eventCount,
        virtualMs: Math.round(world.nowMs),
        counts,
      }
    } finally {
      options.onLog?.(world.log.lines())
    }
  },
}

async function play(world: World, broker: SimulatedBroker, plan: TablesPlan): Promise<RunReport['counts']> {
  await broker.start()
  const { platform } = world.node('keeper')
  const input = new TableInput(
    new Client({ bootstrapServers: 'broker:9092', platform, retryTimeoutMs: INPUT_TIMEOUT_MS }),
    plan,
    world.random.fork('input'),
  )
  const warehouse = new MemoryWarehouse(platform.clock)
  const workers = Array.from({ length: plan.workerCount }, (_, index) => new TableWorker(index, world, plan, warehouse))
  const history: Progress[] = []
  const samples: TableSample[] = []
  warehouse.onChange = (label, metadata) => label === TABLE && history.push(readProgress(metadata))
  const sample = async () => {
    const [table, letters, commitCount] = [
      warehouse.tables.get(TABLE),
      warehouse.tables.get(`${TABLE}_dlq`),
      history.length,
    ]
    await world.sleep(ORPHAN_AGE_MS / 2)
    for (const worker of workers) worker.checkTasks()
    if (table === undefined) return
    samples.push({
      history: history.slice(0, commitCount),
      rows: await readRows(warehouse.files, table),
      deadLetters: letters ? await readRows(warehouse.files, letters) : [],
    })
    if (world.random.chance(plan.rewriteChance))
      await rewriteAsOtherWriter(warehouse, TABLE, { platform, expires: world.random.chance(0.5) })
  }

  await input.createTopic()
  for (const worker of workers) worker.start()
  let isDisturbed = true
  const repeat = async (pauseMsMax: number, work: () => Promise<void>) => {
    for (; isDisturbed; await world.sleep(world.random.integer(pauseMsMax))) await work()
  }
  const disturb = async () => {
    await injectAll(plan.faults, tableInjections, { world, broker, instances: workers })
    isDisturbed = false
  }
  await Promise.all([disturb(), repeat(1_200, () => input.step()), repeat(5_000, sample)])

  for (const worker of workers) worker.hasRequestFaults = false
  await input.write('commit', 30)
  await input.readBack()
  const deadlineMs = world.nowMs + SETTLING_MS_MAX
  while (!hasCaughtUp(history.at(-1), input, plan)) {
    for (const worker of workers) worker.checkTasks()
    demand(
      world.nowMs < deadlineMs,
      () => `the table stays at ${JSON.stringify(history.at(-1))}, before ${input.endOffsets}`,
    )
    await world.sleep(500)
  }
  await sample()
  for (const each of samples) checkTable(each, input.records, plan.isUpsert)
  if (plan.retentionChance === 0)
    demand(
      !history.some(({ gaps }) => gaps?.some(({ message }) => message.includes('deleted before'))),
      () => 'the table reports deleted records, but there were none',
    )
  return {
    acknowledged: input.records.length,
    commits: history.length,
    scans: samples.length,
    rows: samples.at(-1)!.rows.length,
  }
}

function hasCaughtUp(
  progress: Progress | undefined,
  { topicId, endOffsets, records }: TableInput,
  plan: TablesPlan,
): boolean {
  const position = progress?.topics[0]
  if (position?.topicId !== topicId) return false
  // A routed table moves only when it gets rows.
  if (plan.isRouted)
    return records.every(
      ({ partition, offset, value }) => offset < (position.offsets[partition] ?? 0) || value!.startsWith('broken'),
    )
  return endOffsets.every((end, partition) => position.offsets[partition]! >= end)
}
