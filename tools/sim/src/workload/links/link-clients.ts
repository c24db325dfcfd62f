import { type Client, type Producer, recoveryOf } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { Writer } from '../client/writer.ts'
import { WrittenRecords } from '../client/written-records.ts'
import { type ClusterStage, TOPIC } from '../cluster/cluster-stage.ts'
import { clientOn, isOfCluster } from '../cluster/cluster-work.ts'
import { COMPACTED_TOPIC } from '../cluster/compaction-work.ts'

export const GROUP = 'billing'
/** A topic that both clusters have, and that is not linked. */
export const OWN_TOPIC = 'own'

const KEYS = 8
const PATIENCE = { requestTimeoutMs: 2_000, retryBackoffMs: 50 }

/** An acknowledged record of the compacted topic. */
export interface TableUpdate {
  readonly key: string
  readonly partition: number
  readonly offset: number
  outcome: 'committed' | 'aborted' | 'unknown'
}

class WantedAbort extends Error {}

/** The applications of one cluster, with everything that the cluster has acknowledged to them. */
export class LinkClients {
  readonly written = new WrittenRecords()
  /** By the value of the record's only header, which a tombstone has too. */
  readonly updates = new Map<string, TableUpdate>()
  /** The group's last acknowledged offset in partition 0. */
  committedOffset: number | undefined
  isEnding = false
  readonly #stage: ClusterStage
  readonly #name: string
  readonly #random: SeededRandom

  constructor(stage: ClusterStage, name: string) {
    this.#stage = stage
    this.#name = name
    this.#random = stage.world.random.fork(`clients of ${name}`)
  }

  /** Returns a plain and a transactional writer. They get their producer ids now, so both clusters use the same ids. */
  prepareWriters(): Promise<Writer[]> {
    return Promise.all([false, true].map((isTransactional) => this.#prepareWriter(isTransactional)))
  }

  /** Updates and deletes keys of the compacted topic, in transactions of which some are aborted. */
  async updateTable(): Promise<void> {
    const name = `${this.#name}-table`
    const client = clientOn(this.#stage, name)
    const compressionType = this.#random.pick(['none', 'lz4', 'snappy'] as const)
    const open = () =>
      client.producer({ ...PATIENCE, transactionalId: name, transactionTimeoutMs: 10_000, compressionType })
    let producer = open()
    for (let number = 0; !this.isEnding; number += 1) {
      try {
        await this.#updateKeys(producer, `${name} ${number}`)
      } catch (error) {
        if (!isOfCluster(error)) throw error
        if (recoveryOf(error) !== 'abortable') {
          await producer.close()
          producer = open()
        }
      }
      await this.#stage.world.sleep(this.#random.integer(400))
    }
    await client.close()
  }

  /** Commits the end of partition 0 for the group, once more after the writers were told to stop. */
  async commitOffsets(client: Client): Promise<void> {
    for (let isLast = false; !isLast;) {
      await this.#stage.world.sleep(this.#random.integer(1_000))
      isLast = this.isEnding
      await retry(this.#stage, async () => {
        const offset = await client.admin.partitions.offsetAt({ topic: TOPIC, partition: 0 }, 'latest')
        await client.admin.groups.commit(GROUP, [{ topic: TOPIC, partition: 0, offset }])
        this.committedOffset = offset
      })
    }
  }

  async #updateKeys(producer: Producer, name: string): Promise<void> {
    const random = this.#random
    const updates: TableUpdate[] = []
    let outcome: TableUpdate['outcome'] = 'committed'
    const send = async (id: string) => {
      const key = `key-${random.integer(KEYS)}`
      const record = { key, value: random.chance(0.2) ? null : id, headers: [{ key: 'id', value: Buffer.from(id) }] }
      const { partition, offset } = await producer.send(COMPACTED_TOPIC, record)
      const update: TableUpdate = { key, partition, offset, outcome: 'unknown' }
      updates.push(update)
      this.updates.set(id, update)
    }
    try {
      await producer.transaction(async () => {
        await Promise.all(Array.from({ length: 1 + random.integer(5) }, (_, index) => send(`${name}.${index}`)))
        await this.#stage.world.sleep(random.integer(300))
        if (random.chance(0.25)) throw new WantedAbort()
      })
    } catch (error) {
      if (!(error instanceof WantedAbort)) throw error
      outcome = 'aborted'
    }
    for (const update of updates) update.outcome = outcome
  }

  async #prepareWriter(isTransactional: boolean): Promise<Writer> {
    const name = `${this.#name}-${isTransactional ? 'transactional' : 'plain'}`
    const client = clientOn(this.#stage, name)
    const settings = { ...PATIENCE, ...(isTransactional && { transactionalId: name, transactionTimeoutMs: 10_000 }) }
    const first = client.producer(settings)
    const send = () => first.send(OWN_TOPIC, { value: name })
    await retry(this.#stage, () => (isTransactional ? first.transaction(send) : send()))
    const prepared = [first]
    return new Writer({
      name,
      plan: {
        settings,
        transactionMax: isTransactional ? 5 : 0,
        recordsMax: 3,
        pauseMs: [20, 400],
        isHasty: this.#random.chance(0.5),
      },
      topic: TOPIC,
      partitionCount: this.#stage.plan.partitionCount,
      random: this.#random.fork(name),
      written: this.written,
      makeProducer: () => prepared.pop() ?? client.producer(settings),
      sleep: (delayMs) => this.#stage.world.sleep(delayMs),
      isEnding: () => this.isEnding,
    })
  }
}

/** Repeats a call until the cluster accepts it, as an operator would. */
export async function retry<Result>(stage: ClusterStage, call: () => Promise<Result>): Promise<Result> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await call()
    } catch (error) {
      if (!isOfCluster(error)) throw error
      stage.doing = String(error)
      await stage.backOff(attempt)
    }
  }
}
