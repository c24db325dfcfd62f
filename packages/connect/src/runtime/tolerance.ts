import { isTransientFailure } from '@ottla/client'
import { ConfigError, ConnectError, RetriableError } from '@ottla/connect-data'
import { AssertionError, backoffAfter, type LogFields, messageOf, pushAll } from '@ottla/platform'
import { RegistryClientError } from '@ottla/serdes'
import { parseConfig } from '../config/config-def.ts'
import { addRemedy } from '../error-text.ts'
import type { ConnectRecord } from '../record.ts'
import { type CommonConfig, commonSettings } from '../settings/connector-settings.ts'
import { classify, delayAfter, diagnose, finalError, isBad } from './outage-policy.ts'
import { appliesTo, type MapperStep, type Pipeline, type Stage } from './pipeline.ts'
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

export interface BatchOptions<Item, Result> {
  /** Makes a result of a failure, which is then neither skipped nor fatal. */
  readonly substitute?: ((failure: Failure<Item>) => Result) | undefined
  /** Whether another task has taken the item over, so that its result no longer matters. */
  readonly isDropped?: ((item: Item) => boolean) | undefined
}

/** The work of one stage on one item, after it has failed. */
interface Retry<Item, Result> extends BatchOptions<Item, Result> {
  readonly item: Item
  readonly mapper?: MapperStep
  readonly attempt: () => Result | Promise<Result>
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
  /** The records that each mapper has had set aside since its last success. */
  readonly #badCounts = new Map<MapperStep, number>()
  #retryingCount = 0

  constructor(scope: TaskScope, options: ToleranceOptions<Item>) {
    this.#scope = scope
    this.#options = options
    this.#config = parseConfig(commonSettings, scope.spec.connector)
    this.isTolerant = this.#config['errors.tolerance'].toLowerCase() === 'all'
    this.isLogging = this.#config['errors.log.enable']
  }

  /** Converts all items and returns one result for each, or null if it was dropped or skipped. */
  convertAll<Result>(
    items: readonly Item[],
    convert: (item: Item, index: number) => Result | Promise<Result>,
    options: BatchOptions<Item, Result> = {},
  ): Promise<(Result | null)[]> {
    return this.#scope.call('a converter or transform', async () => {
      const results: (Result | null)[] = []
      const { gaps } = this.#scope
      for (const item of items) {
        try {
          const result = convert(item, results.length)
          results.push(result instanceof Promise ? await result : result)
        } catch (error) {
          results.push(await this.#retry({ ...options, item, attempt: () => convert(item, results.length) }, error))
        }
        if (gaps.hasLosses) gaps.reportLosses(this.#options.formatSourcePosition(item), results.at(-1) === null)
      }
      return results
    })
  }

  /**
   * Passes the record of each item through the pipeline's mappers, and returns the records that it has become. A mapper gets
   * the whole batch before the next step, so the other steps never overlap.
   */
  async mapAll<R extends ConnectRecord>(
    items: readonly Item[],
    records: readonly (R | null)[],
    options: BatchOptions<Item, R[]> = {},
  ): Promise<(R[] | null)[]> {
    const { pipeline } = this.#options
    let groups = records.map((record) => record && [record])
    for (const mapper of pipeline.mappers) {
      const mapped = await this.#runMapper(mapper, items, groups, options)
      const follow = (record: R) =>
        isSubstitute(record) ? record : (pipeline.transform(record, mapper.following) ?? [])
      groups =
        mapper.following.length === 0
          ? mapped
          : await this.convertAll(items, (_item, index) => mapped[index]?.flatMap(follow) ?? [], options)
    }
    return groups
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
      const reason = messageOf(error).replaceAll('transforms.<alias>', () => `transforms.${stage.alias ?? '<alias>'}`)
      const message = this.#findRemedies(failure).reduce(addRemedy, `${stage.label} failed at ${place}: ${reason}`)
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
    // The message names the wrong settings, which affect every record.
    if (error instanceof Error && error.cause instanceof ConfigError) return []
    const status = error instanceof Error && error.cause instanceof RegistryClientError ? error.cause.status : undefined
    // These affect every record with that schema, so skipping would discard them all.
    if (status === 404) return [NOT_FOUND_REMEDY]
    if (status === 409) return [INCOMPATIBLE_REMEDY]
    return [stage.remedy ?? [], 'To skip such records, set errors.tolerance=all'].flat()
  }

