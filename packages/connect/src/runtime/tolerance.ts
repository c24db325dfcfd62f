import { isTransientFailure } from '@ottla/client'
import { ConnectError, RetriableError } from '@ottla/connect-data'
import { AssertionError, backoffAfter, type LogFields, messageOf } from '@ottla/platform'
import { RegistryClientError } from '@ottla/serdes'
import { parseConfig } from '../config/config-def.ts'
import { type CommonConfig, commonSettings } from '../settings/connector-settings.ts'
import { classify, delayAfter, diagnose, finalError } from './outage-policy.ts'
import type { Pipeline, Stage } from './pipeline.ts'
import type { TaskScope } from './task-scope.ts'
import { pause } from './waiting.ts'

export interface Failure<Item> {
  readonly item: Item
  readonly stage: Stage
  readonly error: unknown
}

export interface ToleranceOptions<Item> {
  readonly pipeline: Pipeline
  /** Identifies a record for messages, without revealing its key or value. */
  readonly formatSourcePosition: (item: Item) => string
  /** Called for each failed record, whether or not the task continues. */
  readonly onFailure?: (failure: Failure<Item>) => void
}

const FIRST_RETRY_MS = 300
const INCOMPATIBLE_REMEDY =
  "If the source has changed on purpose, as by a migration, lower the subject's compatibility level with PUT /config/SUBJECT, to FORWARD or NONE, and restart the task"
const NOT_FOUND_REMEDY =
  'Check that the converter has the URL of the right registry. If it has, register the schema or restore it under its ID, and restart the task'

/** Retries, logs and skips failed records according to the `errors.*` settings (KIP-298). */
export class Tolerance<Item> {
  readonly isTolerant: boolean
  readonly isLogging: boolean
  readonly #scope: TaskScope
  readonly #options: ToleranceOptions<Item>
  readonly #config: CommonConfig

  constructor(scope: TaskScope, options: ToleranceOptions<Item>) {
    this.#scope = scope
    this.#options = options
    this.#config = parseConfig(commonSettings, scope.spec.connector)
    this.isTolerant = this.#config['errors.tolerance'].toLowerCase() === 'all'
    this.isLogging = this.#config['errors.log.enable']
  }

  /**
   * Converts all items and returns one result for each, or null if it was dropped or skipped.
   * With `substitute`, a failed item is neither skipped nor fatal.
   */
  convertAll<Result>(
    items: readonly Item[],
    convert: (item: Item) => Result | Promise<Result>,
    substitute?: (failure: Failure<Item>) => Result,
  ): Promise<(Result | null)[]> {
    return this.#scope.call('a converter or transform', async () => {
      const results: (Result | null)[] = []
      const { gaps } = this.#scope
      for (const item of items) {
        try {
          const result = convert(item)
          results.push(result instanceof Promise ? await result : result)
        } catch (error) {
          results.push(await this.#retry(item, convert, error, substitute))
          this.#scope.waits.set('converter', null)
        }
        if (gaps.hasLosses) gaps.reportLosses(this.#options.formatSourcePosition(item), results.at(-1) === null)
      }
      return results
    })
  }

  /** Handles a failed record. Returns if the record is skipped, and otherwise throws the error that fails the task. */
  failed(failure: Failure<Item>): void {
    const { counters, clock, logger } = this.#scope
    const { item, stage, error } = failure
    if (error instanceof AssertionError) throw error
    // A connector may take the error of a gap for that of a record.
    if (this.#scope.gaps.stopError !== undefined) throw this.#scope.gaps.stopError
    const place = this.#options.formatSourcePosition(item)
    counters.add('failures')
    counters.add('errors')
    counters.set('lastErrorMs', clock.now())
    if (this.isLogging) {
      const details: LogFields = this.#config['errors.log.include.messages'] ? { record: place } : {}
      logger.error({ stage: stage.name, class: stage.className, ...details, error }, 'a record failed')
      counters.add('logged')
    }
    // A task that fails because of an outage reads the record again on restart, so do not send it to the dead letter
    // queue.
    if (this.isTolerant || !isTransientFailure(error)) this.#options.onFailure?.(failure)
    if (!this.isTolerant) {
      const cause = `${stage.label} failed at ${place}: ${messageOf(error).replace(/\.$/, '')}`
      const message = [cause, ...this.#findRemedies(failure)].join('. ')
      const mayRestart = classify(error) === 'login' && this.#scope.policy.outlasts('errors.retry.timeout')
      throw mayRestart ? new ConnectError(message, { cause: error }) : finalError(message, error)
    }
    counters.add('skipped')
    // This affects every record with that schema, as after an ALTER TABLE or the loss of the registry's data.
    if (error instanceof Error && error.cause instanceof RegistryClientError)
      this.#scope.gaps.report([
        {
          code: 'SCHEMA_REJECTED',
          subject: `registry error ${error.cause.code}`,
          detail: `the task skips all records whose schema the registry rejects or lacks (error ${error.cause.code})`,
        },
      ])
  }

