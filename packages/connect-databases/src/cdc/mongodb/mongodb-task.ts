import { isDeepStrictEqual } from 'node:util'
import {
  ConnectError,
  type PlaceOffset,
  type SourceContext,
  type SourcePosition,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import { assert } from '@ottla/platform'
import { classifyError, isPositionLost, loadDriver } from '../../mongodb/driver.ts'
import { pause } from '../../sql/pause.ts'
import { nameFilter } from '../../sql/settings.ts'
import { isTransient } from '../../sql/sql-error.ts'
import { SKIPPED_TO_SNAPSHOT } from '../events/capture-settings.ts'
import type { ChangeEvent } from '../events/change-events.ts'
import { LOST_DELETES_REMEDY, reportLostDeletes } from '../events/lost-deletes.ts'
import { captureFailure } from '../events/retry.ts'
import { SignalChannels } from '../signals/signal-channels.ts'
import { checkOffset, findStartOffset } from './change-stream.ts'
import { CollectionSnapshot } from './collection-snapshot.ts'
import { Deployment } from './deployment.ts'
import type { MongodbSettings } from './mongodb-settings.ts'
import { StreamReader } from './stream-reader.ts'

/**
 * Takes a snapshot if needed, then streams changes from a position before it. An interrupted snapshot keeps that
 * position, because only the change stream shows which of the documents that were already written have been deleted.
 */
export class MongodbTask implements SourceTask {
  readonly #deployment: Deployment
  readonly #channels: SignalChannels
  /** The offset after everything that `poll` has returned. It has `initsync` until the snapshot is complete. */
  #offset: SourcePosition | undefined
  #reportedOffset: SourcePosition | undefined
  #snapshot: CollectionSnapshot | undefined
  #stream: StreamReader | undefined
  #streamingDelayMs = 0

  static async start(settings: MongodbSettings, context: SourceContext): Promise<MongodbTask> {
    const driver = await loadDriver()
    let deployment: Deployment | undefined
    try {
      deployment = new Deployment(driver, settings, context)
      const task = new MongodbTask(deployment, await context.offsetOf(deployment.events.partition))
      await deployment.client.connect()
      // This finds collections that would share a topic before either has a record.
      for (const name of await deployment.listCollections()) deployment.events.collectionOf(name)
      task.#offset ??= await task.#storeStart()
      if (!task.#offset.initsync) deployment.events.notifications.initial('SKIPPED')
      return task
    } catch (error) {
      await deployment?.client.close()
      throw captureFailure(settings, classifyError(driver, error))
    }
  }

  private constructor(deployment: Deployment, stored: SourcePosition | null) {
    const { settings, context } = deployment
    this.#deployment = deployment
    this.#channels = new SignalChannels(settings, context, stored)
    if (stored === null) return
    const { initsync, ...position } = stored
    // Debezium's offset has no position during a snapshot.
    if (initsync && !position.resume_token) return
    if (!initsync && settings['snapshot.mode'] === 'always') {
      context.logger.warn({}, SKIPPED_TO_SNAPSHOT)
      reportLostDeletes(context, position, SKIPPED_TO_SNAPSHOT)
      return
    }
    checkOffset(stored)
    this.#offset = this.#reportedOffset = this.#takesSnapshots ? stored : position
  }

  async poll(): Promise<SourceRecordInput[]> {
    const { driver, settings, context, events: builder } = this.#deployment
    try {
      this.#offset ??= await this.#storeStart()
      const events = await (this.#offset.initsync ? this.#readSnapshot(this.#offset) : this.#readChanges(this.#offset))
      return builder.notifications.appendTo(events)
    } catch (cause) {
      await this.#closeReaders()
      if (context.signal.aborted) return []
      const error = classifyError(driver, cause)
      if (!isPositionLost(error)) throw captureFailure(settings, error)
      if (settings['snapshot.mode'] !== 'when_needed') {
        throw new ConnectError(
          `the connector's resume token is no longer available in the oplog, so changes are missing. Reset the connector's offsets or set snapshot.mode=when_needed to take a new snapshot. ${LOST_DELETES_REMEDY}. ${error.message}`,
        )
      }
      context.logger.warn(
        { error },
        'the resume token has left the oplog; taking a new snapshot, but the deletes in between are lost',
      )
      reportLostDeletes(context, this.#offset, 'the resume token has left the oplog')
      this.#offset = undefined
      return []
    }
  }

  /** Moves the stored offset past changes that are not captured, so that it stays within the oplog. */
  currentOffsets(): PlaceOffset[] {
    const offset = this.#offset
    if (offset === undefined || isDeepStrictEqual(offset, this.#reportedOffset)) return []
    this.#reportedOffset = offset
    return [{ partition: this.#deployment.events.partition, offset }]
  }

  async stop(): Promise<void> {
    await this.#deployment.client.close()
    await this.#channels.close()
  }

  get #takesSnapshots(): boolean {
    return !['no_data', 'never'].includes(this.#deployment.settings['snapshot.mode'])
  }

  async #storeStart(): Promise<SourcePosition> {
    const { context, events } = this.#deployment
    const offset = { ...(await findStartOffset(this.#deployment)), ...(this.#takesSnapshots && { initsync: true }) }
    await context.storeOffset?.({ partition: events.partition, offset })
    return offset
  }

  async #readSnapshot(offset: SourcePosition): Promise<ChangeEvent[]> {
    const { settings, context } = this.#deployment
    if (this.#snapshot === undefined) {
      await pause(context, settings['snapshot.delay.ms'])
      const isWanted = nameFilter(settings['snapshot.include.collection.list'], [])
      const names = (await this.#deployment.listCollections()).filter((name) => isWanted(name))
      if (names.length === 0) context.logger.warn({}, 'no collection matches the include and exclude lists')
      this.#snapshot = new CollectionSnapshot(
        this.#deployment,
        names.map((table) => ({ table })),
      )
    }
    return this.#readDocuments(this.#snapshot, offset, () => {
      const { initsync: _, ...finished } = offset
      this.#streamingDelayMs = settings['streaming.delay.ms']
      return finished
    })
  }

  /** Returns the next batch of a snapshot. After the last one, `finish` returns the offset from which to stream. */
  async #readDocuments(
    snapshot: CollectionSnapshot,
    offset: SourcePosition,
    finish: () => SourcePosition,
  ): Promise<ChangeEvent[]> {
    const events = await snapshot.read()
    if (snapshot.isDone) {
      await this.#closeReaders()
      this.#deployment.context.logger.info({}, 'the snapshot is complete')
    }
    assert(!snapshot.isDone || events.length <= 1, 'an offset would end the snapshot before its last record')
    this.#offset = snapshot.isDone ? finish() : offset
    for (const event of events) event.sourceOffset = this.#offset
    return events
  }

  async #readChanges(offset: SourcePosition): Promise<ChangeEvent[]> {
    const { settings, context, events: builder } = this.#deployment
    if (settings['snapshot.mode'] === 'initial_only') return []
    if (this.#streamingDelayMs > 0) await pause(context, this.#streamingDelayMs)
    this.#streamingDelayMs = 0
    this.#stream ??= new StreamReader(this.#deployment, this.#channels, offset)
    const stream = this.#stream
    if (stream.signals.blocking.length > 0) return this.#readBlocking(stream)
    await stream.signals.work()
    this.#offset = stream.offset
    const events = await stream.read()
    this.#offset = stream.offset
    if (builder.isHeartbeatDue) events.push(builder.heartbeat(this.#offset))
    return events
  }

  async #readBlocking(stream: StreamReader): Promise<ChangeEvent[]> {
    const { driver, context, events } = this.#deployment
    const finish = () => {
      stream.signals.finishBlocking()
      return stream.offset
    }
    this.#snapshot ??= new CollectionSnapshot(this.#deployment, stream.signals.blocking)
    try {
      return await this.#readDocuments(this.#snapshot, stream.offset, finish)
    } catch (cause) {
      // A mistake in the signal's filter must not stop the task, which would run the same query after each restart.
      const error = classifyError(driver, cause)
      if (isTransient(error) || !(error instanceof ConnectError)) throw error
      context.logger.error({ error }, 'abandoned a blocking snapshot; correct the cause and signal again')
      events.notifications.initial('ABORTED')
      await this.#closeReaders()
      this.#offset = finish()
      return []
    }
  }

  async #closeReaders(): Promise<void> {
    const readers = [this.#snapshot, this.#stream]
    this.#snapshot = this.#stream = undefined
    for (const reader of readers) await reader?.close()
  }
}
