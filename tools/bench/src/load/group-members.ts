import { randomUUID } from 'node:crypto'
import { KafkaError, Writer } from '@ottla/protocol'
import { consumerGroupHeartbeatApi, heartbeatApi, joinGroupApi, syncGroupApi } from '@ottla/protocol/messages'
import { consumerProtocolSubscription } from '@ottla/protocol/records'
import type { Pipeline } from './pipeline.ts'

const joinVersion = 9
const syncVersion = 5
const heartbeatVersion = 4
const consumerVersion = 0
const sessionMs = 30_000

/** A short heartbeat interval, so that the benchmark measures the coordinator and not the client's timer. */
export const beatEveryMs = 50

export interface MemberPlan {
  readonly group: string
  readonly topics: readonly string[]
  readonly partitionsPerTopic: number
}

/** A group member that follows the group protocol but consumes no records. */
export interface BenchMember {
  /** The number of assigned partitions, or undefined during a rebalance. */
  readonly owned: number | undefined
  /** Runs the member until `isOver` returns true. */
  live(isOver: () => boolean): Promise<void>
}

/** A classic-protocol member that joins, acts as leader if elected, and rejoins on each rebalance. */
export class ClassicMember implements BenchMember {
  owned: number | undefined
  readonly #pipeline: Pipeline
  readonly #plan: MemberPlan
  #memberId = ''
  #generationId = -1

  constructor(pipeline: Pipeline, plan: MemberPlan) {
    this.#pipeline = pipeline
    this.#plan = plan
  }

  async live(isOver: () => boolean): Promise<void> {
    await this.join()
    while (!isOver()) {
      const { errorCode } = await this.#pipeline.ask(heartbeatApi, heartbeatVersion, this.#facts())
      if (errorCode !== 0) {
        this.owned = undefined
        await this.join()
      } else await new Promise((resolve) => setTimeout(resolve, beatEveryMs))
    }
  }

  /** Joins the group, and returns the fields that identify this member in later requests. */
  async join(): Promise<{ groupId: string; generationId: number; memberId: string }> {
    for (;;) {
      const joined = await this.#pipeline.ask(joinGroupApi, joinVersion, {
        groupId: this.#plan.group,
        memberId: this.#memberId,
        protocolType: 'consumer',
        sessionTimeoutMs: sessionMs,
        rebalanceTimeoutMs: sessionMs,
        protocols: [{ name: 'range', metadata: subscriptionTo(this.#plan.topics) }],
      })
      this.#memberId = joined.memberId
      const name = KafkaError.fromCode(joined.errorCode)?.errorName
      if (name === 'MEMBER_ID_REQUIRED' || name === 'COORDINATOR_LOAD_IN_PROGRESS' || name === 'NOT_COORDINATOR')
        continue
      if (name !== undefined) throw new KafkaError(name, 'JoinGroup')
      this.#generationId = joined.generationId
      const members = joined.leader === this.#memberId ? joined.members.map(({ memberId }) => memberId) : []
      const synced = await this.#pipeline.ask(syncGroupApi, syncVersion, {
        ...this.#facts(),
        protocolType: 'consumer',
        protocolName: 'range',
        assignments: members.map((memberId, index) => ({ memberId, assignment: this.#share(index, members.length) })),
      })
      if (synced.errorCode !== 0) continue
      this.owned = Buffer.from(synced.assignment).readInt32BE(0)
      return this.#facts()
    }
  }

  /** Returns a dummy assignment of realistic size. The broker does not parse it. */
  #share(index: number, members: number): Uint8Array {
    const partitions = this.#plan.topics.length * this.#plan.partitionsPerTopic
    const owned = Math.floor(partitions / members) + (index < partitions % members ? 1 : 0)
    const bytes = Buffer.alloc(8 + owned * 4 + this.#plan.topics.length * 20)
    bytes.writeInt32BE(owned)
    return bytes
  }

  #facts() {
    return { groupId: this.#plan.group, generationId: this.#generationId, memberId: this.#memberId }
  }
}

/** A consumer-protocol member that accepts and acknowledges assignments immediately. */
export class ConsumerMember implements BenchMember {
  owned: number | undefined
  readonly #pipeline: Pipeline
  readonly #plan: MemberPlan
  readonly #memberId = randomUUID()

  constructor(pipeline: Pipeline, plan: MemberPlan) {
    this.#pipeline = pipeline
    this.#plan = plan
  }

  async live(isOver: () => boolean): Promise<void> {
    const { group: groupId, topics } = this.#plan
    const first = { memberEpoch: 0, rebalanceTimeoutMs: sessionMs, subscribedTopicNames: [...topics] }
    let facts: object = { ...first, topicPartitions: [] }
    let memberEpoch = 0
    while (!isOver()) {
      const asked = { groupId, memberId: this.#memberId, memberEpoch, ...facts }
      const answer = await this.#pipeline.ask(consumerGroupHeartbeatApi, consumerVersion, asked)
      const name = KafkaError.fromCode(answer.errorCode)?.errorName
      if (name !== undefined) throw new KafkaError(name, answer.errorMessage ?? 'ConsumerGroupHeartbeat')
      memberEpoch = answer.memberEpoch
      facts = {}
      if (answer.assignment !== null) {
        const { topicPartitions } = answer.assignment
        this.owned = topicPartitions.reduce((sum, { partitions }) => sum + partitions.length, 0)
        facts = { topicPartitions }
      } else await new Promise((resolve) => setTimeout(resolve, beatEveryMs))
    }
  }
}

function subscriptionTo(topics: readonly string[]): Uint8Array {
  const writer = new Writer()
  writer.int16(1)
  consumerProtocolSubscription.write(writer, { topics: [...topics] }, 1)
  return writer.finish()
}
