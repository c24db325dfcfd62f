import { SimulatedBroker } from '@ottla/broker/testing'
import { Client } from '@ottla/client'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import { checkAssertions } from '../../checkers/broker-log.ts'
import { demand } from '../../checkers/violation.ts'
import type { RunOptions, RunReport } from '../../workload.ts'
import { INPUT_TIMEOUT_MS } from '../actors/instance-faults.ts'
import { createWorld } from '../create-world.ts'
import { SqlNode } from './sql-node.ts'
import type { SqlPlan } from './sql-plan.ts'

/** The time within which the service must reach each expected state after the last fault. */
const SETTLING_MS_MAX = 120_000

/** A running broker with a client, and the servers of a SQL service, which are not started yet. */
export interface SqlScene<Plan extends SqlPlan = SqlPlan> {
  readonly world: World
  readonly broker: SimulatedBroker
  readonly plan: Plan
  readonly client: Client
  readonly servers: readonly SqlNode[]
}

interface SceneParts<Plan extends SqlPlan> {
  readonly name: string
  readonly seed: number
  readonly options: RunOptions | undefined
  drawPlan(random: SeededRandom): Plan
  play(scene: SqlScene<Plan>): Promise<RunReport['counts']>
}

export async function runSqlScene<Plan extends SqlPlan>(parts: SceneParts<Plan>): Promise<RunReport> {
  const { name, seed, options = {} } = parts
  const world = createWorld(`${name} ${seed}`, options.logLevel ?? 'info')
  const plan = parts.drawPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const broker = await SimulatedBroker.prepare(world, {
    settings: {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '50',
      'log.retention.check.interval.ms': '3000',
      'log.initial.task.delay.ms': '0',
    },
  })
  const play = async () => {
    if (plan.isSlowNetwork) world.network.setQuality({ latencyMs: [1, 25], bytesPerMs: 2_000 })
    await broker.start()
    const bootstrapServers = `${broker.node.name}:${broker.port}`
    const client = new Client({
      bootstrapServers,
      platform: world.node('keeper').platform,
      retryTimeoutMs: INPUT_TIMEOUT_MS,
    })
    const servers = new Map<string, SqlNode>()
    for (let index = 0; index < plan.serverCount; index++)
      servers.set(`sql-${index}`, new SqlNode(`sql-${index}`, { world, plan, bootstrapServers, servers }))
    return parts.play({ world, broker, plan, client, servers: [...servers.values()] })
  }
  try {
    const counts = await world.run(play, { limitMs: 1_800_000 })
    checkAssertions(world.log)
    const { traceHash, eventCount, nowMs } = world
    return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
  } finally {
    options.onLog?.(world.log.lines())
  }
}

export function untilReady(world: World, servers: readonly SqlNode[]): Promise<void> {
  return settle(world, servers, async ({ isReady, node }) => (isReady ? undefined : `${node.name} is down`))
}

/** Waits for each item in turn until `findProblem` returns undefined for it. */
export async function settle<T>(
  world: World,
  items: readonly T[],
  findProblem: (item: T) => Promise<string | undefined>,
): Promise<void> {
  const deadlineMs = world.nowMs + SETTLING_MS_MAX
  for (const item of items) {
    for (let problem = await findProblem(item); problem !== undefined; problem = await findProblem(item)) {
      demand(world.nowMs < deadlineMs, () => `${SETTLING_MS_MAX} ms after the last fault, ${problem}`)
      await world.sleep(1_000)
    }
  }
}
