import type { Ability } from '../foreign-client.ts'
import type { Scenario } from '../scenario.ts'
import type { Stage } from '../stage.ts'
import { consumeThroughCrash } from './groups.ts'
import { produceThroughCrashes } from './killed.ts'
import { transactThroughCrash } from './transactions.ts'

/** Longer than a controller election plus a broker session timeout. */
const PATIENCE_MS = 30_000

function failover(name: string, promise: string, needs: readonly Ability[], run: Scenario['run']): Scenario {
  return {
    name: `failover: ${name}`,
    promise,
    needs,
    async run(stage) {
      await stage.open(stage.cluster.bootstrap, PATIENCE_MS)
      await run(stage)
    },
  }
}

function groupFailover(protocol: 'classic' | 'consumer') {
  return (stage: Stage) =>
    consumeThroughCrash(stage, (group) => stage.cluster.killCoordinator('group', group), { protocol })
}

/**
 * Scenarios for a three-node cluster. The killed node stays down, so the client must find the new leader or
 * coordinator.
 */
export const failoverScenarios: readonly Scenario[] = [
  failover('leader', 'a producer finds the new leader, and acknowledged records are kept in order', [], (stage) =>
    produceThroughCrashes(stage, (place) => stage.cluster.killLeader(place)),
  ),
  failover(
    'group',
    'members find the new coordinator and resume from their committed offsets',
    ['group', 'commit'],
    groupFailover('classic'),
  ),
  failover(
    'consumer group',
    'consumer protocol members find the new coordinator and resume from their committed offsets',
    ['group', 'commit', 'consumer protocol'],
    groupFailover('consumer'),
  ),
  failover(
    'transactions',
    'a transactional producer continues with the new coordinator, and its transactions stay atomic',
    ['transactions'],
    (stage) => transactThroughCrash(stage, (id) => stage.cluster.killCoordinator('transaction', id)),
  ),
]
