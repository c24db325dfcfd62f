import { type ErrorName, errorNameOf, type Uuid } from '@ottla/protocol'
import { offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { COORDINATOR_ERRORS } from '../../checkers/groups/group-answers.ts'
import { writeCommitter } from '../../checkers/groups/group-log.ts'
import type { Possession } from '../../checkers/groups/ownership.ts'
import { demand } from '../../checkers/violation.ts'
import type { PartitionName } from './assignors.ts'
import type { CoordinatorClient } from './client.ts'
import { byTopic } from './consumer-bytes.ts'
import type { GroupStage } from './group-stage.ts'

type IdOf = (partition: PartitionName) => Uuid | undefined

/** The member identity sent with an offset commit. */
export interface Credentials {
  readonly groupId: string
  readonly memberId: string
  readonly instanceId: string | null
  readonly generation: number
}

export interface Held extends Possession {
  /** The consumer's position, or `undefined` until the committed offset has been fetched. */
  position: number | undefined
}

/** Errors that a consumer-protocol member gets if its epoch is out of date or it was removed from the group. */
const NO_MEMBER_ERRORS: ReadonlySet<ErrorName> = new Set(['STALE_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID'])

/** A member's partitions and its position in each. */
export class Work {
  readonly held = new Map<PartitionName, Held>()
  readonly #stage: GroupStage
  readonly #client: CoordinatorClient
  readonly #versions: { readonly commit: number; readonly fetch: number }
  #sequence = 0

  constructor(stage: GroupStage, client: CoordinatorClient, versions: { commit: number; fetch: number }) {
    this.#stage = stage
    this.#client = client
    this.#versions = versions
  }

  /** Takes ownership of partitions. `idOf` returns a partition's topic ID, if it is known. */
  take(partitions: readonly PartitionName[], lostJoinsBefore: number, idOf: IdOf = () => undefined): void {
    const sinceMs = this.#stage.world.nowMs
    for (const partition of partitions) {
      this.held.set(partition, { sinceMs, lostJoinsBefore, topicId: idOf(partition), position: undefined })
    }
  }

  drop(partitions: Iterable<PartitionName>): void {
    for (const partition of [...partitions]) this.held.delete(partition)
  }

  forgetPositions(): void {
    for (const held of this.held.values()) held.position = undefined
  }

  /** Simulates consuming a random number of records. */
  advance(): void {
    for (const held of this.held.values()) {
      if (held.position !== undefined) held.position += this.#client.random.integer(5)
    }
  }

  /** Fetches the committed offsets of newly assigned partitions. */
  async findPositions(
    groupId: string,
    as?: { readonly memberId: string; readonly memberEpoch: number },
  ): Promise<void> {
    const wanted = [...this.held].filter(([, { position }]) => position === undefined).map(([partition]) => partition)
    if (wanted.length === 0) return
    const topics = byTopic(wanted).map(({ topic, partitions }) => ({ name: topic, partitionIndexes: partitions }))
    const version = this.#versions.fetch
    const request = version >= 8 ? { groups: [{ groupId, topics, ...as }] } : { groupId, topics }
    const answer = await this.#client.ask(offsetFetchApi, version, request)
    const [group = answer] = answer.groups
    const errorName = errorNameOf(group.errorCode)
    const isOut = as !== undefined && NO_MEMBER_ERRORS.has(errorName)
    demand(
      errorName === 'NONE' || isOut || COORDINATOR_ERRORS.has(errorName),
      () => `offsets of ${groupId} could not be fetched: ${errorName}`,
    )
    if (errorName !== 'NONE') return
    for (const { name, partitions } of group.topics) {
      for (const { partitionIndex, committedOffset, errorCode } of partitions) {
        const held = this.held.get(`${name}:${partitionIndex}`)
        if (held !== undefined && errorCode === 0) held.position ??= Math.max(0, committedOffset)
      }
    }
  }

  /** Commits the positions of the partitions and returns the first error, if any. */
  async commit(as: Credentials, partitions: Iterable<PartitionName>): Promise<string> {
    const offsets = [...partitions].filter((partition) => this.held.get(partition)?.position !== undefined)
    if (offsets.length === 0) return 'NONE'
    this.#sequence += 1
    const { name } = this.#client
    const { groupId, memberId, instanceId, generation } = as
    const committedMetadata = writeCommitter({ name, memberId, generation, sequence: this.#sequence })
    const topics = byTopic(offsets).map(({ topic, partitions: indexes }) => ({
      name: topic,
      partitions: indexes.map((partitionIndex) => ({
        partitionIndex,
        committedOffset: this.held.get(`${topic}:${partitionIndex}`)!.position!,
        committedMetadata,
      })),
    }))
    const request = { groupId, memberId, generationIdOrMemberEpoch: generation, groupInstanceId: instanceId, topics }
    const answer = await this.#client.ask(offsetCommitApi, this.#versions.commit, request)
    const errors = answer.topics.flatMap((topic) => topic.partitions.map(({ errorCode }) => errorNameOf(errorCode)))
    const failed = errors.find((errorName) => errorName !== 'NONE')
    this.#stage.counts[failed === undefined ? 'acknowledged' : 'refused'] += 1
    // Ignore errors for deleted topics.
    return errors.find((errorName) => errorName !== 'NONE' && errorName !== 'UNKNOWN_TOPIC_OR_PARTITION') ?? 'NONE'
  }
}
