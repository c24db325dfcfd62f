import { demand } from './violation.ts'

/** Checks what clients learn about a replicated topic: a record stays at its offset, and each epoch has one leader. */
export class ReplicatedHistory {
  readonly #partitions: {
    readonly values: Map<number, string>
    readonly leaders: Map<number, number>
    newestEpoch: number
    end: number
  }[]
  #acknowledgedCount = 0

  constructor(partitionCount: number) {
    this.#partitions = Array.from({ length: partitionCount }, () => ({
      values: new Map(),
      leaders: new Map(),
      newestEpoch: -1,
      end: 0,
    }))
  }

  get acknowledgedCount(): number {
    return this.#acknowledgedCount
  }

  /** Returns the highest leader epoch that any client has seen, or -1. */
  epochOf(index: number): number {
    return this.#partitions[index]!.newestEpoch
  }

  /** Returns one past the highest offset known to hold a record. */
  endOf(index: number): number {
    return this.#partitions[index]!.end
  }

  acknowledged(index: number, offset: number, value: string): void {
    this.#acknowledgedCount += 1
    this.#note(index, offset, value, 'acknowledged')
  }

  read(index: number, offset: number, value: string): void {
    this.#note(index, offset, value, 'read')
  }

  /** Records the leader of an epoch. `leaderId` is -1 if the leader is unavailable. */
  led(index: number, epoch: number, leaderId: number): void {
    const partition = this.#partitions[index]!
    partition.newestEpoch = Math.max(partition.newestEpoch, epoch)
    if (leaderId === -1) return
    const before = partition.leaders.get(epoch) ?? leaderId
    partition.leaders.set(epoch, before)
    demand(before === leaderId, () => `epoch ${epoch} of partition ${index} has two leaders, ${before} and ${leaderId}`)
  }

  #note(index: number, offset: number, value: string, how: string): void {
    const partition = this.#partitions[index]!
    const { values } = partition
    partition.end = Math.max(partition.end, offset + 1)
    const before = values.get(offset) ?? value
    values.set(offset, before)
    demand(before === value, () => `${index}@${offset} was ${before}, and is ${how} as ${value}`)
  }
}
