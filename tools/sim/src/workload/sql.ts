import { succeeded } from '@ottla/client'
import type { World } from '@ottla/platform/simulated'
import { type CatalogModel, checkCommands } from '../checkers/sql-catalog.ts'
import { checkRows, type Expectation } from '../checkers/sql-results.ts'
import { demand } from '../checkers/violation.ts'
import type { RunReport, Workload } from '../workload.ts'
import { injectAll, instanceInjections } from './actors/instance-faults.ts'
import { INPUT_TOPICS, SqlInput } from './sql/sql-input.ts'
import { compareCatalog, pullRows, SqlInspector } from './sql/sql-inspector.ts'
import type { SqlNode } from './sql/sql-node.ts'
import { drawSqlPlan, hasReliableState } from './sql/sql-plan.ts'
import { runSqlScene, type SqlScene, settle, untilReady } from './sql/sql-scene.ts'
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
  run: (seed, options) => runSqlScene({ name: 'sql', seed, options, drawPlan: drawSqlPlan, play }),
}

/** The users send statements for at least this time, however short the faults are. */
const LOAD_MS_MIN = 8_000

async function play({ world, broker, plan, client, servers }: SqlScene): Promise<RunReport['counts']> {
  for (const name of INPUT_TOPICS) {
    await client.retrying(() => client.admin.topics.create([{ name, partitions: plan.partitionCount }]).then(succeeded))
  }
  const input = new SqlInput(client, world.random.fork('input'))
  await input.writeAccounts()
  for (const server of servers) server.start()
  await untilReady(world, servers)
  await servers[0]!.runStatements({ text: SOURCE_STATEMENTS })

  const users = new SqlUsers({ world, plan, servers, input })
  const faultsMs = plan.faults.reduce((sum, { afterMs, lengthMs }) => sum + afterMs + lengthMs / 2, 0)
  const disturbing = Promise.all([
    input.writeGradually(plan.paymentCount, Math.max(faultsMs, LOAD_MS_MIN)),
    injectAll(plan.faults, instanceInjections, { world, broker, instances: servers }),
  ])
  await Promise.all([users.run(), disturbing.then(() => users.stop())])
  await untilReady(world, servers)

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
