import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, succeeded } from '@ottla/client'
import type { World } from '@ottla/platform/simulated'
import { type CatalogModel, checkCommands } from '../checkers/sql-catalog.ts'
import { checkRows, type Expectation } from '../checkers/sql-results.ts'
import { demand } from '../checkers/violation.ts'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { createWorld } from './create-world.ts'
import { injectAll, instanceInjections } from './instance-faults.ts'
import { INPUT_TOPICS, SqlInput } from './sql/sql-input.ts'
import { compareCatalog, pullRows, SqlInspector } from './sql/sql-inspector.ts'
import { SqlNode } from './sql/sql-node.ts'
import { drawSqlPlan, hasReliableState, type SqlPlan } from './sql/sql-plan.ts'
import { SOURCE_STATEMENTS, typeOf } from './sql/sql-statements.ts'
import { SqlUsers } from './sql/sql-users.ts'

/**
 * Runs the servers of a SQL service, which crash, freeze and lose their disks while users create, pause, replace and
 * drop queries. Each acknowledged statement must be applied once, all servers must reach the same catalog, the results
 * must follow from the input, and ended queries must leave no topics or groups.
 */
export const sqlWorkload: Workload = {
  name: 'sql',
  description: 'SQL servers that crash, freeze and lose their disks while users send statements',
  run: runSql,
}

/** The time within which the service must reach each expected state after the last fault. */
const SETTLING_MS_MAX = 120_000
/** The users send statements for at least this time, however short the faults are. */
const LOAD_MS_MIN = 8_000

async function runSql(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`sql ${seed}`, options.logLevel ?? 'info')
  const plan = drawSqlPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const broker = await SimulatedBroker.prepare(world, {
    settings: {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '50',
    },
  })
  try {
    const counts = await world.run(() => play(world, broker, plan), { limitMs: 1_800_000 })
    const { traceHash, eventCount, nowMs } = world
    return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
  } finally {
    options.onLog?.(world.log.lines())
  }
}

async function play(world: World, broker: SimulatedBroker, plan: SqlPlan): Promise<RunReport['counts']> {
  if (plan.isSlowNetwork) world.network.setQuality({ latencyMs: [1, 25], bytesPerMs: 2_000 })
  await broker.start()
  const bootstrapServers = `${broker.node.name}:${broker.port}`
  const client = new Client({ bootstrapServers, platform: world.node('keeper').platform })
  for (const name of INPUT_TOPICS) {
    await client.retrying(() => client.admin.topics.create([{ name, partitions: plan.partitionCount }]).then(succeeded))
  }
  const input = new SqlInput(client, world.random.fork('input'))
  await input.writeAccounts()
  const byName = new Map<string, SqlNode>()
  for (let index = 0; index < plan.serverCount; index++)
    byName.set(`sql-${index}`, new SqlNode(`sql-${index}`, { world, plan, bootstrapServers, servers: byName }))
  const servers = [...byName.values()]
  const untilReady = () =>
    settle(world, servers, async ({ isReady, node }) => (isReady ? undefined : `${node.name} is down`))
  for (const server of servers) server.start()
  await untilReady()
  await servers[0]!.runStatements({ text: SOURCE_STATEMENTS })

  const users = new SqlUsers({ world, plan, servers, input })
  const faultsMs = plan.faults.reduce((sum, { afterMs, lengthMs }) => sum + afterMs + lengthMs / 2, 0)
  const disturbing = Promise.all([
    input.writeGradually(plan.paymentCount, Math.max(faultsMs, LOAD_MS_MIN)),
    injectAll(plan.faults, instanceInjections, { world, broker, instances: servers }),
  ])
  await Promise.all([users.run(), disturbing.then(() => users.stop())])
  await untilReady()

  // This statement also fences the transaction of any earlier one whose server was killed.
  const view = { kind: plan.viewKinds[0]!, name: 'LAST' }
  const outcomes = [await users.send({ action: 'CREATE', view, start: 'earliest' }, servers[0]!)]
  const inspector = new SqlInspector(client)
  const checkCatalogs = async () => {
    const model = checkCommands(users.requests, await inspector.readCommands())
    await settle(world, servers, (server) => compareCatalog(server, model))
    return model
  }
  for (const { id, state } of (await checkCatalogs()).queries)
    if (state === 'PAUSED') outcomes.push(await users.send({ action: 'RESUME', queryId: id }, servers[1]!))
  demand(
    outcomes.every(({ kind }) => kind === 'acknowledged'),
    () => 'a statement has failed after the last fault',
  )
  const model = await checkCatalogs()
  await settle(world, [model], () => inspector.findLeftover(model, users.requests))

  const expected: Expectation = {
    payments: input.payments,
    firstSettledId: input.payments.length,
    isExact: plan.isExactlyOnce,
    hasReliableState: hasReliableState(plan),
  }
  await input.write(20)
  await checkQueries(model, expected, { world, servers, inspector })
  const count = (kind: string) => users.requests.filter(({ outcome }) => outcome.kind === kind).length
  return {
    acknowledged: count('acknowledged'),
    rejected: count('rejected'),
    unanswered: count('unknown'),
    queries: model.queries.length,
    'push queries': users.pushCount,
  }
}

async function checkQueries(
  { queries }: CatalogModel,
  expected: Expectation,
  { world, servers, inspector }: { world: World; servers: readonly SqlNode[]; inspector: SqlInspector },
): Promise<void> {
  // If two queries have written to a topic in turn, its rows cannot be attributed to one of them.
  const soleWriters = queries.filter(
    (one) => !queries.some((other) => other !== one && other.view.name === one.view.name),
  )
  await settle(world, soleWriters, async (query) => checkRows(query, await inspector.readRows(query.view), expected))
  for (const query of queries) {
    if (query.state === 'ENDED' || typeOf(query.view) !== 'TABLE') continue
    await settle(world, servers, async (server) => checkRows(query, await pullRows(server, query), expected))
  }
}

/** Waits for each item in turn until `findProblem` returns undefined for it. */
async function settle<T>(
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
