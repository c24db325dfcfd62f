import type { Timer } from '@ottla/platform'
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors.ts'
import { exceeded } from '../retry.ts'
import type { SilenceWatch } from '../silence-watch.ts'
import { kafkaJSErrorOf } from '../translate-error.ts'
import type { ConsumerRunConfig } from '../types/consumer.ts'
import { ConsumerRun, type ConsumerRunOptions } from './consumer-run.ts'
import { RunControls } from './run-controls.ts'
import type { Topics } from './topics.ts'

export interface ConsumerLifecycleOptions
  extends Omit<ConsumerRunOptions, 'settings' | 'controls' | 'topics' | 'crashedAt'> {
  readonly topics: Topics
  readonly restartOnFailure: ((error: Error) => Promise<boolean>) | undefined
}

/** Starts and stops a consumer, and restarts it after a retriable crash. */
export class ConsumerLifecycle {
  readonly #options: ConsumerLifecycleOptions
  #current: RunControls<ConsumerRun> | undefined
  readonly #crashedAt: ConsumerRunOptions['crashedAt'] = new Map()
  #restart: Timer | undefined
  #stopping: Promise<void> | undefined
  /** Whether the application has stopped the consumer, which a crash at the same time must not undo. */
  #isStopRequested = false
  #watch: SilenceWatch | undefined

  constructor(options: ConsumerLifecycleOptions) {
    this.#options = options
  }

  get current(): RunControls<ConsumerRun> | undefined {
    return this.#current
  }

