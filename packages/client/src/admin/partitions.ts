import { KafkaError } from '@ottla/protocol'
import {
  alterPartitionReassignmentsApi,
  electLeadersApi,
  listOffsetsApi,
  listPartitionReassignmentsApi,
} from '@ottla/protocol/messages'
import type { Connection } from '../connection/connection.ts'
import { byTopic, placeOf, type TopicPartition } from '../consumer/offsets/topic-partition.ts'
import type { ReadOptions } from '../consumer/partition-reader.ts'
import type { Router } from '../routing.ts'
import { askEach, atController, atLeaders } from './ask-each.ts'
import { Codes, type WordOf } from './codes.ts'
import { inRounds } from './in-rounds.ts'
import { type Outcome, outcomesOf, succeeded } from './outcome.ts'
import { byPartition, errorAt, nameOf } from './partition-results.ts'

const places = new Codes({
  latest: -1,
  earliest: -2,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
  'earliest-pending-upload': -6,
})

export interface WantedPlace extends TopicPartition {
  /**
   * The first offset, the next one, that of the record with the newest timestamp, or of the first record from a time on
   * (milliseconds since the epoch). The others tell tiered storage apart.
   */
  readonly at: WordOf<typeof places> | number
}

export interface FoundPlace {
  /** -1 where there is none. */
  readonly offset: number
  /** Of the record, where one was looked for by time; -1 otherwise. */
  readonly timestamp: number
  readonly leaderEpoch: number | undefined
}

export interface PartitionMove extends TopicPartition {
  /** The brokers that shall have it, the preferred leader first; `undefined` cancels a move that is under way. */
  readonly replicas: readonly number[] | undefined
}

export interface MoveOptions {
  /** Whether a partition may get more or fewer replicas than it has; brokers before Kafka 4.1 always let it. */
  readonly allowReplicationFactorChange?: boolean
}

export interface OngoingMove extends TopicPartition {
  readonly replicas: readonly number[]
  readonly adding: readonly number[]
  readonly removing: readonly number[]
}

const elections = new Codes({ preferred: 0, unclean: 1 })
const timeoutMs = 60_000

/** Where partitions begin and end, who has them, and who leads them. */
export class PartitionAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  async offsets(
    wanted: readonly WantedPlace[],
    { isolation }: Pick<ReadOptions, 'isolation'> = {},
  ): Promise<Outcome<TopicPartition, FoundPlace>[]> {
    const found = await askEach<WantedPlace, FoundPlace>(this.#router, wanted, {
      place: atLeaders(this.#router),
      ask: (connection, asked) => inRounds(asked, placeOf, (distinct) => placesAt(connection, distinct, isolation)),
    })
    return outcomesOf(wanted.map(nameOf), found)
  }

  /** Only the offsets, of many partitions at one end or time, in their order. Throws the error of the first that failed. */
  async offsetsAt(
    partitions: readonly TopicPartition[],
    at: WantedPlace['at'],
    isolation: ReadOptions['isolation'] = 'read-uncommitted',
  ): Promise<number[]> {
    const wanted = partitions.map(({ topic, partition }) => ({ topic, partition, at }))
    return succeeded(await this.offsets(wanted, { isolation })).map(({ offset }) => offset)
  }

  /**
   * The same for one partition. A timestamp returns -1 if no record is that recent. With `read-committed`, `latest` is the last
   * stable offset.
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
   * The log start offset and the high watermark of one partition.
   *
   * @example
   * const { earliest, latest } = await client.admin.partitions.bounds({ topic: 'orders', partition: 0 })
   */
  async bounds(partition: TopicPartition): Promise<{ earliest: number; latest: number }> {
    const [earliest, latest] = await Promise.all([
      this.offsetAt(partition, 'earliest'),
      this.offsetAt(partition, 'latest'),
    ])
    return { earliest, latest }
  }

  /** Moves partitions to other brokers. It goes on after this has returned: `moves` tells what is under way. */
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

  /** Moves that are under way, of these partitions or of all. */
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

  /**
   * Has the controller choose leaders: the first of the replicas, where that is in sync, or whichever is alive (`unclean`), which
   * loses what it does not have. Without partitions, for all that need it; then only those are in the answer. A partition that
   * has its leader already fails with ELECTION_NOT_NEEDED.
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

/** Where partitions that a broker leads have these places; each partition only once. */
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
    const result = resultOf(one)
    if (result === undefined) return undefined
    const { offset, timestamp, leaderEpoch } = result
    return errorAt(one, result) ?? { offset, timestamp, leaderEpoch: leaderEpoch < 0 ? undefined : leaderEpoch }
  })
}
