import { asExtension, extensionIn, KafkaError } from '@ottla/protocol'
import {
  alterPartitionReassignmentsApi,
  electLeadersApi,
  listOffsetsApi,
  listPartitionReassignmentsApi,
} from '@ottla/protocol/messages'
import { balancerQuery, balancerReport } from '@ottla/protocol/records'
import type { Connection } from '../connection/connection.ts'
import { byTopic, partitionKey, type TopicPartition } from '../consumer/offsets/topic-partition.ts'
import type { ReadOptions } from '../consumer/partition-reader.ts'
import type { Router } from '../routing.ts'
import { Codes, type WordOf } from './codes.ts'
import { askEach, atController, atLeaders } from './requests/ask-each.ts'
import { inRounds } from './requests/in-rounds.ts'
import { type Outcome, outcomesOf, succeeded } from './results/outcome.ts'
import { byPartition, errorAt, nameOf } from './results/partition-results.ts'

const places = new Codes({
  latest: -1,
  earliest: -2,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
  'earliest-pending-upload': -6,
})

/** The ListOffsets version that a lookup needs. An older broker may take its code for a time, and return a wrong offset. */
const oldestVersions: Partial<Record<WantedPlace['at'], number>> = {
  'max-timestamp': 7,
  'earliest-local': 8,
  'latest-tiered': 9,
  'earliest-pending-upload': 11,
}

/** A partition, and the offset to look up in it. */
export interface WantedPlace extends TopicPartition {
  /**
   * The offset to find: `earliest`, `latest`, the record with the `max-timestamp`, or the first record at or after a
   * time in milliseconds since the epoch. The other names are the boundaries of tiered storage.
   */
  readonly at: WordOf<typeof places> | number
}

/** The result of an offset lookup. */
export interface FoundPlace {
  /** The offset, or -1 if no record matches. */
  readonly offset: number
  /** The record's timestamp if the lookup was by time, otherwise -1. */
  readonly timestamp: number
  /** The leader epoch at that offset. */
  readonly leaderEpoch: number | undefined
}

/** A partition reassignment to start or cancel. */
export interface PartitionMove extends TopicPartition {
  /** The target brokers, with the preferred leader first. `undefined` cancels a reassignment in progress. */
  readonly replicas: readonly number[] | undefined
}

/** The options of `admin.partitions.move`. */
export interface MoveOptions {
  /** Whether the number of replicas may change. Defaults to true. Brokers before Kafka 4.1 always allow it. */
  readonly allowReplicationFactorChange?: boolean
}

/** A partition reassignment in progress, with the replicas that are being added and removed. */
export interface OngoingMove extends TopicPartition {
  /** All current replicas, including those that are being added or removed. */
  readonly replicas: readonly number[]
  /** The brokers that are getting a replica. */
  readonly adding: readonly number[]
  /** The brokers that will lose their replica. */
  readonly removing: readonly number[]
}

/** The state of the balancer in Ottla's controller. */
export interface BalancerStatus {
  /** The balancer is `waiting` if it moves nothing because of `obstacles`. A drain is `moving` even if it is not enabled. */
  readonly state: 'off' | 'paused' | 'planning' | 'moving' | 'waiting' | 'balanced'
  /** Whether the balancer is turned on. */
  readonly isEnabled: boolean
  /** Sentences that say what the balancer cannot do now, and why. */
  readonly obstacles: readonly string[]
  /** The number of planned moves that have not started. */
  readonly plannedCount: number
  /** The number of partitions with a replica that should leave a drained or dead broker but cannot. */
  readonly blockedCount: number
  /** The brokers that are being drained, with their remaining replicas. The count is -1 while the balancer starts. */
  readonly drains: readonly {
    /** The id of the broker. */
    readonly brokerId: number
    /** The number of replicas that the broker still has. */
    readonly replicaCount: number
    /** The size of those replicas, in bytes. */
    readonly sizeBytes: number
  }[]
  /** The ids of the brokers that the balancer considers dead. */
  readonly deadBrokers: readonly number[]
  /** The reassignments in progress that the balancer started. */
  readonly moves: readonly (TopicPartition & {
    /** The brokers that had the partition before the move. */
    readonly replicas: readonly number[]
    /** The brokers that will have the partition after the move. */
    readonly newReplicas: readonly number[]
    /** Why the partition moves: `evacuation`, `racks`, `replicas` or `disks`. */
    readonly goal: string
    /** When the move began, in milliseconds since 1970. */
    readonly startedMs: number
  })[]
}

