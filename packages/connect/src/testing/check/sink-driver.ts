import { RetriableError, schemas } from '@ottla/connect-data'
import type { Properties } from '../../config/config-def.ts'
import type { PartitionOffset, SinkPlugin, SinkTask, TopicPartition } from '../../define/connector.ts'
import { sinkContext } from '../../define/context.ts'
import type { SinkRecord } from '../../record.ts'
import { causeOf, idsText, type OutsideSystem, Problem, repeatedIn, type Trial } from './trial.ts'

/** The external system that a sink under test writes to. */
export interface SinkSystem extends OutsideSystem {
  /** Returns the IDs of the records that the system has stored durably, including duplicates. */
  written(): readonly number[] | Promise<readonly number[]>
  /**
   * Builds the key and value for an ID, if the sink cannot accept the default: the ID as a string key, and a struct `{
   * id, name }`. After the schema change, the default struct also has an optional `note`.
   */
  record?(
    id: number,
    options: { readonly isChanged: boolean },
  ): Partial<Pick<SinkRecord, 'key' | 'keySchema' | 'value' | 'valueSchema' | 'headers'>>
}

export type SinkTrial = Trial<SinkPlugin, SinkSystem>

interface Entry {
  /** The record's ID, or undefined if the system is not required to store the record. */
  id: number | undefined
  readonly record: SinkRecord
}

const PARTITIONS = [0, 1]
const FIRST_TIMESTAMP_MS = 1_700_000_000_000
const keySchema = schemas.string()
const fields = { id: schemas.int32(), name: schemas.string() }
const firstSchema = schemas.struct(fields, { name: 'check.Item', version: 1 })
const changedSchema = schemas.struct(
  { ...fields, note: schemas.string({ optional: true }) },
  { name: 'check.Item', version: 2 },
)

/** A fake topic with two partitions, and the offsets that the sink's group has committed. */
export class SinkTopic {
  readonly name: string
  readonly logs: readonly Entry[][] = PARTITIONS.map(() => [])
  readonly committed = PARTITIONS.map(() => 0)
  readonly #trial: SinkTrial
  #lastId = 0

  constructor(trial: SinkTrial) {
    this.#trial = trial
    this.name = trial.properties.topics?.split(',')[0]?.trim() || 'items'
  }

  /** Adds three records to each partition. */
  append({ isChanged = false } = {}): void {
    for (const partition of [...PARTITIONS, ...PARTITIONS, ...PARTITIONS]) {
      this.#lastId += 1
      const id = this.#lastId
      const value = { id, name: `item ${id}`, ...(isChanged && { note: 'new' }) }
      const valueSchema = isChanged ? changedSchema : firstSchema
      this.#add(partition, id, {
        keySchema,
        key: String(id),
        valueSchema,
        value,
        ...this.#trial.system.record?.(id, { isChanged }),
      })
    }
  }

  /** Adds a tombstone for the first record. The sink may delete that record or keep it. */
  appendTombstone(): void {
    const first = this.logs[0]![0]!
    first.id = undefined
    this.#add(0, undefined, { ...first.record, valueSchema: null, value: null })
  }

  /** Checks that the system has stored every committed record, because a committed record is never delivered again. */
  async verify(): Promise<void> {
    const written = await this.#trial.system.written()
    const ids = this.logs.flatMap((log, partition) =>
      log.slice(0, this.committed[partition]).flatMap(({ id }) => id ?? []),
    )
    const lost = ids.filter((id) => !written.includes(id)).sort((one, other) => one - other)
    if (lost.length > 0)
      throw new Problem(
        `records are committed but not written (${idsText(lost)}): write them before flush returns, or hold them back in preCommit`,
      )
    const repeated = this.#trial.isExactlyOnce ? repeatedIn(written.filter((id) => ids.includes(id))) : []
    if (repeated.length > 0) throw new Problem(`records are written more than once (${idsText(repeated)})`)
  }

  #add(
    partition: number,
    id: number | undefined,
    content: Pick<SinkRecord, 'key' | 'keySchema' | 'value' | 'valueSchema'>,
  ): void {
    const log = this.logs[partition]!
    const { name: topic } = this
    const offset = log.length
    const place = {
      topic,
      partition,
      offset,
      originalTopic: topic,
      originalPartition: partition,
      originalOffset: offset,
    }
    const timestamp = FIRST_TIMESTAMP_MS + offset
    log.push({
      id,
      record: { kind: 'sink', headers: [], ...content, ...place, timestamp, timestampType: 'CreateTime' },
    })
  }
}

/** Calls one sink task's methods in the same order as a worker does. */
export class SinkDriver {
  readonly #trial: SinkTrial
  readonly #topic: SinkTopic
  readonly #stopping = new AbortController()
  /** The next offset to put, for each open partition. */
  readonly #positions = new Map<number, number>()
  readonly #seeks = new Map<number, number>()
  readonly #paused = new Set<number>()
  #task!: SinkTask
  /** The batch for which `put` threw a RetriableError. */
  #retried: { readonly records: SinkRecord[]; readonly ends: ReadonlyMap<number, number> } | undefined

  static async start(trial: SinkTrial, topic: SinkTopic, { taskId = 0, tasksMax = 1 } = {}): Promise<SinkDriver> {
    const configs = await trial.taskConfigs(tasksMax)
    const properties = { topics: topic.name, ...(configs[taskId] ?? configs[0]) }
    const driver = new SinkDriver(trial, topic)
    const context = driver.#context(properties, taskId)
    trial.running.add(driver.cutOff)
    driver.#task = await trial.call('start', () => trial.plugin.startTask(properties, context))
    return driver
  }

