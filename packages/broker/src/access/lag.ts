import type { Chart, ChartSpan } from '@ottla/platform/history'
import type { LagReader } from '../lag/lag-history.ts'
import { CLUSTER_NAME } from '../security/authorizer.ts'
import type { Rights } from '../security/rights.ts'
import type { BrokerServices } from './broker-services.ts'

/** Gives access to the consumer lag history of the groups and topics that the caller may describe. */
export class LagAccess {
  readonly #broker: BrokerServices
  readonly #reader: LagReader

  constructor(broker: BrokerServices, rights: Rights) {
    this.#broker = broker
    this.#reader = {
      seesGroup: (groupId) => rights.sees('DESCRIBE', 'GROUP', groupId),
      seesTopic: (topic) => rights.sees('DESCRIBE', 'TOPIC', topic),
      seesCluster: () => rights.sees('DESCRIBE', 'CLUSTER', CLUSTER_NAME),
    }
  }

  /**
   * Returns one chart per group, or a single total if `groupIds` is `null`. Returns `undefined` if this broker keeps no
   * lag history.
   */
  async charts(groupIds: readonly string[] | null, span: ChartSpan): Promise<Chart[] | undefined> {
    const history = await this.#broker.lag.history()
    if (history === undefined) return undefined
    return groupIds === null
      ? [await history.total(span, this.#reader)]
      : history.chartsOf(groupIds, span, this.#reader)
  }
}
