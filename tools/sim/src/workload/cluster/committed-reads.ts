import { RACKS, rackOf } from './cluster-plan.ts'
import type { ClusterStage } from './cluster-stage.ts'
import { clientOn, isOfCluster } from './cluster-work.ts'

export const READS_TOPIC = 'receipts'

/** Their coordinators are the leaders of different partitions of `__transaction_state`. */
const TRANSACTIONAL_IDS = ['receipts-0', 'receipts-1']

/**
 * Checks that transactions commit, and reach a `read_committed` consumer in each rack. After the first check, these
 * consumers fetch from the replicas in their racks.
 */
export class CommittedReads {
  readonly #stage: ClusterStage
  readonly #partitions: readonly number[]
  /** The values that the consumer of each rack has read. */
  readonly #read = Array.from({ length: RACKS }, () => new Set<string>())

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#partitions = Array.from({ length: stage.plan.partitionCount }, (_, partition) => partition)
    for (const rack of this.#read.keys()) {
      this.#consume(rack).catch((error: unknown) => {
        stage.violation ??= error
      })
    }
  }

  async check(limitMs: number): Promise<void> {
    const stage = this.#stage
    const startMs = stage.world.nowMs
    const during = stage.outage ? ` in the outage of node ${stage.outage.nodeId} (${stage.outage.kind})` : ''
    const committing = Promise.all(TRANSACTIONAL_IDS.map((id) => this.#commit(id, `${id} at ${startMs.toFixed()}`)))
    const values = (await stage.within(limitMs, () => `transactions commit${during}`, committing)).flat()
    await stage.until(Math.round(startMs + limitMs - stage.world.nowMs), async () => {
      const rack = this.#read.findIndex((read) => !values.every((value) => read.has(value)))
      return rack < 0 ? undefined : `the consumer in ${rackOf(rack)} lacks committed records${during}`
    })
  }

  stop(): void {
    for (const rack of this.#read.keys()) this.#stage.world.node(readerOf(rack)).kill()
  }

  /** Writes a value to each partition in one transaction, which is repeated until it commits. */
  async #commit(transactionalId: string, name: string): Promise<string[]> {
    const records = this.#partitions.map((partition) => ({ partition, value: `${name} to ${partition}` }))
    for (let attempt = 0; ; attempt += 1) {
      const client = clientOn(this.#stage, transactionalId)
      try {
        const producer = client.producer({ transactionalId, transactionTimeoutMs: 10_000, retryBackoffMs: 50 })
        await producer.transaction((transaction) => transaction.send(READS_TOPIC, records))
        await client.close()
        return records.map(({ value }) => value)
      } catch (error) {
        if (!isOfCluster(error)) throw error
        await this.#stage.backOff(attempt)
      }
    }
  }

  async #consume(rack: number): Promise<void> {
    const consumer = clientOn(this.#stage, readerOf(rack)).consumer({
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      clientRack: rackOf(rack),
    })
    await consumer.assign(this.#partitions.map((partition) => ({ topic: READS_TOPIC, partition })))
    for await (const { value } of consumer) this.#read[rack]!.add(new TextDecoder().decode(value!))
  }
}

function readerOf(rack: number): string {
  return `reader in ${rackOf(rack)}`
}
