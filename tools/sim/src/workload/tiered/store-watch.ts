import type { FaultyBucket } from '@ottla/broker/testing'
import type { SimulatedNode } from '@ottla/platform/simulated'
import { batches } from '@ottla/protocol/record'
import type { TieredLedger } from '../../checkers/tiered-ledger.ts'
import { demand } from '../../checkers/violation.ts'
import type { ClusterStage } from '../cluster/cluster-stage.ts'
import { BROKER_OBJECT } from '../cluster/store-faults.ts'
import { localStartOn, readRemoteMetadata, recordsIn } from './stored-records.ts'

const CHECK_INTERVAL_MS = 100
/** Matches the key of a segment's log file in both layouts, and captures the segment's id. */
const LOG_OBJECT = /\d{20}-(.{22})\.log$/

/** Compares the store with the brokers' disks and with the metadata topic. */
export class StoreWatch {
  readonly name = 'store watch'
  /** The brokers that may still have the records that lost an unclean election. */
  readonly diverged = new Set<number>()
  readonly #stage: ClusterStage
  readonly #bucket: FaultyBucket
  readonly #ledgers: readonly TieredLedger[]
  /** The segments whose `copy-finished` has been seen on a disk. */
  readonly #finishedIds = new Set<string>()
  readonly #seenKeys = new Set<string>()
  /** The log objects that have held a record, by the record's value. */
  readonly #copies = new Map<string, { readonly key: string; readonly id: string }[]>()
  readonly #localStarts = new Map<string, number>()

  constructor(stage: ClusterStage, bucket: FaultyBucket, ledgers: readonly TieredLedger[]) {
    this.#stage = stage
    this.#bucket = bucket
    this.#ledgers = ledgers
  }

  /** Checks, until `isOver` returns true, that each record that has left a replica's disk has a recorded copy. */
  async run(isOver: () => boolean): Promise<void> {
    const { clock } = this.#stage.world.node(this.name).platform
    for (; !isOver(); await clock.sleep(CHECK_INTERVAL_MS)) for (const ledger of this.#ledgers) this.#check(ledger)
  }

  /** Describes an object or a segment in the metadata that is still there. `mayStay` matches keys that do not count. */
  findRemains(mayStay: (key: string) => boolean): string | undefined {
    if (this.#bucket.pendingCount > 0) return 'requests to the store are in flight'
    const left = [...this.#bucket.objects.keys()].filter((key) => !BROKER_OBJECT.test(key) && !mayStay(key))
    if (left.length > 0) return `the store still has ${left.length} objects, such as ${left[0]}`
    const listed = [...this.#readHistories()].find(([, states]) => !states.includes('delete-finished'))
    return listed && `the metadata still lists the segment ${listed[0]}: ${listed[1].join(', ')}`
  }

  /** Adds the fates of all copies to the run's report. */
  countCopies(): void {
    for (const states of this.#readHistories().values()) {
      const finishedAt = states.indexOf('copy-finished')
      if (finishedAt === -1) this.#stage.count('failed copies')
      else this.#stage.count(finishedAt < states.indexOf('delete-started') ? 'copies' : 'copies that finished too late')
    }
  }

  #check(ledger: TieredLedger): void {
    const { plan, cluster, machines } = this.#stage
    let highest = { name: '', start: 0 }
    for (const id of plan.brokerIds) {
      if (!machines.isUp(id) || this.diverged.has(id)) continue
      const { node } = cluster.node(id)
      const start = localStartOn(node, ledger.name)
      const replica = `${id} ${ledger.name}`
      if (start > (this.#localStarts.get(replica) ?? 0)) this.#stage.count('local deletions')
      this.#localStarts.set(replica, start)
      if (start > highest.start) highest = { name: node.name, start }
    }
    for (const { offset, value } of ledger.kept) {
      if (offset >= highest.start) return
      if (this.#isCopied(value)) continue
      this.#learn()
      demand(this.#isCopied(value), () => {
        return `${ledger.name} of ${highest.name} begins at ${highest.start}, and offset ${offset} has no finished copy`
      })
    }
  }

  #isCopied(value: string): boolean {
    const copies = this.#copies.get(value) ?? []
    return copies.some(({ key, id }) => this.#finishedIds.has(id) && this.#bucket.objects.has(key))
  }

  /** Reads the new log objects, and the metadata on all disks. */
  #learn(): void {
    for (const [key, { bytes }] of this.#bucket.objects) {
      if (this.#seenKeys.has(key)) continue
      this.#seenKeys.add(key)
      const id = LOG_OBJECT.exec(key)?.[1]
      if (id === undefined) continue
      for (const batch of batches(bytes)) {
        for (const { value } of recordsIn(batch))
          this.#copies.set(value, [...(this.#copies.get(value) ?? []), { key, id }])
      }
    }
    for (const event of this.#machines.flatMap(readRemoteMetadata)) {
      if (event.type === 'update' && event.state === 'copy-finished') this.#finishedIds.add(event.id)
    }
  }

  /** Returns the states that were recorded for each segment. All replicas of the metadata topic must be in sync. */
  #readHistories(): Map<string, string[]> {
    const [events = []] = this.#machines.map(readRemoteMetadata).sort((one, other) => other.length - one.length)
    const histories = new Map<string, string[]>()
    for (const event of events) {
      if (event.type === 'segment') histories.set(event.segment.id, [event.segment.state])
      if (event.type === 'update') histories.get(event.id)?.push(event.state)
    }
    return histories
  }

  get #machines(): SimulatedNode[] {
    return this.#stage.plan.brokerIds.map((id) => this.#stage.cluster.node(id).node)
  }
}
