import { type PartitionImage, replicaDirectory } from '@ottla/metadata'
import type { BrokerStates } from '../replica/leader-state.ts'
import type { Partition } from '../replica/partition.ts'

/** Decides from the metadata whether the other brokers can do without this one. */
export class Handover {
  readonly #brokerId: number
  readonly #brokers: Pick<BrokerStates, 'canBeInSync'>
  readonly #partitions: () => Iterable<Partition>

  constructor(brokerId: number, brokers: Pick<BrokerStates, 'canBeInSync'>, partitions: () => Iterable<Partition>) {
    this.#brokerId = brokerId
    this.#brokers = brokers
    this.#partitions = partitions
  }

  /** Returns the live brokers that follow a partition which this broker leads. */
  listFollowers(): Set<number> {
    const ids = new Set<number>()
    for (const { isLeader, image } of this.#partitions()) {
      if (isLeader) for (const id of image.replicas) if (!ids.has(id) && this.#isLiveOther(image, id)) ids.add(id)
    }
    return ids
  }

  /** Returns the reason that fencing this broker would lose committed records, harm a partition or help none. */
  findObstacle(isStranded: boolean): string | undefined {
    let isUseful = false
    for (const partition of this.#partitions()) {
      if (partition.log.failure !== undefined) continue
      const obstacle = this.#findNeedOf(partition) ?? this.#findLoss(partition, isStranded)
      if (obstacle !== undefined) return obstacle
      isUseful ||= toleratesLoss(partition)
    }
    return isUseful ? undefined : 'none of its partitions has more replicas than min.insync.replicas'
  }

  /**
   * Returns the reason that a broker which has stepped aside must return despite its fault. Each such reason is also an
   * obstacle, so the broker does not leave again while it holds.
   */
  findNeed(): string | undefined {
    for (const partition of this.#partitions()) {
      const need = partition.log.failure === undefined ? this.#findNeedOf(partition) : undefined
      if (need !== undefined) return need
    }
    return undefined
  }

  #findNeedOf(partition: Partition): string | undefined {
    if (partition.leaderId < 0) return `${nameOf(partition)} has no leader`
    const isShort = toleratesLoss(partition) && this.#liveOthers(partition).length < partition.minInsyncReplicas
    return isShort ? `too few other replicas of ${nameOf(partition)} are up` : undefined
  }

  #findLoss(partition: Partition, isStranded: boolean): string | undefined {
    const { isr, eligibleLeaderReplicas, leader } = partition.image
    if (leader === this.#brokerId) {
      if (!this.#liveOthers(partition).some((id) => isr.includes(id) || eligibleLeaderReplicas.includes(id)))
        return `no other live replica has all committed records of ${nameOf(partition)}`
      // The ISR of a leader that cannot replicate grows only under another leader.
      if (isStranded) return undefined
      if (partition.isHandoverFutile) return `the previous leader of ${nameOf(partition)} has written nothing either`
    }
    const isAtMinimum = isr.includes(this.#brokerId) && isr.length === partition.minInsyncReplicas
    return isAtMinimum && toleratesLoss(partition)
      ? `${nameOf(partition)} would fall below min.insync.replicas`
      : undefined
  }

  #liveOthers({ image }: Partition): number[] {
    return image.replicas.filter((id) => this.#isLiveOther(image, id))
  }

  #isLiveOther(image: PartitionImage, id: number): boolean {
    return id !== this.#brokerId && this.#brokers.canBeInSync(id, -1, replicaDirectory(image, id))
  }
}

/** Whether a partition is set up to accept acks=all without one of its brokers. */
function toleratesLoss({ image, minInsyncReplicas }: Partition): boolean {
  return image.replicas.length > minInsyncReplicas
}

export function nameOf({ topic, partition }: Partition): string {
  return `${topic}-${partition}`
}
