import { isRetriableError, type TopicPartition, TransientError } from '@ottla/client'
import { PartitionFeeds } from '@ottla/client/parts'
import { assert, backoffAfter, noteSituation, OUTAGE_BACKOFF } from '@ottla/platform'
import { StateFailure } from '../disk/state-failure.ts'
import type { TaskState } from '../disk/task-state.ts'
import { StreamsError } from '../errors.ts'
import { Task } from '../runtime/task.ts'
import type { RecordToWrite } from '../runtime/task-host.ts'
import { subtopologiesOf } from '../topology/subtopologies.ts'
import { GlobalDeadLetters } from './global-dead-letters.ts'
import type { Instance } from './instance.ts'
import { logBounds } from './log-bounds.ts'
import type { ChangelogBounds } from './tasks/changelog.ts'
import { FeedCursor } from './tasks/feed-cursor.ts'
import { instanceHost } from './tasks/instance-host.ts'
import { canResume } from './tasks/saved-state.ts'
import { Wakeup } from './wakeup.ts'

export const GLOBAL_TASK_ID = 'global_0'
/** The maximum number of records processed for one store per loop iteration. */
const TURN_RECORDS_MAX = 4096

interface GlobalPartition extends TopicPartition, ChangelogBounds {
  readonly store: string
  /** The partition's key in the checkpoint. */
  readonly key: string
}

interface Reader extends GlobalPartition {
  readonly cursor: FeedCursor
  /** The number of records restored so far. Undefined once the reader has reached the end offset seen at startup. */
  restoredCount: number | undefined
  /** The retry state while a deserializer is unavailable. */
  outage?: { readonly failureCount: number; readonly retryAtMs: number } | undefined
}

/** Retention, compaction or truncation has removed records that a store needs. */
class LostPosition extends StreamsError {}

/** Maintains the global stores, which every instance fills from all partitions of their topics. */
export class GlobalStores {
  readonly #instance: Instance
  readonly #wakeup: Wakeup
  readonly #feeds: PartitionFeeds
  readonly #deadLetters: GlobalDeadLetters
  #opened: { readonly task: Task; readonly state: TaskState } | undefined
  #readers: Reader[] = []
  #isStopping = false
  #unsavedSinceMs: number | undefined
  #pausedMs: number | undefined

