import { type LogFields, type Logger, rateLimited } from '@ottla/platform'
import type { Cluster } from '../../cluster.ts'
import type { Health } from '../../health.ts'

const REPEAT_INTERVAL_MS = 10_000

/** Follows the outcomes of one consumer's handler calls, for its metrics, logs, health and dead letter limit. */
export class HandlerWatch {
  /** The reason for each current wait, by its owner. */
  readonly obstacles = new Map<object, Health>()
  /** The outage that the last call met. It outlasts a wait that a rebalance has ended. */
  lastOutage: Health | undefined
  /**
   * The dead letters since the last successful call, and since the last record that could be deserialized. They are
   * counted separately, because a whole batch is deserialized before its handler is called.
   */
  readonly consecutive = { failed: 0, undecodable: 0 }
  readonly #cluster: Cluster
  readonly #groupId: string | undefined
  readonly #logger: Logger | undefined

  constructor(cluster: Cluster, groupId: string | undefined) {
    this.#cluster = cluster
    this.#groupId = groupId
    this.#logger = cluster.logger && rateLimited(cluster.logger, cluster.clock, REPEAT_INTERVAL_MS)
  }

  /** Logs each message at a limited rate, whichever logger the application uses. */
  log(level: 'warn' | 'error', fields: LogFields, message: string): void {
    this.#logger?.[level]({ groupId: this.#groupId, ...fields }, message)
  }

  onSucceeded(sinceMs: number): void {
    this.lastOutage = undefined
    this.consecutive.failed = 0
    this.#cluster.metrics.onHandled(sinceMs)
  }

  onFailed(sinceMs: number): void {
    this.lastOutage = undefined
    this.#cluster.metrics.onHandled(sinceMs)
    this.#cluster.metrics.countHandlerEvent('handler-failure')
  }

  onWaiting(owner: object, health: Health): void {
    this.obstacles.set(owner, health)
    if (health.reason === 'outage') this.lastOutage = health
  }

  onForwarded(fields: LogFields, isDeadLetter: boolean): void {
    this.lastOutage = undefined
    if (isDeadLetter) this.#cluster.metrics.countHandlerEvent('dead-letter')
    this.log('warn', fields, isDeadLetter ? 'sent a record to the dead letter topic' : 'sent a record to a retry topic')
  }

  allowDeadLetters(): void {
    this.consecutive.failed = 0
    this.consecutive.undecodable = 0
  }
}
