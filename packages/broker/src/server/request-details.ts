import type { Clock } from '@ottla/platform'
import { type ErrorName, errorNameOf } from '@ottla/protocol'
import type { FetchRequest } from '@ottla/protocol/messages'

const FETCH_KEY = 1
const LIST_CONFIG_RESOURCES_KEY = 74
/** JoinGroup and SyncGroup, which may wait indefinitely for the other members of the group. */
const WAITS_FOR_GROUP: readonly number[] = [11, 14]

/** Per-request measurements, collected only if metrics, the request log, traces or a request quota need them. */
export class RequestDetails {
  readonly startedMs: number
  /** Time on the event loop: decoding, the handler up to its first wait, and encoding. */
  localMs = 0
  /** The wait time that does not count toward the slow request threshold. */
  allowedWaitMs = 0
  /** The second name under which Kafka's metrics count the request. */
  alias: 'FetchConsumer' | 'FetchFollower' | 'ListClientMetricsResources' | undefined
  /** The number of occurrences of each error in the response. */
  errors: Map<ErrorName, number> | undefined
  readonly #clock: Clock
  #workingSinceMs: number | undefined

  constructor(clock: Clock) {
    this.#clock = clock
    this.startedMs = clock.monotonicMs()
    this.#workingSinceMs = this.startedMs
  }

  noteRequest(apiKey: number, apiVersion: number, body: unknown): void {
    if (apiKey === LIST_CONFIG_RESOURCES_KEY && apiVersion === 0) this.alias = 'ListClientMetricsResources'
    if (WAITS_FOR_GROUP.includes(apiKey)) this.allowedWaitMs = Number.POSITIVE_INFINITY
    if (apiKey !== FETCH_KEY) return
    const { replicaId, replicaState, maxWaitMs } = body as FetchRequest
    this.alias = Math.max(replicaId, replicaState.replicaId) >= 0 ? 'FetchFollower' : 'FetchConsumer'
    this.allowedWaitMs = Math.max(0, maxWaitMs)
  }

  /** Counts the error codes at any depth of a response. */
  noteResponse(value: unknown): void {
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return
    if (Array.isArray(value)) {
      for (const element of value) this.noteResponse(element)
      return
    }
    for (const field in value) {
      const inner = (value as Record<string, unknown>)[field]
      if (typeof inner !== 'number') this.noteResponse(inner)
      else if (inner !== 0 && (field === 'errorCode' || field === 'partitionErrorCode')) this.#noteError(inner)
    }
  }

  resumeWork(): void {
    this.#workingSinceMs = this.#clock.monotonicMs()
  }

  /** Pauses the measurement of the request's time on the event loop, and returns the time since it was last resumed. */
  pauseWork(): number {
    if (this.#workingSinceMs === undefined) return 0
    const workedMs = this.#clock.monotonicMs() - this.#workingSinceMs
    this.#workingSinceMs = undefined
    this.localMs += workedMs
    return workedMs
  }

  #noteError(code: number): void {
    const name = errorNameOf(code)
    this.errors ??= new Map()
    this.errors.set(name, (this.errors.get(name) ?? 0) + 1)
  }
}
