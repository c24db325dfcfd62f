import { type Client, recoveryOf, succeeded } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { KafkaError } from '@ottla/protocol'
import type { ClusterStage } from './cluster-stage.ts'
import { type ClusterWork, clientOn, isOfCluster, readFrom } from './cluster-work.ts'

const TOPIC = 'again'

/**
 * A topic that is deleted and made again under the same name, while brokers that have replicas of it are away. What was acknowledged
 * since its last creation is there, and nothing from before.
 */
export class TopicsWork implements ClusterWork {
  readonly topics = []
  readonly #stage: ClusterStage
  readonly #client: Client
  /** Values of the present topic by partition and offset. */
  #acknowledged = new Map<string, string>()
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
    const { partitionCount, replicationFactor } = this.#stage.plan
    this.#generation += 1
    this.#acknowledged = new Map()
    const topic = { name: TOPIC, partitions: partitionCount, replicationFactor }
    // The answer to a creation that was done may have been lost.
    await this.#insist('TOPIC_ALREADY_EXISTS', () => this.#client.admin.topics.create([topic]).then(succeeded))
    while (this.#deleted.has(this.#id)) {
      await this.#stage.world.sleep(20)
      await this.#insist('UNKNOWN_TOPIC_OR_PARTITION', async () => {
        this.#id = (await this.#client.topic(TOPIC, { fresh: true })).id!
      })
    }
  }

  /** Deletes some of the oldest records. They may come back when a broker is killed, and nothing behind them may go. */
  async #trim(partition: number, random: SeededRandom): Promise<void> {
    const places = [...this.#acknowledged.keys()].filter((place) => place.startsWith(`${partition}@`))
    const offset = 1 + Number(random.pick(places)?.split('@')[1] ?? -1)
    for (const place of places) if (Number(place.split('@')[1]) < offset) this.#acknowledged.delete(place)
    // The request names no topic id, and may come late: it counts for later topics of this name too.
    const { deletedBelow } = this.#stage
    const folder = `${TOPIC}-${partition}`
    deletedBelow.set(folder, Math.max(offset, deletedBelow.get(folder) ?? 0))
    try {
      await this.#client.admin.topics.deleteRecords([{ topic: TOPIC, partition, offset }])
    } catch (error) {
      // What could not be deleted stays.
      if (!isOfCluster(error)) throw error
    }
  }

  async #delete(): Promise<void> {
    this.#deleted.add(this.#id)
    // By its id: what is asked for again may have been done, and the first request may still come and find the next topic.
    await this.#insist('UNKNOWN_TOPIC_ID', async () => {
      succeeded(await this.#client.admin.topics.delete([{ id: this.#id }]))
    })
  }

  /** Until it is done, or the answer says that it was. */
  async #insist(doneName: string, act: () => Promise<unknown>): Promise<void> {
    for (;;) {
      try {
        await act()
        return
      } catch (error) {
        if (error instanceof KafkaError && error.errorName === doneName) return
        // While brokers are away there may be too few for its replicas.
        const isRefused = error instanceof KafkaError && error.errorName === 'INVALID_REPLICATION_FACTOR'
        if (!isRefused && recoveryOf(error) !== 'retriable') throw error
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

  /** A broker that has not heard of the new topic yet goes on with the old one. */
  async #check(): Promise<void> {
    for (;;) {
      const wrong = await this.#findWrong()
      if (wrong === undefined) return
      this.#stage.doing = wrong
      await this.#stage.world.sleep(100)
    }
  }

  /** What is read and was not acknowledged since the last creation, or the other way round. */
  async #findWrong(): Promise<string | undefined> {
    const found = new Map<string, string>()
    for (let partition = 0; partition < this.#stage.plan.partitionCount; partition += 1) {
      for (const { offset, value } of await readFrom(this.#client, { topic: TOPIC, partition, from: 'earliest' })) {
        const place = `${partition}@${offset}`
        if (!value.startsWith(`${this.#generation}/`)) {
          return `${TOPIC}: ${place} is ${value}, from before creation number ${this.#generation}`
        }
        found.set(place, value)
      }
    }
    for (const [place, value] of this.#acknowledged) {
      if (found.get(place) !== value) return `${TOPIC}: ${place} was ${value}, and is ${found.get(place)}`
    }
    return undefined
  }
}