const elections = new Codes({ preferred: 0, unclean: 1 })
const timeoutMs = 60_000

/** Looks up offsets, reassigns partitions and elects leaders. Available as `client.admin.partitions`. */
export class PartitionAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Looks up an offset in each partition, and returns an outcome for each. */
  async offsets(
    wanted: readonly WantedPlace[],
    { isolation }: Pick<ReadOptions, 'isolation'> = {},
  ): Promise<Outcome<TopicPartition, FoundPlace>[]> {
    const found = await askEach<WantedPlace, FoundPlace>(this.#router, wanted, {
      ...atLeaders(this.#router),
      ask: (connection, asked) =>
        inRounds(asked, partitionKey, (distinct) => placesAt(connection, distinct, isolation)),
    })
    return outcomesOf(wanted.map(nameOf), found)
  }

  /**
   * Returns the offset at `at` of each partition, in input order. Throws the error of the first partition that fails.
   */
  async offsetsAt(
    partitions: readonly TopicPartition[],
    at: WantedPlace['at'],
    isolation: ReadOptions['isolation'] = 'read-uncommitted',
  ): Promise<number[]> {
    const wanted = partitions.map(({ topic, partition }) => ({ topic, partition, at }))
    return succeeded(await this.offsets(wanted, { isolation })).map(({ offset }) => offset)
  }

  /**
   * Returns one partition's offset at `at`. For a timestamp, returns -1 if no record is that recent. With
   * `read-committed`, `latest` is the last stable offset.
   */
  async offsetAt(
    { topic, partition }: TopicPartition,
    at: WantedPlace['at'],
    isolation: ReadOptions['isolation'] = 'read-uncommitted',
  ): Promise<number> {
    const [found] = succeeded(await this.offsets([{ topic, partition, at }], { isolation }))
    return found!.offset
  }

  /**
   * Returns the log start offset and the high watermark of one partition.
   *
   * @example
   * ```ts
   * import type { Client } from '@ottla/client'
   *
   * declare const client: Client
   * const { earliest, latest } = await client.admin.partitions.bounds({ topic: 'orders', partition: 0 })
   * console.log(latest - earliest)
   * ```
   */
  async bounds(partition: TopicPartition): Promise<{ earliest: number; latest: number }> {
    const [earliest, latest] = await Promise.all([
      this.offsetAt(partition, 'earliest'),
      this.offsetAt(partition, 'latest'),
    ])
    return { earliest, latest }
  }

  /**
   * Starts reassigning partitions to other brokers. The reassignment continues in the background; `moves` reports it.
   */
  async move(
    moves: readonly PartitionMove[],
    { allowReplicationFactorChange = true }: MoveOptions = {},
  ): Promise<Outcome<TopicPartition>[]> {
    const begun = await askEach<PartitionMove, object>(this.#router, moves, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const response = await connection.send(alterPartitionReassignmentsApi, {
          timeoutMs,
          allowReplicationFactorChange,
          topics: byTopic(asked, ({ partition, replicas }) => ({
            partitionIndex: partition,
            replicas: replicas === undefined ? null : [...replicas],
          })),
        })
        const whole = KafkaError.fromCode(response.errorCode, response.errorMessage ?? undefined)
        if (whole !== undefined) throw whole
        const resultOf = byPartition(response.responses, ({ name: topic, partitions }) =>
          partitions.map((result) => [{ topic, partition: result.partitionIndex }, result]),
        )
        return asked.map((one) => {
          const result = resultOf(one)
          return result && (errorAt(one, result) ?? {})
        })
      },
    })
    return outcomesOf(moves.map(nameOf), begun)
  }

  /** Lists the reassignments in progress for the given partitions, or for all partitions. */
  async moves(partitions?: readonly TopicPartition[]): Promise<OngoingMove[]> {
    const topics =
      partitions === undefined
        ? null
        : byTopic(partitions, ({ partition }) => partition).map(({ name, partitions: partitionIndexes }) => ({
            name,
            partitionIndexes,
          }))
    const [found] = await askEach<null, { moves: OngoingMove[] }>(this.#router, [null], {
      place: atController(this.#router),
      ask: async (connection) => {
        const response = await connection.send(listPartitionReassignmentsApi, { timeoutMs, topics })
        const error = KafkaError.fromCode(response.errorCode, response.errorMessage ?? undefined)
        const moves = response.topics.flatMap(({ name: topic, partitions: moving }) =>
          moving.map(({ partitionIndex: partition, replicas, addingReplicas: adding, removingReplicas: removing }) => ({
            topic,
            partition,
            replicas,
            adding,
            removing,
          })),
        )
        return [error ?? { moves }]
      },
    })
    if (found instanceof Error) throw found
    return found!.moves
  }

  /** Returns the state of the balancer, or `undefined` if the active controller has none, as in Apache Kafka. */
  async balancer(): Promise<BalancerStatus | undefined> {
    const [found] = await askEach<null, { status: BalancerStatus | undefined }>(this.#router, [null], {
      place: atController(this.#router),
      ask: async (connection) => {
        const request = { timeoutMs, topics: [], unknownTags: asExtension(balancerQuery, {}) }
        const response = await connection.send(listPartitionReassignmentsApi, request)
        const error = KafkaError.fromCode(response.errorCode, response.errorMessage ?? undefined)
        return [error ?? { status: extensionIn(balancerReport, response) as BalancerStatus | undefined }]
      },
    })
    if (found instanceof Error) throw found
    return found!.status
  }

  /**
   * Triggers leader elections. `preferred` elects the first replica if it is in sync. `unclean` elects any live
   * replica, which can lose records. Without `partitions`, elects for all partitions that need it and returns only
   * those. A partition that needs no election fails with ELECTION_NOT_NEEDED.
   */
  async electLeaders(
    election: WordOf<typeof elections>,
    partitions?: readonly TopicPartition[],
  ): Promise<Outcome<TopicPartition>[]> {
    const [found] = await askEach<null, { outcomes: Outcome<TopicPartition>[] }>(this.#router, [null], {
      place: atController(this.#router),
      ask: async (connection) => {
        const topicPartitions =
          partitions === undefined
            ? null
            : byTopic(partitions, ({ partition }) => partition).map(({ name, partitions: indexes }) => ({
                topic: name,
                partitions: indexes,
              }))
        const request = { electionType: elections.codeOf(election), topicPartitions, timeoutMs }
        const response = await connection.send(electLeadersApi, request)
        const whole = KafkaError.fromCode(response.errorCode)
        const outcomes = response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
          partitionResult.map((result) => {
            const name = { topic, partition: result.partitionId }
            return { ...name, error: errorAt(name, result) }
          }),
        )
        return [whole ?? { outcomes: outcomes as Outcome<TopicPartition>[] }]
      },
    })
    if (found instanceof Error) throw found
    return found!.outcomes
  }
}

