import { recoveryOf } from '@ottla/client'
import { noteSituation } from '@ottla/platform'
import { demand } from '../../checkers/violation.ts'
import type { ClusterStage } from './cluster-stage.ts'
import { type ClusterWork, clientOn } from './cluster-work.ts'

export const COMPACTED_TOPIC = 'table'
const WRITERS = 2
const KEYS = 12

/**
 * Updates keys in a compacted topic. For each key, a consumer must read the latest acknowledged value or a later one.
 */
export class CompactionWork implements ClusterWork {
  readonly topics: ClusterWork['topics']
  readonly #stage: ClusterStage
  /** The latest acknowledged record of each key. Each key has only one producer. */
  readonly #acknowledged = new Map<
    string,
    { readonly partition: number; readonly offset: number; readonly value: string | null }
  >()
  /** Keys that may have a later, unacknowledged value. */
  readonly #isDoubtful = new Set<string>()

  constructor(stage: ClusterStage) {
    this.#stage = stage
    // Keep tombstones longer if the run has an outage. As in Kafka, a replica that is down for longer than
    // `delete.retention.ms` never learns of the deletions.
    const hasOutage = stage.plan.turns.some(({ outage }) => outage !== undefined)
    const configs = {
      'cleanup.policy': 'compact',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0.01',
      'delete.retention.ms': hasOutage ? '3600000' : '10000',
    }
    this.topics = [{ name: COMPACTED_TOPIC, configs }]
  }

  async run(): Promise<void> {
    await Promise.all(Array.from({ length: WRITERS }, (_, index) => this.#write(`table-writer-${index}`)))
    const client = clientOn(this.#stage, 'reader of the table')
    for (let partition = 0; partition < this.#stage.plan.partitionCount; partition += 1) {
      const table = new Map<string, { readonly offset: number; readonly value: string }>()
      for await (const { offset, key, value } of client.read({
        topic: COMPACTED_TOPIC,
        partition,
        from: 0,
        until: 'end',
      })) {
        const name = new TextDecoder().decode(key!)
        if (value === null) table.delete(name)
        else table.set(name, { offset, value: new TextDecoder().decode(value) })
      }
      this.#check(partition, table)
    }
    await client.close()
  }

  async #write(name: string): Promise<void> {
    const { world, plan } = this.#stage
    const random = world.random.fork(name)
    const client = clientOn(this.#stage, name)
    for (let number = 0; !this.#stage.isOver; number += 1) {
      await world.sleep(random.integer(80))
      const at = random.integer(KEYS)
      const key = `${name}/${at}`
      const value = random.chance(0.1) ? null : `${number}`.padEnd(random.integer(2_000), '.')
      this.#isDoubtful.add(key)
      try {
        const [place] = await client.produce(COMPACTED_TOPIC, [{ key, value, partition: at % plan.partitionCount }])
        this.#acknowledged.set(key, { ...place!, value })
        this.#isDoubtful.delete(key)
        noteSituation('tombstone-written-during-outage', value === null && this.#stage.outage !== undefined)
      } catch (error) {
        // The send timed out, but the record may still have been written.
        if (recoveryOf(error) !== 'retriable') throw error
      }
    }
    await client.close()
  }

  #check(partition: number, table: ReadonlyMap<string, { readonly offset: number; readonly value: string }>): void {
    for (const [key, wanted] of this.#acknowledged) {
      if (wanted.partition !== partition) continue
      const found = table.get(key)
      if (this.#isDoubtful.has(key) && (found === undefined || found.offset > wanted.offset)) continue
      const isRight = wanted.value === null ? found === undefined : found?.value === wanted.value
      demand(isRight, () => {
        const told = `${wanted.value?.slice(0, 9) ?? 'deleted'} at ${wanted.offset}`
        return `${key} was acknowledged as ${told}, and is read as ${found?.value.slice(0, 9)} at ${found?.offset}`
      })
    }
  }
}
