/** `PREVIEW VIEW` tells `ottla plan` which tables a live view reads, and whether the server computes it already. */
import { ClusterSandbox } from '../../engine/cluster.ts'
import { planNamedView } from '../../engine/live-view.ts'
import type { StatementOf } from '../../syntax/statement.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { KafkaCluster } from '../cluster/kafka-cluster.ts'
import type { ServerReport } from '../queries/persistent-queries.ts'
import { CommandExecutor, type ExecutorParts } from './command-executor.ts'
import type { Entity } from './entity.ts'
import type { Session } from './session.ts'

export async function previewView(
  statement: StatementOf<'previewView'>,
  parts: ExecutorParts & { reportServers(caller: SqlCaller): Promise<ServerReport[]> },
  session: Session,
): Promise<Entity> {
  const { context, commands } = parts
  const { catalog, lastOffset } = commands.state
  const { view, tables, warnings, query } = planNamedView(statement, session.toPlanContext(context, catalog))
  await context.permissions.requireOutput(session.caller, query.plan.target.topic)
  const [serving, building] = [catalog.creatorOf(statement.name), catalog.rebuilderOf(statement.name)]
  // This checks the user's permissions. It would reject a second rebuild, whose first has had the same check.
  if (building === undefined) {
    const cluster = new ClusterSandbox(new KafkaCluster(context, session.caller))
    await new CommandExecutor(parts).rehearse({ ...statement, kind: 'applyView' }, '', {
      session,
      catalog,
      cluster,
      sequence: lastOffset + 1,
    })
  }
  const statuses = (await parts.reportServers(session.caller)).flatMap((server) => server.statuses ?? [])
  const latest = building ?? serving
  const [problem] = statuses.flatMap(({ id, health }) =>
    id === latest?.id && health?.state === 'stopped' && !health.isRequested ? health.reason : [],
  )
  const current = latest && {
    id: latest.id,
    isSame: latest.plan.target.view?.fingerprint === view.fingerprint,
    phase: building?.rebuild?.phase,
    problem,
  }
  const preview = { tables: tables.map(({ schema, name }) => ({ schema, name })), key: view.key, warnings, current }
  return { '@type': 'viewPreview', preview }
}
