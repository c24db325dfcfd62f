import type { TransactionAdmission } from '@ottla/broker/testing'
import type { SimulatedNode } from '@ottla/platform/simulated'

/**
 * Adds network delay to transaction verification, as if the coordinator were on another broker. The transaction may end
 * and its markers be written before the response arrives.
 */
export function askedFromAfar(
  local: TransactionAdmission,
  node: () => SimulatedNode,
  oneWayMs: readonly [number, number],
): TransactionAdmission {
  const { clock, random } = node().platform
  const travel = () => clock.sleep(oneWayMs[0] + random.integer(oneWayMs[1] - oneWayMs[0] + 1))
  return {
    async admit(request) {
      await travel()
      const outcomes = await local.admit(request)
      await travel()
      return outcomes ?? request.partitions.map(({ partitions }) => partitions.map(() => 'NONE'))
    },
  }
}
