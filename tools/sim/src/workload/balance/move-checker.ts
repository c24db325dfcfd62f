import type { RunningController } from '@ottla/broker/testing'
import { demand } from '../../checkers/violation.ts'
import type { Image, TopicImage } from './model-brokers.ts'

type Changes = Parameters<Parameters<RunningController['metadata']['subscribe']>[0]>[1]
type Partition = TopicImage['partitions'][number]

export const MIN_ISR = 2

/** Checks every committed change of a partition against the balancer's promises. */
export class MoveChecker {
  /** The number of reassignments that the balancer has started, and of the replica lists that it has only reordered. */
  readonly counts = { copies: 0, reorders: 0 }
  /** The partition that the operator is reassigning, such as `topic-3/0`. */
  operatorPartition: string | undefined
  readonly #movesMax: number
  readonly #inFlight = new Set<string>()

  constructor(movesMax: number) {
    this.#movesMax = movesMax
  }

  get moveCount(): number {
    return this.counts.copies + this.counts.reorders
  }

  get inFlightCount(): number {
    return this.#inFlight.size
  }

  /** Takes over the moves in flight from the metadata of a restarted controller. */
  adopt({ topicsById }: Image): void {
    this.#inFlight.clear()
    for (const { name, partitions } of topicsById.values()) {
      for (const [number, { addingReplicas }] of partitions.entries()) {
        if (addingReplicas.length > 0) this.#inFlight.add(`${name}/${number}`)
      }
    }
  }

  check(image: Image, { base, changedPartitions }: Changes): void {
    for (const [topicId, numbers] of changedPartitions) {
      const { name: topic, partitions } = image.topicsById.get(topicId)!
      for (const number of numbers) {
        const [before, after] = [base.topicsById.get(topicId)?.partitions[number], partitions[number]!]
        if (before === undefined || before.replicas.join() === after.replicas.join()) continue
        const name = `${topic}/${number}`
        if (name === this.operatorPartition) continue
        const describe = () => `${name} changed from ${JSON.stringify(before)} to ${JSON.stringify(after)}`
        if (after.addingReplicas.length > 0) this.#checkStart(image, name, before, after, describe)
        else if (!this.#inFlight.delete(name)) this.counts.reorders += 1
        // A broker that is fenced in the same batch may shrink the ISR too.
        const isrMin = image.brokers === base.brokers ? Math.min(MIN_ISR, before.isr.length) : 0
        demand(after.isr.length >= isrMin, () => `the ISR is too small: ${describe()}`)
      }
    }
    demand(this.#inFlight.size <= this.#movesMax, () => `${this.#inFlight.size} moves are in flight`)
  }

  #checkStart(image: Image, name: string, before: Partition, after: Partition, describe: () => string): void {
    const countRacks = (ids: readonly number[]) => new Set(ids.map((id) => image.brokers.get(id)!.rack)).size
    const target = after.replicas.filter((id) => !after.removingReplicas.includes(id))
    demand(before.addingReplicas.length === 0, () => `a reassignment was replaced: ${describe()}`)
    demand(target.length === before.replicas.length, () => `the replication factor changed: ${describe()}`)
    demand(countRacks(target) >= countRacks(before.replicas), () => `fewer racks are used: ${describe()}`)
    this.#inFlight.add(name)
    this.counts.copies += 1
  }
}
