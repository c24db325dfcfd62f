import type { Properties } from '@ottla/connect'
import type { Logger } from '@ottla/platform'
import type { FlowPlan } from './mirror-plan.ts'

const OVERRIDE = 'alias.override.enabled'

/**
 * Decides whether a flow gets the aliases of its file. They are part of its topics' names and its offsets' keys. Release
 * 0.5 ignored them, so applying them to its flows would copy everything again, into other topics.
 *
 * `stored` is the config of the flow's source connector in the config topic. It has `OVERRIDE` once aliases have applied.
 */
export function settleAliases(plan: FlowPlan, stored: Properties | undefined, logger: Logger): FlowPlan {
  const names = { 'source.cluster.alias': plan.source, 'target.cluster.alias': plan.target }
  const hasNames = (config: Properties) =>
    Object.entries(names).every(([name, alias]) => config[name]?.trim() === alias)
  const wanted = plan.connectors[0]!
  const choice = wanted[OVERRIDE]?.trim().toLowerCase()
  const isEarlier =
    choice === undefined && stored !== undefined && stored[OVERRIDE] !== 'true' && hasNames(stored) && !hasNames(wanted)
  if (isEarlier)
    logger.warn(
      names,
      `this flow has run without its source.cluster.alias and target.cluster.alias, and keeps its topics. Remove these settings, or set ${OVERRIDE}=true to apply them; a new source alias copies all records again`,
    )
  const changes = isEarlier || choice === 'false' ? names : { [OVERRIDE]: choice ?? 'true' }
  return { ...plan, connectors: plan.connectors.map((connector) => ({ ...connector, ...changes })) }
}