  async #runMapper<R extends ConnectRecord>(
    mapper: MapperStep,
    items: readonly Item[],
    groups: readonly (R[] | null)[],
    options: BatchOptions<Item, R[]>,
  ): Promise<(R[] | null)[]> {
    const scope = this.#scope
    const results = new Array<R[] | null>(items.length).fill(null)
    const mapOne = (record: R) => {
      if (isSubstitute(record) || !appliesTo(mapper, record)) return [record]
      return mapper.slot.map(record)
    }
    const mapEach = async (records: readonly R[]) => {
      const mapped: R[] = []
      for (const record of records) pushAll(mapped, await mapOne(record))
      return mapped
    }
    const map = (group: readonly R[]) => (group.length === 1 ? mapOne(group[0]!) : mapEach(group))
    let next = 0
    const work = async () => {
      while (next < items.length && !scope.signal.aborted) {
        const index = next++
        const [item, group] = [items[index]!, groups[index]]
        if (!group?.length || options.isDropped?.(item)) continue
        try {
          const result = map(group)
          results[index] = result instanceof Promise ? await result : result
          this.#badCounts.delete(mapper)
        } catch (error) {
          results[index] = await this.#retry({ ...options, item, mapper, attempt: () => map(group) }, error)
        }
      }
    }
    const workers = Array.from({ length: Math.min(mapper.instance.concurrency, items.length) }, work)
    // A failure stops the task, which ends the other retries. Running calls get the time to end before the mapper is closed.
    await Promise.all(workers.map((worker) => worker.catch((error: unknown) => scope.fail(error))))
    scope.signal.throwIfAborted()
    if (mapper === this.#options.pipeline.mappers.at(-1) && results.some(Boolean)) scope.badRecords.end('converter')
    return results
  }

  async #retry<Result>(retry: Retry<Item, Result>, first: unknown): Promise<Result | null> {
    const { clock, counters, signal, waits } = this.#scope
    const { item, mapper, attempt, substitute, isDropped } = retry
    const timeoutMs = this.#config['errors.retry.timeout']
    const deadlineMs = timeoutMs < 0 ? Infinity : clock.monotonicMs() + timeoutMs
    this.#retryingCount += 1
    try {
      for (let failureCount = 1, error = first; ; failureCount++) {
        // A bug is not the fault of the record.
        if (error instanceof AssertionError) throw error
        // Neither is the error of a call that a stop has interrupted.
        if (mapper !== undefined) signal.throwIfAborted()
        if (isDropped?.(item)) return null
        const failure = { item, stage: mapper ?? this.#options.pipeline.stage, error }
        const waitMs = this.#planRetry(retry, failure, failureCount, deadlineMs)
        if (waitMs === undefined && substitute !== undefined) return substitute(failure)
        if (waitMs === undefined) {
          this.failed(failure)
          if (mapper !== undefined) this.#badCounts.set(mapper, (this.#badCounts.get(mapper) ?? 0) + 1)
          return null
        }
        counters.add('failures')
        await pause(clock, waitMs, signal)
        // Stopping does not skip the record: the task's next run reads it again.
        signal.throwIfAborted()
        counters.add('retries')
        try {
          const result = await attempt()
          if (mapper !== undefined) this.#badCounts.delete(mapper)
          return result
        } catch (next) {
          error = next
        }
      }
    } finally {
      if (--this.#retryingCount === 0) waits.set('converter', null)
    }
  }

  /** Reports a wait and returns its length, or returns undefined if the record has failed for good. */
  #planRetry(
    { mapper, substitute }: Retry<Item, unknown>,
    { item, stage, error }: Failure<Item>,
    failureCount: number,
    deadlineMs: number,
  ): number | undefined {
    const { clock, context, logger, policy, waits, badRecords } = this.#scope
    const failure = diagnose(error, stage.name === 'TRANSFORMATION' ? 'connector' : 'pipeline', clock.now())
    const isAwaited = policy.awaits(failure)
    // With `errors.tolerance=all`, an outage of a service that a converter or transform needs would make the task
    // skip every valid record. The task therefore retries such failures without a time limit.
    const isOutage =
      this.isTolerant || substitute !== undefined
        ? isAwaited || (isTransientFailure(error) && !(mapper !== undefined && isBad(error)))
        : (isAwaited || failure.kind === 'outage') && policy.outlasts('errors.retry.timeout')
    const leftMs = isOutage ? Infinity : deadlineMs - clock.monotonicMs()
    if (!(isOutage || isAwaited || error instanceof RetriableError) || leftMs <= 0) {
      if (mapper === undefined || !this.isTolerant || substitute) return undefined
      const position = this.#options.formatSourcePosition(item)
      if (badRecords.wasReachedAt(position)) this.#badCounts.set(mapper, badRecords.max)
      if ((this.#badCounts.get(mapper) ?? 0) < badRecords.max) return undefined
      badRecords.report('converter', position, error)
      return delayAfter(failure, failureCount)
    }
    // An unknown error can be a bug that one record triggers, and the user then has to find that record.
    const record = failure.kind === 'unknown' ? this.#options.formatSourcePosition(item) : undefined
    if (isOutage)
      logger.warn({ stage: stage.name, record, error }, 'a converter or transform is unavailable; retrying the record')
    const delayMaxMs = this.#config['errors.retry.delay.max.ms']
    // As in Kafka Connect, a delay above the maximum is replaced by a random one below it.
    const delayMs = backoffAfter(failureCount, { backoffMs: FIRST_RETRY_MS, backoffMaxMs: Infinity })
    let waitMs = delayMs > delayMaxMs ? context.platform.random.float() * delayMaxMs : delayMs
    if (failure.kind === 'login') waitMs = delayAfter(failure, failureCount)
    else if (isOutage)
      waitMs = Math.min(delayAfter(failure, failureCount), Math.max(delayMaxMs, failure.retryAfterMs ?? 0))
    const need =
      error instanceof Error && error.cause instanceof RegistryClientError ? 'needs the schema registry' : 'failed'
    const position = record !== undefined && this.#retryingCount === 1 ? ` at ${record}` : ''
    waits.set('converter', `${stage.label} ${need}${position}: ${failure.reason}`)
    return Math.min(waitMs, Math.ceil(leftMs) + 1)
  }
}

/** Whether a record only stands for one that has failed, so that no transform may get it. */
function isSubstitute(record: ConnectRecord): boolean {
  return 'error' in record
}