  private constructor(trial: SinkTrial, topic: SinkTopic) {
    this.#trial = trial
    this.#topic = topic
  }

  async open(partitions = PARTITIONS): Promise<void> {
    for (const partition of partitions) this.#positions.set(partition, this.#topic.committed[partition]!)
    await this.#trial.call('open', () => this.#task.open?.(this.#named(partitions)))
  }

  /** Calls `put` with all unread records, which may be none. */
  async put(): Promise<void> {
    const batch = this.#retried ?? this.#nextBatch()
    this.#retried = undefined
    try {
      await this.#trial.call('put', () => this.#task.put(batch.records))
      for (const [partition, end] of batch.ends) this.#positions.set(partition, end)
    } catch (error) {
      if (!(causeOf(error) instanceof RetriableError)) throw error
      this.#retried = batch
    }
  }

  async commit(partitions = [...this.#positions.keys()]): Promise<void> {
    await this.#flush(partitions)
    await this.#topic.verify()
  }

  /** Flushes during an outage, when the flush may fail and the system's contents cannot be checked. */
  async flushOrRewind(): Promise<void> {
    await this.#flush([...this.#positions.keys()]).catch((error: unknown) => {
      if (causeOf(error) === undefined) throw error
      this.rewind()
    })
  }

  /** Seeks back to the committed offsets, as a worker does after a failed flush. */
  rewind(): void {
    for (const partition of this.#positions.keys()) this.#seeks.set(partition, this.#topic.committed[partition]!)
    this.#retried = undefined
  }

  /** Puts and commits until all records of the open partitions are committed. */
  async drain(): Promise<void> {
    const { logs, committed } = this.#topic
    const isDrained = await this.#trial.becomes(async () => {
      await this.put()
      await this.commit()
      return [...this.#positions.keys()].every((partition) => committed[partition] === logs[partition]!.length)
    })
    if (isDrained) return
    const reason =
      this.#retried === undefined
        ? 'preCommit holds them back, or their partition stays paused'
        : 'put keeps throwing a RetriableError'
    throw new Problem(`records were not committed within ${this.#trial.timeoutMs} ms: ${reason}`)
  }

  /** Closes partitions. A lost partition is not flushed, because another task may already own it. */
  async close(partitions: number[], { isLost = false } = {}): Promise<void> {
    if (partitions.length === 0) return
    if (!isLost) await this.commit(partitions)
    await this.#trial.call('close', () => this.#task.close?.(this.#named(partitions)))
    for (const partition of partitions)
      for (const state of [this.#positions, this.#seeks, this.#paused]) state.delete(partition)
    this.#retried = undefined
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.close([...this.#positions.keys()])
    await this.cutOff()
    await this.#topic.verify()
  }

  /**
   * Simulates a crash by ending the task without a flush. `stop` is still called, because nothing else would release
   * its files and locks.
   */
  readonly cutOff = async (): Promise<void> => {
    this.#trial.running.delete(this.cutOff)
    this.#stopping.abort()
    await this.#trial.call('stop', () => this.#task?.stop?.())
  }

  async #flush(partitions: readonly number[]): Promise<void> {
    const task = this.#task
    const offsets = this.#named(partitions).map((one) => ({ ...one, offset: this.#positions.get(one.partition)! }))
    const safe = await (task.preCommit === undefined
      ? this.#trial.call('flush', () => task.flush?.(offsets)).then(() => offsets)
      : this.#trial.call('preCommit', () => task.preCommit!(offsets)))
    if (!Array.isArray(safe)) throw new Problem('preCommit has to return an array of offsets')
    for (const offset of safe) this.#store(offset)
  }

  #nextBatch() {
    for (const [partition, offset] of this.#seeks) this.#positions.set(partition, offset)
    this.#seeks.clear()
    const readable = [...this.#positions].filter(([partition]) => !this.#paused.has(partition))
    const { logs } = this.#topic
    return {
      records: readable.flatMap(([partition, from]) => logs[partition]!.slice(from).map(({ record }) => record)),
      ends: new Map(readable.map(([partition]) => [partition, logs[partition]!.length])),
    }
  }

  #store({ topic, partition, offset }: PartitionOffset): void {
    const position = topic === this.#topic.name ? this.#positions.get(partition) : undefined
    if (position === undefined)
      throw new Problem(`preCommit returned an offset for ${topic}-${partition}, which the task does not have`)
    if (!(offset >= 0 && offset <= position))
      throw new Problem(
        `preCommit returned offset ${offset} for ${topic}-${partition}, but the task has only accepted records before ${position}`,
      )
    this.#topic.committed[partition] = Math.min(offset, this.#seeks.get(partition) ?? Infinity)
  }

  #context(properties: Properties, taskId: number) {
    const own = ({ topic, partition }: TopicPartition) => {
      if (topic === this.#topic.name && this.#positions.has(partition)) return partition
      throw new Problem(`the task used ${topic}-${partition}, which it does not have`)
    }
    return sinkContext({
      ...this.#trial.taskContext(properties, taskId, this.#stopping.signal),
      assignment: () => this.#named([...this.#positions.keys()]),
      seek: (offsets) => {
        for (const wanted of offsets) this.#seeks.set(own(wanted), wanted.offset)
      },
      pause: (partitions) => {
        for (const partition of partitions) this.#paused.add(own(partition))
      },
      resume: (partitions) => {
        for (const partition of partitions) this.#paused.delete(own(partition))
      },
    })
  }

  #named(partitions: readonly number[]): TopicPartition[] {
    return partitions.map((partition) => ({ topic: this.#topic.name, partition }))
  }
}