  constructor(instance: Instance) {
    const { client, processId, settings } = instance
    this.#instance = instance
    this.#deadLetters = new GlobalDeadLetters(instance)
    this.#wakeup = new Wakeup(client.clock)
    this.#feeds = new PartitionFeeds({
      cluster: client.cluster,
      name: `${processId}-global`,
      config: { ...settings.consumer, isolationLevel: 'read_committed' },
      onData: this.#wakeup.wake,
      onFailed: this.#wakeup.fail,
    })
  }

  /** Returns the offset of the last record that a store has received from each partition. */
  positionOf(name: string) {
    const readers = this.#readers.filter(({ store, cursor }) => store === name && cursor.offset! > 0)
    return readers.map(({ topic, partition, cursor }) => ({ topic, partition, offset: cursor.offset! - 1 }))
  }

  /**
   * Updates the stores until `stop` is called. Calls `onFilled` when they have reached the end offsets seen at startup.
   * Returns an error if the stores are corrupt and must be rebuilt.
   */
  async run(onFilled: () => void): Promise<StreamsError | undefined> {
    const stopRefreshing = this.#instance.client.cluster.keepFresh(() => [
      ...new Set(this.#readers.map(({ topic }) => topic)),
    ])
    try {
      await this.#open(await this.#instance.client.retrying(() => this.#lookUpPartitions()))
      while (!this.#isStopping && this.#readers.some((one) => one.restoredCount !== undefined))
        await this.#runOnce(true)
      await this.#opened!.task.prepareStores()
      for (const [name, store] of this.#opened!.task.stores) this.#instance.globalStores.set(name, store)
      onFilled()
      while (!this.#isStopping) await this.#runOnce(!this.#instance.isPaused())
      if (this.#unsavedSinceMs !== undefined) await this.#checkpoint()
      return undefined
    } catch (error) {
      const isCorrupt = error instanceof StateFailure && error.isCorruption
      noteSituation('global-store-is-corrupt', isCorrupt)
      if (error instanceof LostPosition || isCorrupt) return error
      throw error
    } finally {
      stopRefreshing()
      this.#feeds.close()
    }
  }

  stop(): void {
    this.#isStopping = true
    this.#wakeup.wake()
  }

  /**
   * Closes the global stores. Call this after the stream threads have stopped: their joins would see a closed store as
   * empty.
   */
  async close(): Promise<void> {
    this.#instance.globalStores.clear()
    this.#opened?.task.close()
    await this.#opened?.state.close()
    await this.#deadLetters.close()
  }

  async #open(partitions: readonly GlobalPartition[]): Promise<void> {
    let { task, state } = await this.#openTask()
    const saved = partitions.map(({ topic, partition, key }) => ({
      topic,
      partition,
      ...(state.offsetOf(key) ?? { offset: 0 }),
      caughtUpMs: state.savedMs,
    }))
    if (!(await canResume(this.#instance.client, saved))) {
      this.#instance.logger.warn({}, 'the global state does not match its topics; wiping and restoring it')
      task.close()
      await state.wipe()
      ;({ task, state } = await this.#openTask())
    }
    await task.prepareStores()
    task.start()
    this.#readers = partitions.map((one) => {
      const feed = this.#feeds.open(one, Math.max(state.offsetOf(one.key)?.offset ?? 0, one.startOffset))
      return { ...one, cursor: new FeedCursor(feed, one.endOffset), restoredCount: 0 }
    })
    for (const reader of this.#readers) this.#reportRestore('start', reader)
  }

  async #openTask() {
    const { topology, directory, settings } = this.#instance
    const state = await directory!.openTask('global')
    // Global processors have no sinks or changelogs, so their only output is dead letters.
    const output = {
      send: (letter: RecordToWrite) => this.#deadLetters.add(letter),
      isInterrupted: () => this.#isStopping,
    }
    const host = { ...instanceHost(this.#instance, state, output), cacheMaxBytes: 0 }
    const nodes = subtopologiesOf(topology).flatMap((one) => (one.isGlobal ? one.nodes : []))
    const task = new Task({
      id: GLOBAL_TASK_ID,
      topology,
      nodes,
      host,
      // Restoring a global store does not check timestamps, so updating it must not either.
      settings: { ...settings.task, maxTimestampAheadMs: undefined },
      globalStores: new Map(),
    })
    this.#opened = { task, state }
    task.initStores()
    return this.#opened
  }

  async #lookUpPartitions(): Promise<GlobalPartition[]> {
    const { topology, client } = this.#instance
    const found: GlobalPartition[] = []
    for (const [store, { isGlobal, sourceTopic }] of topology.stores) {
      if (!isGlobal) continue
      const { name: topic, id: topicId, partitions } = await client.topic(sourceTopic!)
      const places = partitions.map(({ partition }) => ({ topic, partition }))
      const startOf = await logBounds(this.#instance, places, { bound: 'start' })
      const endOf = await logBounds(this.#instance, places, { bound: 'end' })
      for (const one of places) {
        found.push({
          ...one,
          store,
          topicId,
          key: `${store}/${one.partition}`,
          startOffset: startOf(one),
          endOffset: endOf(one),
        })
      }
    }
    return found
  }

  async #runOnce(mayRead: boolean): Promise<void> {
    const { client, settings } = this.#instance
    const { task, state } = this.#opened!
    let count = 0
    if (mayRead && (this.#pausedMs === undefined || (await this.#endPause()))) {
      this.#openAddedPartitions()
      for (const store of task.stores.keys())
        count += await this.#read(this.#readers.filter((one) => one.store === store))
      await task.punctuateByWallClock()
    } else this.#pausedMs ??= client.clock.now()
    if (!this.#deadLetters.isEmpty) await this.#deadLetters.write()
    await state.spill()
    const nowMs = client.clock.monotonicMs()
    if (count > 0) this.#unsavedSinceMs ??= nowMs
    // The time of a checkpoint counts as the time when the stores stopped reading, so a pause begins with one.
    const intervalMs = mayRead ? settings.stateCheckpointIntervalMs : 0
    if (this.#unsavedSinceMs !== undefined && nowMs - this.#unsavedSinceMs >= intervalMs) {
      await this.#checkpoint()
    }
    await this.#wakeup.rest(count > 0 ? 0 : settings.pollMs)
  }

  /** Returns false if the brokers are unavailable. */
  async #endPause(): Promise<boolean> {
    const { client, logger } = this.#instance
    const positions = this.#readers.map(({ topic, partition, topicId, cursor }) => ({
      topic,
      partition,
      topicId,
      offset: cursor.offset!,
      caughtUpMs: this.#pausedMs,
    }))
    try {
      // Fetching stops only while records are waiting.
      if (
        this.#readers.some(({ cursor }) => cursor.offset! < cursor.endOffset) &&
        !(await canResume(client, positions))
      )
        throw new LostPosition('state', 'records or tombstones of a global store may have expired during the pause')
      this.#pausedMs = undefined
    } catch (error) {
      if (!isRetriableError(error)) throw error
      logger.warn({ error }, 'could not check for missed tombstones; retrying')
    }
    return this.#pausedMs === undefined
  }

  #openAddedPartitions(): void {
    for (const last of new Map(this.#readers.map((one) => [one.store, one])).values()) {
      const { store, topic, topicId } = last
      const count = this.#instance.client.metadata.topic(topic)?.partitions.length ?? 0
      for (let partition = last.partition + 1; partition < count; partition++) {
        const added = { store, topic, topicId, partition, key: `${store}/${partition}`, startOffset: 0, endOffset: 0 }
        this.#readers.push({
          ...added,
          cursor: new FeedCursor(this.#feeds.open(added, 0), 0),
          restoredCount: undefined,
        })
      }
    }
  }

  /**
   * Processes the oldest fetched records first. A key moves when its topic gains partitions, and its old records must
   * not replace the new ones.
   */
  async #read(readers: readonly Reader[]): Promise<number> {
    const { client, logger } = this.#instance
    for (const { cursor, topic, partition } of readers)
      if (cursor.feed.isOutOfRange)
        throw new LostPosition('state', `${topic}-${partition} no longer has offset ${cursor.offset}`)
    const countsBefore = readers.map(({ restoredCount }) => restoredCount)
    const nowMs = client.clock.monotonicMs()
    const ready = readers.filter((one) => isBehind(one) || (one.cursor.peek() && !isWaiting(one, nowMs)))
    let count = 0
    for (let reader = findOldest(ready); reader && !isWaiting(reader, nowMs) && count < TURN_RECORDS_MAX; count++) {
      const { cursor, topic, partition } = reader
      try {
        const processing = this.#opened!.task.process(cursor.peek()!)
        if (processing !== undefined) await processing
      } catch (error) {
        if (!(error instanceof TransientError)) throw error
        logger.warn({ topic, partition, error }, 'a deserializer is unavailable; retrying the record')
        const failureCount = (reader.outage?.failureCount ?? 0) + 1
        reader.outage = {
          failureCount,
          retryAtMs: client.clock.monotonicMs() + backoffAfter(failureCount, OUTAGE_BACKOFF),
        }
        break
      }
      cursor.pass()
      reader.outage = undefined
      if (reader.restoredCount !== undefined) reader.restoredCount++
      reader = findOldest(ready)
    }
    for (const [index, reader] of readers.entries()) {
      if (reader.restoredCount !== countsBefore[index]) this.#reportRestore('batch', reader)
      if (reader.restoredCount === undefined || isBehind(reader)) continue
      this.#reportRestore('end', reader)
      reader.restoredCount = undefined
    }
    return count
  }

  async #checkpoint(): Promise<void> {
    // A restart must meet a record again if its dead letter is not yet written.
    if (!this.#deadLetters.isEmpty) return
    const { task, state } = this.#opened!
    this.#unsavedSinceMs = undefined
    await task.flush()
    const offsets = this.#readers.map(({ key, topicId, cursor: { offset } }) => {
      assert(offset !== undefined, 'the reader of a global store has no position')
      return [key, { topicId, offset }] as const
    })
    await state.checkpoint(new Map(offsets))
  }

  #reportRestore(
    kind: 'start' | 'batch' | 'end',
    { store, topic, partition, cursor, endOffset, restoredCount = 0 }: Reader,
  ): void {
    const progress = { offset: cursor.offset!, endOffset, restoredCount }
    this.#instance.listeners.onRestore?.({ kind, taskId: GLOBAL_TASK_ID, store, topic, partition, ...progress })
  }
}

function isBehind({ cursor, endOffset }: Reader): boolean {
  return cursor.offset! < endOffset
}

function isWaiting({ outage }: Reader, nowMs: number): boolean {
  return outage !== undefined && nowMs < outage.retryAtMs
}

/** Returns the reader with the oldest record, or undefined if one that is being restored has to fetch first. */
function findOldest(readers: readonly Reader[]): Reader | undefined {
  let oldest: Reader | undefined
  let oldestMs = Number.POSITIVE_INFINITY
  for (const reader of readers) {
    const record = reader.cursor.peek()
    if (record === undefined && isBehind(reader)) {
      reader.cursor.feed.demand()
      return undefined
    }
    if (record === undefined || record.timestamp >= oldestMs) continue
    oldest = reader
    oldestMs = record.timestamp
  }
  return oldest
}
