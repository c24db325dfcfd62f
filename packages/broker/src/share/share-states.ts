import {
  type Operation,
  type SharePartitionId,
  type ShareStateShard,
  type StateChange,
  type StateSummary,
  type StoredState,
  sharePartitionKey,
} from '@ottla/coordinator'
import { SHARE_GROUP_STATE } from '@ottla/metadata'
import { type Logger, rateLimited } from '@ottla/platform'
import { type ApiSpec, type ErrorName, errorNameOf, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  deleteShareGroupStateApi,
  initializeShareGroupStateApi,
  readShareGroupStateApi,
  readShareGroupStateSummaryApi,
  writeShareGroupStateApi,
} from '@ottla/protocol/messages'
import type { ShareHost } from '../coordinator/share-host.ts'
import { retryWhile } from './retry-while.ts'

/** Returns whether a failed call should still be retried. */
export type ShouldRetry = () => boolean

interface Results<Result> {
  readonly results: readonly { readonly partitions: readonly Result[] }[]
}

interface PartitionResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Errors that are not retried, because a retry would get the same response. */
const FINAL: readonly ErrorName[] = [
  'FENCED_LEADER_EPOCH',
  'FENCED_STATE_EPOCH',
  'INVALID_REQUEST',
  'UNSUPPORTED_VERSION',
]
/** How many failed attempts of a call are not logged, because a few are normal while a coordinator moves or loads. */
const QUIET_FAILURES = 8
const LOG_INTERVAL_MS = 10_000

/**
 * The client for the share coordinator of each share partition, local or remote. Calls retry, and reject with a
 * `KafkaError`.
 */
export class ShareStates {
  readonly #host: ShareHost
  readonly #logger: Logger
  #isStopped = false

  constructor(host: ShareHost) {
    this.#host = host
    this.#logger = rateLimited(host.parts.logger, host.parts.clock, LOG_INTERVAL_MS)
  }

  async initialize(
    id: SharePartitionId,
    stateEpoch: number,
    startOffset: number,
    shouldRetry: ShouldRetry,
  ): Promise<void> {
    const request = requestOf(id, { stateEpoch, startOffset })
    const here = (shard: ShareStateShard) => shard.initialize(id, stateEpoch, startOffset)
    await this.#call(id, here, initializeShareGroupStateApi, request, shouldRetry)
  }

  read(id: SharePartitionId, leaderEpoch: number, shouldRetry: ShouldRetry): Promise<StoredState> {
    const request = requestOf(id, { leaderEpoch })
    return this.#call(id, (shard) => shard.read(id, leaderEpoch), readShareGroupStateApi, request, shouldRetry)
  }

  async write(id: SharePartitionId, change: StateChange, shouldRetry: ShouldRetry): Promise<void> {
    await this.#call(
      id,
      (shard) => shard.write(id, change),
      writeShareGroupStateApi,
      requestOf(id, change),
      shouldRetry,
    )
  }

  summary(id: SharePartitionId, shouldRetry: ShouldRetry): Promise<StateSummary> {
    return this.#call(id, (shard) => shard.summary(id), readShareGroupStateSummaryApi, requestOf(id, {}), shouldRetry)
  }

  async delete(id: SharePartitionId, shouldRetry: ShouldRetry): Promise<void> {
    await this.#call(id, (shard) => shard.delete(id), deleteShareGroupStateApi, requestOf(id, {}), shouldRetry)
  }

  /** Stops all retries. */
  stop(): void {
    this.#isStopped = true
  }

  #call<Local, Request, Result extends PartitionResult>(
    id: SharePartitionId,
    here: Operation<ShareStateShard, Local>,
    api: ApiSpec<Request, Results<Result>>,
    request: MessageInput<Request>,
    shouldRetry: ShouldRetry,
  ): Promise<Local | Result> {
    const { clock, topics, others, brokerId } = this.#host.parts
    const key = sharePartitionKey(id)
    const attempt = async () => {
      if (this.#isStopped) throw new KafkaError('COORDINATOR_NOT_AVAILABLE')
      const runtime = this.#host.states.runtimeIfLed(key)
      if (runtime !== undefined) return runtime.run(here)
      const place = await topics.placeOf(SHARE_GROUP_STATE, key)
      if (place.brokerId === -1 || place.brokerId === brokerId) throw new KafkaError('COORDINATOR_NOT_AVAILABLE')
      const result = (await others.ask(place.brokerId, api, request)).results[0]?.partitions[0]
      if (result?.errorCode === 0) return result
      throw new KafkaError(errorNameOf(result?.errorCode ?? -1), result?.errorMessage ?? undefined)
    }
    return retryWhile(clock, attempt, (error, failureCount) => {
      if (this.#isStopped || FINAL.includes(error.errorName) || !shouldRetry()) return false
      if (failureCount > QUIET_FAILURES) {
        this.#logger.warn({ ...id, api: api.name, error }, 'the share coordinator is not available; retrying')
      }
      return true
    })
  }
}

function requestOf<Fields>({ groupId, topicId, partition }: SharePartitionId, fields: Fields) {
  return { groupId, topics: [{ topicId, partitions: [{ ...fields, partition }] }] }
}
