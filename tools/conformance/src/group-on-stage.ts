import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { whileCoordinatorMoves } from './client-error.ts'
import type { ForeignClient, IncomingRecord, JoinOptions, Place } from './foreign-client.ts'
import { type Stage, until } from './stage.ts'

interface Member {
  readonly client: ForeignClient
  owned: Place[]
  /** The number of polls in which the member lost at least one partition. */
  moves: number
}

/**
 * Drives a consumer group in a scenario. It polls the members in turn, because many clients progress only while polled,
 * and tracks their assignments and records.
 */
export class GroupOnStage {
  readonly name = `group-${randomUUID()}`
  readonly topic: string
  /** The consumed records in delivery order, deduplicated for clients that are known to reread. */
  readonly read: IncomingRecord[] = []
  readonly #places = new Set<string>()
  readonly #stage: Stage
  readonly #partitions: number
  readonly #members = new Map<string, Member>()

  constructor(stage: Stage, topic: string, partitions: number) {
    this.#stage = stage
    this.topic = topic
    this.#partitions = partitions
  }

  async join(
    member: string,
    options: Partial<JoinOptions> = {},
    client: ForeignClient = this.#stage.client,
  ): Promise<void> {
    await client.join(member, {
      group: this.name,
      topics: [this.topic],
      protocol: 'classic',
      assignor: 'range',
      reset: 'earliest',
      ...options,
    })
    this.#members.set(member, { client, owned: [], moves: 0 })
  }

  /** Polls every member once, except those of the `busy` client. */
  async poll(busy?: ForeignClient): Promise<void> {
    for (const [name, member] of this.#members) {
      if (member.client === busy) continue
      const { assignment, records } = await member.client.poll(name)
      const had = namesOf(member.owned)
      const has = namesOf(assignment)
      if (had.some((place) => !has.includes(place))) member.moves++
      member.owned = assignment
      for (const record of records) this.#take(record, member.client)
    }
  }

  #take(record: IncomingRecord, reader: ForeignClient): void {
    const place = `${record.partition} ${record.offset}`
    if (this.#places.has(place) && reader.lacks('read once') !== undefined) return
    this.#places.add(place)
    this.read.push(record)
  }

  /** Waits until every partition has one owner and as many members as possible own a partition. */
  async settle(): Promise<void> {
    const busy = Math.min(this.#members.size, this.#partitions)
    await until(`every partition of ${this.topic} has one owner among ${[...this.#members.keys()]}`, async () => {
      await this.poll()
      const owned = [...this.#members.values()].flatMap(({ owned }) => namesOf(owned))
      const owners = [...this.#members.values()].filter(({ owned }) => owned.length > 0).length
      return owned.length === this.#partitions && new Set(owned).size === this.#partitions && owners >= busy
    })
  }

  /** Polls until `count` records were consumed, and a little longer to check that no more arrive. */
  async readUntil(count: number): Promise<void> {
    await until(`${count} records were read`, async () => {
      await this.poll()
      return this.#places.size >= count
    })
    for (let polls = 0; polls < 3; polls++) await this.poll()
  }

  async commit(): Promise<void> {
    for (const [name, { client, owned }] of this.#members) {
      if (owned.length > 0 && client.lacks('commit') === undefined)
        await whileCoordinatorMoves(() => client.commit(name))
    }
  }

  async leave(member: string): Promise<void> {
    const { client } = this.#members.get(member)!
    this.#members.delete(member)
    const left = client.leave(member).then(() => true)
    const hasLeftWithin = (ms: number) => Promise.race([left, delay(ms, false, { ref: false })])
    // KafkaJS completes a rebalance before leaving, and other clients take part only while they are polled.
    for (let waitMs = 1_000; !(await hasLeftWithin(waitMs)); waitMs = 10) await this.poll(client)
  }

  async leaveAll(): Promise<void> {
    for (const name of [...this.#members.keys()]) await this.leave(name)
  }

  owned(member: string): string[] {
    return namesOf(this.#members.get(member)!.owned).sort()
  }

  /** Returns how often the member has lost partitions. */
  moves(member: string): number {
    return this.#members.get(member)!.moves
  }

  /** Checks the group's committed offsets through a different client library. */
  async assertCommitted(expected: Record<string, number>): Promise<void> {
    const found = await whileCoordinatorMoves(() => this.#stage.company.administrator.committed(this.name, this.topic))
    assert.deepEqual(found, expected, `committed by ${this.name}`)
  }
}

function namesOf(places: readonly Place[]): string[] {
  return places.map(({ topic, partition }) => `${topic}-${partition}`)
}
