import { readDueMs, readPriority } from '@ottla/protocol/internal/job-headers'
import type { Cluster } from '../cluster.ts'
import type { Delivery } from './delivery.ts'

const settings = { delay: 'share.delivery.delay.headers.enable', priority: 'share.priority.header.enable' }

/** Warns once if a group ignores the delay that a record was sent with, and once for a priority. */
export class IgnoredOptions {
  readonly #cluster: Pick<Cluster, 'clock' | 'logger'>
  readonly #groupId: string
  readonly #reported = new Set<keyof typeof settings>()

  constructor(cluster: Pick<Cluster, 'clock' | 'logger'>, groupId: string) {
    this.#cluster = cluster
    this.#groupId = groupId
  }

  check(delivery: Delivery): void {
    const { rules, records } = delivery
    if (rules?.ignoresDelays !== false && !this.#reported.has('delay')) {
      const nowMs = this.#cluster.clock.now()
      if (records.some(({ headers, timestampMs }) => headers.length > 0 && readDueMs(headers, timestampMs) > nowMs))
        this.#report('delay', delivery)
    }
    if (rules?.ignoresPriorities === false || this.#reported.has('priority')) return
    if (records.some(({ headers }) => headers.length > 0 && readPriority(headers) !== 0))
      this.#report('priority', delivery)
  }

  #report(option: keyof typeof settings, { rules, partition }: Delivery): void {
    const remedy =
      rules === undefined
        ? "Only Ottla's broker supports it"
        : `Declare the queue in kafka.yaml, or set ${settings[option]}=true on the group`
    this.#reported.add(option)
    this.#cluster.logger?.warn(
      { groupId: this.#groupId, topic: partition.topic },
      `a record was sent with a ${option}, which the group ignores. ${remedy}`,
    )
  }
}
