import { type Client, recoveryOf } from '@ottla/client'
import { drawConsumersPlan } from '../consumers/consumers-plan.ts'
import { GroupReader } from '../consumers/group-reader.ts'
import { ReadingBook } from '../consumers/reading-book.ts'
import { rackOf } from './cluster-plan.ts'
import type { ClusterStage } from './cluster-stage.ts'
import { type ClusterWork, clientOn, JOIN_MS, readCommitted } from './cluster-work.ts'

const TOPIC = 'orders'

/**
 * Runs a consumer group whose members come and go while its coordinator moves. Each partition must have one consumer at
 * a time, no commit may be lost or premature, and every record must be processed.
 */
export class GroupWork implements ClusterWork {
  readonly topics = [{ name: TOPIC }]
  readonly #stage: ClusterStage
  readonly #book: ReadingBook
  #isDone = false

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#book = new ReadingBook(stage.plan.partitionCount)
  }

  async run(): Promise<void> {
    const { world, plan, cluster } = this.#stage
    const { readers: plans } = drawConsumersPlan(world.random.fork('group'))
    const bootstrapServers = plan.brokerIds.map((id) => `${cluster.node(id).node.name}:${cluster.node(id).port}`).join()
    const readers = plans.map((own, index) => {
      const protocol = plan.release === '3.9' && ({ groupProtocol: 'classic' } as const)
      const settings = { ...own.settings, ...protocol, maxPollIntervalMs: JOIN_MS, clientRack: rackOf(index) }
      const options = { world, book: this.#book, bootstrapServers, topic: TOPIC, plan: { ...own, settings } }
      return new GroupReader({ ...options, name: `member-${index}`, isEnding: () => this.#isDone })
    })
    const reading = Promise.all(readers.map((reader) => reader.run()))
    const client = clientOn(this.#stage, 'writer of orders')
    await Promise.race([reading, this.#write(client)])
    const written = await readCommitted(this.#stage, client, TOPIC)
    const count = written.reduce((sum, { length }) => sum + length, 0)
    while (this.#book.handledCount < count) {
      this.#stage.doing = `${this.#book.handledCount} of ${count} records are handled`
      await Promise.race([reading, world.sleep(100)])
    }
    this.#isDone = true
    await reading
    await client.close()
  }

  async #write(client: Client): Promise<void> {
    const { world } = this.#stage
    const random = world.random.fork('orders')
    for (let number = 0; !this.#stage.isOver; number += 1) {
      await world.sleep(random.integer(200))
      try {
        await client.produce(TOPIC, [{ key: `${number % 17}`, value: `${number}` }])
      } catch (error) {
        // The send timed out, but the record may still have been written.
        if (recoveryOf(error) !== 'retriable') throw error
      }
    }
  }
}