  requireCurrent(): RunControls<ConsumerRun> {
    if (this.#current !== undefined) return this.#current
    throw new KafkaJSNonRetriableError('Consumer group was not initialized, consumer#run must be called first')
  }

  /** Resolves when the consumer has joined its group, or has failed to join and emitted CRASH. */
  async run(settings: ConsumerRunConfig): Promise<void> {
    if (this.#current === undefined) {
      this.#isStopRequested = false
      this.#crashedAt.clear()
      await this.#start(settings)
      return
    }
    const { logger, config } = this.#options
    logger.warn('consumer#run was called, but the consumer is already running', { groupId: config.groupId })
  }

  stop(): Promise<void> {
    this.#isStopRequested = true
    return this.#stopOnce()
  }

  disconnect(): Promise<void> {
    this.#isStopRequested = true
    return this.#disconnect()
  }

  /** Concurrent calls share one stop. */
  #stopOnce(): Promise<void> {
    this.#stopping ??= this.#stop().finally(() => {
      this.#stopping = undefined
    })
    return this.#stopping
  }

  async #disconnect(): Promise<void> {
    await this.#stopOnce()
    const { link, emitter, events } = this.#options
    await link.disconnect()
    emitter.emit(events.DISCONNECT)
  }

  async #stop(): Promise<void> {
    const { emitter, events, logger, config } = this.#options
    this.#restart?.cancel()
    this.#watch?.stop()
    const current = this.#current
    if (current !== undefined) {
      if (current.run !== undefined) {
        await current.run.stop()
        this.#options.readers.delete(config.groupId, current.run.core)
      }
      this.#current = undefined
      emitter.emit(events.STOP)
    }
    logger.info('Stopped', { groupId: config.groupId })
  }

  /** Sets `#current` synchronously, so that the application can seek and pause at once. */
  #start(settings: ConsumerRunConfig): Promise<void> {
    const controls = new RunControls<ConsumerRun>(this.#options.rootLogger.namespace('ConsumerGroup'))
    this.#restart?.cancel()
    this.#current = controls
    controls.started = this.#join(controls, settings)
    return controls.started
  }

  async #join(controls: RunControls<ConsumerRun>, settings: ConsumerRunConfig): Promise<void> {
    const { link, logger, config, topics, emitter, events } = this.#options
    logger.info('Starting', { groupId: config.groupId })
    let run: ConsumerRun
    try {
      await link.connect()
      if (controls !== this.#current) return
      emitter.emit(events.CONNECT)
      await topics.settled()
      if (controls !== this.#current) return
      run = new ConsumerRun({
        ...this.#options,
        settings,
        controls,
        crashedAt: this.#crashedAt,
        topics: topics.fromBeginning,
      })
    } catch (error) {
      if (controls === this.#current) await this.#onCrash(kafkaJSErrorOf(error), settings)
      else logger.debug(`Could not connect while stopping: ${(error as Error).message}`)
      return
    }
    controls.run = run
    this.#options.readers.add(config.groupId, run.core, this.#options.tracker)
    this.#watch = link.watchSilence((error) => void this.#onSilence(run, kafkaJSErrorOf(error)))
    this.#watch.start()
    const consuming = run.consume().catch((error: unknown) => this.#onCrash(kafkaJSErrorOf(error), settings))
    await Promise.race([run.joined, consuming])
  }

  async #onCrash(error: Error, settings: ConsumerRunConfig): Promise<void> {
    const { logger, emitter, events, config, clock, retry } = this.#options
    const { groupId } = config
    const { retryCount, retryTime: wantedMs } = error as Partial<KafkaJSNumberOfRetriesExceeded>
    this.#logCrash(error)
    this.#current?.run?.noteCrash()
    await this.#disconnectAfterCrash()
    const restart = mayRestart(error) && (await this.#allowsRestart(error)) && !this.#isStopRequested
    emitter.emit(events.CRASH, { error, groupId, restart })
    if (!restart || this.#isStopRequested) return
    const retryTime = wantedMs ?? retry.initialRetryTime
    logger.error(`Restarting the consumer in ${retryTime}ms`, { retryCount, retryTime, groupId })
    this.#restart = clock.setTimer(retryTime, () => void this.#start(settings), { holdsProcess: true })
  }

  /**
   * Handles an unreachable cluster. KafkaJS would crash and rejoin as a new member, which must wait for the old
   * member's session to expire. This emits the same events, but the consumer continues as the same member when a broker
   * returns.
   */
  async #onSilence(run: ConsumerRun, cause: Error): Promise<void> {
    const { link, emitter, events, config, retry } = this.#options
    const error = exceeded(cause, retry)
    this.#logCrash(error)
    const restart = await this.#allowsRestart(error)
    if (run !== this.#current?.run) return
    if (!restart) {
      // Close the connections first: there is no coordinator to commit to or to leave.
      await link.client.cluster.close()
      await this.#disconnectAfterCrash()
    }
    emitter.emit(events.CRASH, { error, groupId: config.groupId, restart })
    run.waitNoLonger()
    if (!restart) return
    this.#watch?.start()
    await link.nextAnswer()
    if (run === this.#current?.run) emitter.emit(events.CONNECT)
  }

  /**
   * Disconnects after a crash. A failure is only logged, because no caller can handle it and the CRASH event must still
   * be emitted.
   */
  async #disconnectAfterCrash(): Promise<void> {
    try {
      await this.#disconnect()
    } catch (error) {
      this.#options.logger.error(`Could not disconnect after a crash: ${(error as Error).message}`)
    }
  }

  #logCrash(error: Error): void {
    const { logger, config } = this.#options
    const { retryCount } = error as Partial<KafkaJSNumberOfRetriesExceeded>
    const { detail } = (error.cause ?? error) as { readonly detail?: string }
    const fields = { groupId: config.groupId, retryCount, stack: error.stack, detail }
    logger.error(`Crash: ${error.name}: ${error.message}`, fields)
  }

  async #allowsRestart(error: Error): Promise<boolean> {
    const { restartOnFailure, logger, config } = this.#options
    try {
      return restartOnFailure === undefined || (await restartOnFailure(error))
    } catch (cause) {
      const { message } = cause as Error
      logger.error(`restartOnFailure has failed, so the consumer restarts: ${message}`, { groupId: config.groupId })
      return true
    }
  }
}

/** Whether to restart after an error. Exhausted retries always qualify; otherwise the root cause must be retriable. */
function mayRestart(error: Error): boolean {
  if (error instanceof KafkaJSNumberOfRetriesExceeded) return true
  let first: unknown = error
  while ((first as Error).cause instanceof Error) first = (first as Error).cause
  return (first as { readonly retriable?: boolean }).retriable === true
}
