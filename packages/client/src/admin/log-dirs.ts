import { asExtension, extensionIn, type KafkaError } from '@ottla/protocol'
import { alterReplicaLogDirsApi, type DescribeLogDirsResponse, describeLogDirsApi } from '@ottla/protocol/messages'
import { tieringQuery, tieringReport, writeFailureReport } from '@ottla/protocol/records'
import { byTopic, type TopicPartition } from '../consumer/offsets/topic-partition.ts'
import { describeCode } from '../errors.ts'
import type { Router } from '../routing.ts'
import { askEach } from './requests/ask-each.ts'
import { fetchBrokerIds } from './requests/retry-outage.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'
import { byPartition, errorAt, nameOf } from './results/partition-results.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'

/** A broker's log directory and the replicas in it. */
export interface LogDirectory {
  /** The absolute path of the directory. */
  readonly path: string
  /** The reason that the broker cannot use this directory, such as a disk failure. */
  readonly error: KafkaError | undefined
  /** The size of the directory's volume; `undefined` if the broker is too old to report it. */
  readonly totalBytes: number | undefined
  /** The free space on its disk, in bytes. */
  readonly usableBytes: number | undefined
  /** Whether the directory is excluded from receiving new partitions (KIP-1066). */
  readonly isCordoned: boolean
  /** The reason that recent writes failed although the directory is online, such as a full disk. Only Ottla reports it. */
  readonly writeFailure?: string
  /** The replicas that are stored in it. */
  readonly replicas: readonly StoredReplica[]
}

/** A replica in a log directory, with its size. */
export interface StoredReplica extends TopicPartition {
  /** The size of the replica's segments on this disk, in bytes. */
  readonly sizeBytes: number
  /**
   * How far the replica lags behind the high watermark. A future replica reports its lag behind the current replica.
   */
  readonly offsetLag: number
  /** Whether this is a future replica, which is being copied here to replace the replica in another log directory. */
  readonly isFuture: boolean
}

/** The state of a topic's tiered storage, summed over the partitions that one broker leads. */
export interface TopicTiering {
  /** The name of the topic. */
  readonly topic: string
  /** The size of the remote segments, before compression. */
  readonly remoteBytes: number
  /** The number of segments in the remote store. */
  readonly remoteSegments: number
  /** The size of the closed segments that are not copied yet. */
  readonly copyLagBytes: number
  /** The number of closed segments that are not copied yet. */
  readonly copyLagSegments: number
  /** The age of the oldest segment that is not copied yet, including the active one. It is -1 for Ottla up to 0.4.0. */
  readonly uncopiedAgeMs?: number
  /** The number of failed copies since the broker started. The other error counts cover the same time. */
  readonly copyErrors: number
  /** The number of failed reads from the remote store. */
  readonly fetchErrors: number
  /** The number of failed deletions in the remote store. */
  readonly deleteErrors: number
  /** The last error of work that has not succeeded since. A missing or corrupt object is reported until a restart. */
  readonly lastError:
    | {
        /** The message of the error. */
        readonly message: string
        /** When it occurred, in milliseconds since 1970. */
        readonly timeMs: number
      }
    | undefined
}

/** A broker's storage. Only an Ottla broker with tiered storage reports `tiering`. */
export interface BrokerStorage {
  /** The broker's log directories. */
  readonly directories: readonly LogDirectory[]
  /** The state of tiered storage for each topic. Only Ottla's brokers report it. */
  readonly tiering?: readonly TopicTiering[]
}

/** A replica, and the log directory on the same broker to move it to. */
export interface ReplicaPlace extends TopicPartition {
  /** The id of the broker. */
  readonly brokerId: number
  /** The target log directory, spelled as in the broker's `log.dirs`. */
  readonly directory: string
}

/** Describes the brokers' log directories and moves replicas between them. Available as `client.admin.logDirs`. */
export class LogDirAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /**
   * Describes the log directories of the given brokers, or of all brokers. `partitions` limits the replicas that are
   * listed.
   */
  async describe(
    brokerIds?: readonly number[],
    partitions?: readonly TopicPartition[],
  ): Promise<Outcome<{ brokerId: number }, BrokerStorage>[]> {
    const asked = brokerIds ?? (await fetchBrokerIds(this.#router))
    const topics =
      partitions === undefined
        ? null
        : byTopic(partitions, ({ partition }) => partition).map(({ name: topic, partitions }) => ({
            topic,
            partitions,
          }))
    const described = await askEach<number, BrokerStorage>(this.#router, asked, {
      place: async (ids) => ids,
      ask: async (connection, ids) => {
        const isFlexible = connection.versionFor(describeLogDirsApi) >= describeLogDirsApi.request.flexibleFrom
        const unknownTags = isFlexible ? asExtension(tieringQuery, {}) : []
        const response = await connection.send(describeLogDirsApi, { topics, unknownTags })
        throwIfFailed(response.errorCode)
        const tiering = extensionIn(tieringReport, response)?.topics.map(
          ({ lastError: message, lastErrorMs, ...sums }) => ({
            ...sums,
            lastError: message === null ? undefined : { message, timeMs: lastErrorMs },
          }),
        )
        return ids.map(() => ({ directories: response.results.map(directoryOf), ...(tiering && { tiering }) }))
      },
    })
    return outcomesOf(
      asked.map((brokerId) => ({ brokerId })),
      described,
    )
  }

  /** Starts moving replicas to other log directories of the same broker. The copying continues in the background. */
  async move(places: readonly ReplicaPlace[]): Promise<Outcome<TopicPartition & { brokerId: number }>[]> {
    const begun = await askEach<ReplicaPlace, object>(this.#router, places, {
      place: async (items) => items.map(({ brokerId }) => brokerId),
      ask: async (connection, asked) => {
        const paths = [...new Set(asked.map(({ directory }) => directory))]
        const dirs = paths.map((path) => {
          const inside = asked.filter(({ directory }) => directory === path)
          return { path, topics: byTopic(inside, ({ partition }) => partition) }
        })
        const { results } = await connection.send(alterReplicaLogDirsApi, { dirs })
        const resultOf = byPartition(results, ({ topicName: topic, partitions }) =>
          partitions.map((result) => [{ topic, partition: result.partitionIndex }, result]),
        )
        return asked.map((one) => {
          const result = resultOf(one)
          return result && (errorAt(one, result) ?? {})
        })
      },
    })
    return outcomesOf(
      places.map((place) => ({ ...nameOf(place), brokerId: place.brokerId })),
      begun,
    )
  }
}

function directoryOf(result: DescribeLogDirsResponse['results'][number]): LogDirectory {
  const { logDir, totalBytes, usableBytes, isCordoned } = result
  const failure = extensionIn(writeFailureReport, result)
  return {
    ...(failure && { writeFailure: failure.message }),
    path: logDir,
    isCordoned,
    error: describeCode(result.errorCode, logDir),
    totalBytes: totalBytes < 0 ? undefined : totalBytes,
    usableBytes: usableBytes < 0 ? undefined : usableBytes,
    replicas: result.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, partitionSize: sizeBytes, offsetLag, isFutureKey: isFuture }) => ({
        topic,
        partition,
        sizeBytes,
        offsetLag,
        isFuture,
      })),
    ),
  }
}
