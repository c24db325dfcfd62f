import { isTransientFailure, type SerdeContext, TransientError } from '@ottla/client'
import { contextOf, findStringReader } from '@ottla/client/internal'
import { messageOf } from '@ottla/platform'
import { isPromise, type MaybePromise } from '../maybe-promise.ts'
import { notSynchronous } from '../operators/synchronous.ts'
import { StreamRecord } from '../record.ts'
import { withoutFallbackMark } from '../serde/fallback-serde.ts'
import type { SourceNode, TimestampExtractor } from '../topology/topology-node.ts'
import { type InPlaceSerde, InputRecord } from './input-record.ts'
import type { Step } from './step.ts'
import type { RecordToProcess } from './task-host.ts'
import type { TaskWork } from './task-work.ts'
import { failOnInvalidTimestamp } from './timestamps.ts'

/** Deserializes the records of one input topic and extracts their timestamps. */
export class Source {
  readonly step: Step
  /** The largest timestamp that was read. */
  partitionTime = -1
  readonly #task: TaskWork
  readonly #key: InPlaceSerde<unknown>
  readonly #value: InPlaceSerde<unknown>
  readonly #readKeyAt: InPlaceSerde<unknown>['deserializeAt']
  readonly #readValueAt: InPlaceSerde<unknown>['deserializeAt']
  readonly #keyContext: SerdeContext
  readonly #valueContext: SerdeContext
  readonly #timestamps: TimestampExtractor
  /** Timestamps up to this one are not too far ahead. The wall clock is read only for later ones. */
  #acceptedUntil: number

  constructor(topic: string, { node, step }: { readonly node: SourceNode; readonly step: Step }, task: TaskWork) {
    this.step = step
    this.#task = task
    this.#key = node.key
    this.#value = node.value
    this.#readKeyAt = this.#key.deserializeAt?.bind(this.#key) ?? findStringReader(this.#key)
    this.#readValueAt = this.#value.deserializeAt?.bind(this.#value) ?? findStringReader(this.#value)
    const internal = task.isInternalTopic(topic) && { isInternal: true }
    this.#keyContext = { ...contextOf(topic, 'key', task.settings), ...internal }
    this.#valueContext = { ...contextOf(topic, 'value', task.settings), ...internal }
    // The records of a repartition topic were checked when they entered the application.
    this.#acceptedUntil = internal || task.settings.maxTimestampAheadMs === undefined ? Number.POSITIVE_INFINITY : -1
    this.#timestamps = node.timestamps ?? task.settings.defaultTimestampExtractor
  }

  get transcode(): InPlaceSerde<unknown>['transcode'] {
    return this.#timestamps === failOnInvalidTimestamp ? this.#value.transcode : undefined
  }

  /** Returns whether a record's own timestamp is known to be valid. */
  accepts(timestamp: number): boolean {
    return timestamp >= 0 && timestamp <= this.#acceptedUntil
  }

  /**
   * Deserializes a record. Returns undefined if it is skipped, and throws a `TransientError` if it must be retried
   * later.
   */
  read(bare: RecordToProcess): MaybePromise<StreamRecord<unknown, unknown> | undefined> {
    let key: unknown
    let value: unknown
    try {
      if (bare instanceof InputRecord) {
        const { cursor, keyPosition, keySize, valuePosition, valueSize } = bare
        if (keySize >= 0) key = this.#readKeyAt?.(cursor.bytes, keyPosition, keyPosition + keySize)
        if (valueSize >= 0) value = this.#readValueAt?.(cursor.bytes, valuePosition, valuePosition + valueSize)
      }
      if (value === undefined) {
        const bytes = bare.value
        value = bytes && this.#value.deserialize(bytes, this.#valueContext, bare.headers)
      }
      if (key === undefined) {
        const bytes = bare.key
        key = bytes && this.#key.deserialize(bytes, this.#keyContext, bare.headers)
      }
    } catch (error) {
      if (!isPromise(value)) return this.#fail(bare, error)
      key = Promise.reject(error)
    }
    return isPromise(key) || isPromise(value) ? this.#finishLater(bare, key, value) : this.#finish(bare, key, value)
  }

  #finishLater(bare: RecordToProcess, key: unknown, value: unknown) {
    return Promise.all([key, value]).then(
      (parts) => this.#finish(bare, ...parts),
      (error: unknown) => this.#fail(bare, error),
    )
  }

  /** Handles a deserialization error. An outage bypasses the exception handler, which might skip a valid record. */
  #fail(bare: RecordToProcess, error: unknown): undefined {
    if (!isTransientFailure(error)) return this.#task.notRead(this.step.name, bare, error)
    const record = `${bare.topic}-${bare.partition} at offset ${bare.offset}`
    const reason = messageOf(error)
    throw new TransientError(`${record} cannot be deserialized at the moment: ${reason}`, { cause: error })
  }

  #finish(bare: RecordToProcess, key: unknown, value: unknown): StreamRecord<unknown, unknown> | undefined {
    let { timestamp } = bare
    // The default timestamp extractor would return a valid timestamp unchanged. Not calling it saves one clock read per
    // record.
    if (!(timestamp >= 0) || this.#timestamps !== failOnInvalidTimestamp) {
      timestamp = this.#extractTimestamp(bare, key, value)
      if (!(timestamp >= 0)) return undefined
    }
    const record = new StreamRecord(key, value, timestamp, withoutFallbackMark(bare.headers))
    if (timestamp > this.#acceptedUntil && this.#skipIfAhead(bare, record)) return undefined
    if (timestamp > this.partitionTime) this.partitionTime = timestamp
    return record
  }

  #extractTimestamp(bare: RecordToProcess, key: unknown, value: unknown): number {
    const { topic, partition, offset, timestamp } = bare
    const task = this.#task
    let time: number
    try {
      time = this.#timestamps({ key, value, timestamp, topic, partition, offset }, this.partitionTime, task.host.now())
    } catch (error) {
      task.notTimed(this.step.name, bare, error)
      return -1
    }
    if (isPromise(time)) throw notSynchronous(`the timestamp extractor of ${this.step.name}`, time)
    if (!(time >= 0)) {
      task.droppedCount++
      task.host.warn(`skipped the record at ${topic}-${partition}, offset ${offset}: its timestamp is ${time}`)
    }
    return time
  }

  #skipIfAhead(bare: RecordToProcess, { key, value, timestamp }: StreamRecord<unknown, unknown>): boolean {
    const task = this.#task
    const limitMs = task.settings.maxTimestampAheadMs!
    this.#acceptedUntil = task.host.now() + limitMs
    if (timestamp <= this.#acceptedUntil) return false
    const message = `the record at ${bare.topic}-${bare.partition}, offset ${bare.offset}, has the timestamp ${timestamp}, which is more than max.timestamp.ahead.ms (${limitMs}) in the future`
    task.droppedCount++
    task.host.reportAhead?.(message)
    const skipped = { reason: 'ahead', message, taskId: task.id, step: this.step.name, key, value, timestamp } as const
    task.outcomes.divert(skipped, bare, undefined)
    return true
  }
}
