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
  failover('leader', 'a producer finds the next leader, and what was acknowledged is there in order', [], (stage) =>
    produceThroughCrashes(stage, (place) => stage.cluster.killLeader(place)),
  ),
  failover(
    'group',
    'members find the next coordinator, and go on from what they had committed',
    ['group', 'commit'],
    groupFailover('classic'),
  ),
  failover(
    'consumer group',
    'members of the consumer protocol find the next coordinator, and go on from what they had committed',
    ['group', 'commit', 'consumer protocol'],
    groupFailover('consumer'),
  ),
  failover(
    'transactions',
    'the same transactional producer goes on at the next coordinator, and its transactions are whole',
    ['transactions'],
    (stage) => transactThroughCrash(stage, (id) => stage.cluster.killCoordinator('transaction', id)),
  ),
]