/** Sends one ListOffsets request to a leader. Each partition may appear only once in `wanted`. */
async function placesAt(
  connection: Connection,
  wanted: readonly WantedPlace[],
  isolation: ReadOptions['isolation'],
): Promise<(FoundPlace | KafkaError | undefined)[]> {
  const response = await connection.send(listOffsetsApi, {
    replicaId: -1,
    isolationLevel: isolation === 'read-committed' ? 1 : 0,
    topics: byTopic(wanted, ({ partition, at }) => ({
      partitionIndex: partition,
      timestamp: typeof at === 'number' ? at : places.codeOf(at),
    })),
  })
  const resultOf = byPartition(response.topics, ({ name: topic, partitions }) =>
    partitions.map((result) => [{ topic, partition: result.partitionIndex }, result]),
  )
  return wanted.map((one) => {
    const oldest = oldestVersions[one.at]
    if (oldest !== undefined && connection.versionFor(listOffsetsApi) < oldest) {
      return new KafkaError(
        'UNSUPPORTED_VERSION',
        `the leader of ${one.topic}-${one.partition} is too old to look up ${one.at}`,
      )
    }
    const result = resultOf(one)
    if (result === undefined) return undefined
    const { offset, timestamp, leaderEpoch } = result
    return errorAt(one, result) ?? { offset, timestamp, leaderEpoch: leaderEpoch < 0 ? undefined : leaderEpoch }
  })
}
