import { type Clock, type LogFields, type Logger, rateLimited } from '@ottla/platform'
import type { Cluster } from '../cluster.ts'
import { describeFailure } from '../describe-failure.ts'
import { createHealth, type Health, WORKING } from '../health.ts'
import type { MeasuredWork } from '../metrics/client-metrics.ts'
import { announceRunner, type WatchedRunner } from '../test-hooks.ts'
import type { Decision } from './call-schedule.ts'

const REPEAT_INTERVAL_MS = 10_000
/** A call that takes this long is reported as a wait. */
export const SLOW_MS = 20_000
/** How long the message of a clean status mentions the last dead letter. */
const DEAD_LETTER_SHOWN_MS = 300_000

const messages: Partial<Record<Decision, string>> = {
  outage: 'waiting for an outage to end',
  split: 'a batch failed; splitting it to find the record that causes this',
  attempt: 'a handler failed; trying the record again',
  held: 'a handler failed; holding the record until other records show whether it is bad',
  early: 'forwarding a failed record early: more attempts would exceed max.poll.interval.ms',
  'dead-letter-limit': 'stopped at a failing record, because too many before it became dead letters',
}

/** What a watch needs from a `CallRunner`. */
type Runner = Omit<WatchedRunner['runner'], 'listObstacles'> & { listObstacles(): Health[]; allowDeadLetters(): void }

/** Follows the calls of the user's code in one consumer or application, for its metrics, logs and health. */
export class HandlerWatch {
  readonly clock: Clock
  /** The reason for each current wait that is not a runner's, by its owner. */
  readonly obstacles = new Map<object, Health>()
  /** The outage or failed batch that the last call met. It outlasts a wait that a rebalance has ended. */
  lastOutage: Health | undefined
  /**
   * The dead letters since the last record that could be deserialized. They have their own count, because a whole batch is
   * deserialized before its handler is called.
   */
  undecodableCount = 0
  readonly #cluster: Cluster
  readonly #groupId: string | undefined
  readonly #logger: Logger | undefined
  readonly #runners = new Set<Runner>()
  #hasRun = false
  #deadLetters: { readonly count: number; readonly lastMs: number; readonly error: unknown } | undefined

  constructor(cluster: Cluster, groupId: string | undefined) {
    this.clock = cluster.clock
    this.#cluster = cluster
    this.#groupId = groupId
    this.#logger = cluster.logger && rateLimited(cluster.logger, cluster.clock, REPEAT_INTERVAL_MS)
  }

  readWork(kind: MeasuredWork['kind'], checkHealth: () => Health): MeasuredWork | undefined {
    const heldCount = [...this.#runners].reduce((sum, runner) => sum + runner.heldCount, 0)
    return this.#hasRun ? { kind, health: checkHealth(), heldCount } : undefined
  }

  /** Returns a function that removes the runner. */
  addRunner(runner: Runner): () => void {
    const cluster = this.#cluster
    cluster.metrics.onRunStarted()
    this.#runners.add(runner)
    this.#hasRun = true
    const withdraw = announceRunner({
      get clusterId() {
        return cluster.metadata.clusterId
      },
      groupId: this.#groupId,
      runner,
    })
    return () => {
      this.#runners.delete(runner)
      withdraw()
    }
  }

  /** @param busySinceMs When the oldest running call began, on the monotonic clock. */
  listObstacles(busySinceMs: number | undefined): Health[] {
    const found = [...this.obstacles.values(), ...[...this.#runners].flatMap((runner) => runner.listObstacles())]
    if (busySinceMs === undefined) return found
    if (this.lastOutage !== undefined) found.push(this.lastOutage)
    const busyMs = Math.round(this.clock.monotonicMs() - busySinceMs)
    const message = `the application has been busy with its current records for ${busyMs} ms`
    return busyMs < SLOW_MS ? found : [...found, createHealth('slow-handler', message, this.clock.now() - busyMs)]
  }

  /** Adds the dead letters to a status. They do not change its state, because the work goes on. */
  withDeadLetters(health: Health): Health {
    if (this.#deadLetters === undefined) return health
    const { count, lastMs, error } = this.#deadLetters
    const deadLetters = { count, lastMs, lastError: String(describeFailure(error)) }
    if (health !== WORKING || this.clock.now() - lastMs > DEAD_LETTER_SHOWN_MS) return { ...health, deadLetters }
    return { ...health, deadLetters, message: `working, but has written dead letters: ${deadLetters.lastError}` }
  }

  /** Logs each message at a limited rate, whichever logger the application uses. */
  log(level: 'warn' | 'error', fields: LogFields, message: string): void {
    this.#logger?.[level]({ groupId: this.#groupId, ...fields }, message)
  }

  onSucceeded(sinceMs: number): void {
    this.lastOutage = undefined
    this.#cluster.metrics.onHandled(sinceMs)
  }

  onFailed(sinceMs: number): void {
    this.lastOutage = undefined
    this.#cluster.metrics.onHandled(sinceMs)
    this.#cluster.metrics.countHandlerEvent('handler-failure')
  }

  onDecided(decision: Decision, fields: LogFields): void {
    const message = messages[decision]
    if (message !== undefined) this.log(decision === 'dead-letter-limit' ? 'error' : 'warn', fields, message)
  }

  onForwarded(fields: LogFields & { readonly error: unknown }, isDeadLetter: boolean): void {
    this.lastOutage = undefined
    if (isDeadLetter) {
      this.#cluster.metrics.countHandlerEvent('dead-letter')
      this.#deadLetters = { count: (this.#deadLetters?.count ?? 0) + 1, lastMs: this.clock.now(), error: fields.error }
    }
    this.log('warn', fields, isDeadLetter ? 'sent a record to the dead letter topic' : 'sent a record to a retry topic')
  }

  allowDeadLetters(): void {
    this.undecodableCount = 0
    for (const runner of this.#runners) runner.allowDeadLetters()
  }
}