  #findRemedies({ stage, error }: Failure<Item>): string[] {
    if (classify(error) === 'login') return ['Check its credentials and permissions']
    // The task would not skip the record for an outage.
    if (isTransientFailure(error)) return ['To wait for the end of an outage, set errors.retry.timeout=-1']
    const status = error instanceof Error && error.cause instanceof RegistryClientError ? error.cause.status : undefined
    // These affect every record with that schema, so skipping would discard them all.
    if (status === 404) return [NOT_FOUND_REMEDY]
    if (status === 409) return [INCOMPATIBLE_REMEDY]
    return [stage.remedy ?? [], 'To skip such records, set errors.tolerance=all'].flat()
  }

  async #retry<Result>(
    item: Item,
    convert: (item: Item) => Result | Promise<Result>,
    first: unknown,
    substitute: ((failure: Failure<Item>) => Result) | undefined,
  ): Promise<Result | null> {
    const { clock, counters, signal, context, logger, policy, waits } = this.#scope
    const { 'errors.retry.timeout': timeoutMs, 'errors.retry.delay.max.ms': delayMaxMs } = this.#config
    const deadlineMs = timeoutMs < 0 ? Infinity : clock.monotonicMs() + timeoutMs
    let error = first
    for (let failureCount = 1; ; failureCount++) {
      // A bug is not the fault of the record.
      if (error instanceof AssertionError) throw error
      // With `errors.tolerance=all`, an outage of a service that a converter or transform needs would make the task
      // skip every valid record. The task therefore retries such failures without a time limit.
      const failure = diagnose(error)
      const isOutage =
        this.isTolerant || substitute !== undefined
          ? isTransientFailure(error)
          : failure.kind === 'outage' && policy.outlasts('errors.retry.timeout')
      const leftMs = isOutage ? Infinity : deadlineMs - clock.monotonicMs()
      if (!(isOutage || error instanceof RetriableError) || leftMs <= 0) break
      if (isOutage) {
        const fields = { stage: this.#options.pipeline.stage.name, error }
        logger.warn(fields, 'a converter or transform is unavailable; retrying the record')
      }
      // As in Kafka Connect, a delay above the maximum is replaced by a random one below it.
      const delayMs = backoffAfter(failureCount, { backoffMs: FIRST_RETRY_MS, backoffMaxMs: Infinity })
      let waitMs = delayMs > delayMaxMs ? context.platform.random.float() * delayMaxMs : delayMs
      if (failure.kind === 'login') waitMs = delayAfter(failure, failureCount)
      else if (isOutage) waitMs = Math.min(delayAfter(failure, failureCount), delayMaxMs)
      const need =
        error instanceof Error && error.cause instanceof RegistryClientError ? 'needs the schema registry' : 'failed'
      waits.set('converter', `${this.#options.pipeline.stage.label} ${need}: ${failure.reason}`)
      counters.add('failures')
      await pause(clock, Math.min(waitMs, Math.ceil(leftMs) + 1), signal)
      // Stopping does not skip the record: the task's next run reads it again.
      signal.throwIfAborted()
      counters.add('retries')
      try {
        return await convert(item)
      } catch (next) {
        error = next
      }
    }
    const failure = { item, stage: this.#options.pipeline.stage, error }
    if (substitute !== undefined) return substitute(failure)
    this.failed(failure)
    return null
  }
}
