import { type Client, type Producer, succeeded } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { type TopicRecord, UNCHANGED } from '../../checkers/table-rows.ts'
import { TABLE, type TablesPlan, TOPIC } from './tables-plan.ts'

/** Writes, trims and re-creates the topic. It reads the committed records back before it deletes any. */
export class TableInput {
  readonly records: TopicRecord[] = []
  topicId = ''
  /** The offsets up to which `records` has the current topic. */
  endOffsets: number[] = []
  readonly #client: Client
  readonly #plan: TablesPlan
  readonly #random: SeededRandom
  #plain!: Producer
  #transactional!: Producer
  #nextId = 0

  constructor(client: Client, plan: TablesPlan, random: SeededRandom) {
    this.#client = client
    this.#plan = plan
    this.#random = random
  }

  async createTopic(): Promise<void> {
    const client = this.#client
    // A retried request may report that its own first attempt has created the topic.
    await client.retrying(() => client.admin.topics.create([{ name: TOPIC, partitions: this.#plan.partitionCount }]))
    this.topicId = (await client.retrying(() => client.admin.topics.metadata([TOPIC])))[0]!.id!
    this.endOffsets = Array.from({ length: this.#plan.partitionCount }, () => 0)
    this.#plain = client.producer({ deliveryTimeoutMs: 300_000, maxBlockMs: 300_000 })
    this.#transactional = client.producer({
      transactionalId: 'shop',
      transactionTimeoutMs: 600_000,
      deliveryTimeoutMs: 300_000,
      maxBlockMs: 300_000,
    })
  }

  async step(): Promise<void> {
    const client = this.#client
    const random = this.#random
    await this.write(random.pick(['plain', 'plain', 'commit', 'abort'] as const))
    if (random.chance(this.#plan.retentionChance)) {
      await this.readBack()
      const before = this.endOffsets.map((end, partition) => ({
        topic: TOPIC,
        partition,
        offset: Math.max(0, end - random.integer(4)),
      }))
      await client.retrying(() => client.admin.topics.deleteRecords(before).then(succeeded))
    } else if (random.chance(this.#plan.recreationChance)) {
      await this.readBack()
      await Promise.all([this.#plain.close(), this.#transactional.close()])
      await client.retrying(() => client.admin.topics.delete([TOPIC]))
      await this.createTopic()
    }
  }

  async write(kind: 'plain' | 'commit' | 'abort', count = 1 + this.#random.integer(12)): Promise<void> {
    const records = Array.from({ length: count }, () => this.#drawRecord())
    if (kind !== 'plain') await this.#transactional.begin()
    await (kind === 'plain' ? this.#plain : this.#transactional).send(TOPIC, records)
    if (kind !== 'plain') await this.#transactional[kind]()
  }

  async readBack(): Promise<void> {
    const client = this.#client
    for (const [partition, from] of this.endOffsets.entries()) {
      const place = { topic: TOPIC, partition }
      const findEnd = (isolation: 'read-committed' | 'read-uncommitted') =>
        client.retrying(() => client.admin.partitions.offsetAt(place, 'latest', isolation))
      // The marker of the last transaction may still be in flight.
      do this.endOffsets[partition] = await findEnd('read-committed')
      while (this.endOffsets[partition] !== (await findEnd('read-uncommitted')))
      for await (const { offset, key, value } of client.read({
        ...place,
        from,
        until: 'end',
        isolation: 'read-committed',
      }))
        this.records.push({
          topicId: this.topicId,
          partition,
          offset,
          key: Buffer.from(key!).toString(),
          value: value && Buffer.from(value).toString(),
        })
    }
  }

  #drawRecord() {
    const { keyCount, isUpsert, isRouted } = this.#plan
    const random = this.#random
    const id = this.#nextId++
    const key = `key-${random.integer(keyCount)}`
    if (random.chance(0.02)) return { key, value: `broken ${id}` }
    if (isUpsert && !isRouted && random.chance(0.1)) return { key, value: null }
    const row = {
      id,
      table: TABLE,
      body: random.chance(0.2) ? UNCHANGED : `body ${id}`,
      [`extra${Math.min(5, id >> 6)}`]: [id],
    }
    const op = random.pick(['c', 'u', 'u', 'u', 'd'])
    return {
      key,
      value: JSON.stringify(isUpsert ? { op, table: TABLE, source: {}, after: op === 'd' ? null : row } : row),
    }
  }
}
