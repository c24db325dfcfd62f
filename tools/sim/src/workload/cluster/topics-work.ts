import { type Client, recoveryOf, succeeded } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { KafkaError } from '@ottla/protocol'
import { demand } from '../../checkers/violation.ts'
import type { ClusterStage } from './cluster-stage.ts'
import { type ClusterWork, clientOn, isOfCluster, readFrom } from './cluster-work.ts'

const TOPIC = 'again'

/**
 * Deletes and recreates a topic while some of its replicas are down. The topic must have all records acknowledged since
 * its last creation, and no older ones.
 */
export class TopicsWork implements ClusterWork {
  readonly topics = []
  readonly #stage: ClusterStage
  readonly #client: Client
  /** The acknowledged values of the current topic, by partition and offset. */
  #acknowledged = new Map<string, string>()
  /** The offset of the last acknowledged DeleteRecords request for each partition of the current topic. */
  #deletedBelow = new Map<number, number>()
  #generation = 0
  #writtenCount = 0
  #id = ''
  readonly #deleted = new Set([''])

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#client = clientOn(stage, 'keeper of topics')
  }

  async run(): Promise<void> {
    const { world, plan } = this.#stage
    const random = world.random.fork('topics')
    while (!this.#stage.isOver) {
      if (this.#deleted.has(this.#id)) await this.#create()
      const count = random.integer(30)
      for (let number = 0; number < count && !this.#stage.isOver; number += 1) {
        await this.#write(`${this.#generation}/${this.#writtenCount++}`, random.integer(plan.partitionCount))
        await world.sleep(random.integer(100))
      }
      await this.#check()
      if (random.chance(0.5)) await this.#trim(random.integer(plan.partitionCount), random)
      if (!this.#stage.isOver && random.chance(0.7)) await this.#delete()
    }
    if (this.#deleted.has(this.#id)) await this.#create()
    await this.#check()
    await this.#client.close()
  }

  async #create(): Promise<void> {
    const { partitionCount, replicationFactor, tieredSettings: configs = {} } = this.#stage.plan
    this.#generation += 1
    this.#acknowledged = new Map()
    this.#deletedBelow = new Map()
    const topic = { name: TOPIC, partitions: partitionCount, replicationFactor, configs }
    // An earlier attempt may have succeeded without a response.
    await this.#insist('TOPIC_ALREADY_EXISTS', () => this.#client.admin.topics.create([topic]).then(succeeded))
    while (this.#deleted.has(this.#id)) {
      await this.#stage.world.sleep(20)
      await this.#insist('UNKNOWN_TOPIC_OR_PARTITION', async () => {
        this.#id = (await this.#client.topic(TOPIC, { fresh: true })).id!
      })
    }
  }

  /** Deletes some of the oldest records. No fault may undo an acknowledged deletion, or remove later records. */
  async #trim(partition: number, random: SeededRandom): Promise<void> {
    const places = [...this.#acknowledged.keys()].filter((place) => place.startsWith(`${partition}@`))
    const offset = 1 + Number(random.pick(places)?.split('@')[1] ?? -1)
    for (const place of places) if (Number(place.split('@')[1]) < offset) this.#acknowledged.delete(place)
    // DeleteRecords has no topic ID, so a delayed request may also affect a recreated topic.
    const { deletedBelow } = this.#stage
    const folder = `${TOPIC}-${partition}`
    deletedBelow.set(folder, Math.max(offset, deletedBelow.get(folder) ?? 0))
    try {
      succeeded(await this.#client.admin.topics.deleteRecords([{ topic: TOPIC, partition, offset }]))
      this.#deletedBelow.set(partition, Math.max(offset, this.#deletedBelow.get(partition) ?? 0))
    } catch (error) {
      // A failed deletion is acceptable.
      if (!isOfCluster(error) && !(error instanceof KafkaError)) throw error
    }
  }

  async #delete(): Promise<void> {
    this.#deleted.add(this.#id)
    // Delete by ID, because a delayed duplicate request could otherwise delete the recreated topic.
    await this.#insist('UNKNOWN_TOPIC_ID', async () => {
      succeeded(await this.#client.admin.topics.delete([{ id: this.#id }]))
    })
  }

  /** Retries until the operation succeeds or fails with `doneName`, which means that it already succeeded. */
  async #insist(doneName: string, act: () => Promise<unknown>): Promise<void> {
    for (;;) {
      try {
        await act()
        return
      } catch (error) {
        if (error instanceof KafkaError && error.errorName === doneName) return
        // Too few brokers may be up for the replication factor.
        const isRejected = error instanceof KafkaError && error.errorName === 'INVALID_REPLICATION_FACTOR'
        if (!isRejected && recoveryOf(error) !== 'retriable') throw error
        await this.#stage.world.sleep(50)
      }
    }
  }

  async #write(value: string, partition: number): Promise<void> {
    try {
      const [place] = await this.#client.produce(TOPIC, [{ value, partition }])
      this.#acknowledged.set(`${partition}@${place!.offset}`, value)
    } catch (error) {
      if (recoveryOf(error) !== 'retriable') throw error
    }
  }

  /** Checks the topic's records, retrying because a broker with stale metadata still serves the old topic. */
  async #check(): Promise<void> {
    for (;;) {
      const wrong = await this.#findWrong()
      if (wrong === undefined) return
      this.#stage.doing = wrong
      await this.#stage.world.sleep(100)
    }
  }

  /** Describes a mismatch between the records read and those acknowledged since the last creation, if there is one. */
  async #findWrong(): Promise<string | undefined> {
    const found = new Map<string, string>()
    for (let partition = 0; partition < this.#stage.plan.partitionCount; partition += 1) {
      for (const { offset, value } of await readFrom(this.#client, { topic: TOPIC, partition, from: 'earliest' })) {
        const place = `${partition}@${offset}`
        if (!value.startsWith(`${this.#generation}/`)) {
          return `${TOPIC}: ${place} is ${value}, from before creation number ${this.#generation}`
        }
        demand(
          offset >= (this.#deletedBelow.get(partition) ?? 0),
          () => `${TOPIC}: ${place} is back after its deletion`,
        )
        found.set(place, value)
      }
    }
    for (const [place, value] of this.#acknowledged) {
      if (found.get(place) !== value) return `${TOPIC}: ${place} was ${value}, and is ${found.get(place)}`
    }
    return undefined
  }
}
