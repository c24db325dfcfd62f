import type { BucketFault, BucketRequest, FaultyBucket } from '@ottla/broker/testing'
import type { SeededRandom } from '@ottla/platform/simulated'
import type { ClusterStage } from './cluster-stage.ts'

type StoreState = 'healthy' | 'flaky' | 'slow' | 'down'

/** The objects with which a starting broker checks the store. They get no faults, because a failed check logs an error. */
const CHECK_OBJECT = /ottla-check-/
/** The objects that belong to no topic: tests of the store, and the cluster snapshot. Brokers reuse their keys. */
export const BROKER_OBJECT = /ottla-(check-|probe-|clusters\/)/
const SEGMENT_OBJECT = /\d{20}-/

/** Decides what happens to each request to the object store. */
export class StoreFaults {
  readonly #stage: ClusterStage
  readonly #random: SeededRandom
  #state: StoreState = 'healthy'
  #onUpload: ((brokerId: number) => void) | undefined
  #uploadKey = SEGMENT_OBJECT

  constructor(stage: ClusterStage, bucket: FaultyBucket) {
    this.#stage = stage
    this.#random = stage.world.random.fork('store')
    bucket.fault = (request) => this.#faultFor(request)
  }

  begin(): void {
    this.#state = this.#random.pick(['flaky', 'flaky', 'slow', 'down'] as const)
    this.#stage.noteFault(`the store is ${this.#state}`)
  }

  /** Calls `act` while one of the next uploads of a matching object is in flight. */
  duringUpload(act: (brokerId: number) => void, key = SEGMENT_OBJECT): void {
    this.#uploadKey = key
    this.#onUpload = act
  }

  end(): void {
    this.#state = 'healthy'
    this.#onUpload = undefined
  }

  #faultFor({ operation, key, sender }: BucketRequest): BucketFault | undefined {
    const { world, plan, cluster } = this.#stage
    const random = this.#random
    if (CHECK_OBJECT.test(key)) return undefined
    const delayMs = 1 + random.integer(this.#state === 'slow' ? this.#stage.scaled(3_000) : 30)
    const act = this.#onUpload
    if (operation === 'put' && act !== undefined && this.#uploadKey.test(key) && random.chance(0.6)) {
      const id = plan.brokerIds.find(
        (one) => cluster.node(one).node.isRunning && cluster.node(one).node.platform === sender,
      )
      world.after(random.integer(2 * delayMs), 'kill in upload', () => {
        if (id === undefined || this.#onUpload !== act) return
        this.#onUpload = undefined
        act(id)
      })
    }
    // A failed remote read returns UNKNOWN_SERVER_ERROR, which would stop an application's consumer. Only the
    // simulator's own low-level clients retry it.
    if (operation === 'get' && plan.work !== undefined) return { delayMs }
    if (this.#state === 'down') return { delayMs, outcome: 'fail' }
    if (this.#state !== 'flaky' || random.chance(0.7)) return { delayMs }
    const outcome = random.pick(['fail', 'lose reply', 'land late'] as const)
    return { delayMs: outcome === 'land late' ? random.integer(this.#stage.scaled(5_000)) : delayMs, outcome }
  }
}
