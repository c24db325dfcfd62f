import { isDeepStrictEqual } from 'node:util'
import { isPlainObject, RetriableError } from '@ottla/connect-data'
import { parseExactJson, stringifyExactJson } from '@ottla/java-compat/json'
import { endsWithin, messageOf } from '@ottla/platform'
import type { Properties } from '../../config/config-def.ts'
import { converters } from '../../converters/index.ts'
import type { SourcePlugin, SourceTask } from '../../define/connector.ts'
import { type SourcePosition, type SourceRecord, sourceRecord } from '../../record.ts'
import { pause } from '../../runtime/waiting.ts'
import { partitionId } from '../../storage/offset-table.ts'
import { causeOf, idsText, type OutsideSystem, Problem, type Trial } from './trial.ts'

/** The external system that a source under test reads from. */
export interface SourceSystem extends OutsideSystem {
  /** Adds one item to the system for each ID. IDs ascend from 1. */
  add(ids: readonly number[]): unknown
  /** Returns the ID of the item that a record represents, or undefined for any other record. */
  idOf(record: SourceRecord): number | undefined
  /**
   * Changes the schema of items that are added afterwards. Without this method, the `schema change` scenario is
   * skipped.
   */
  changeSchema?(): unknown
  /**
   * Deletes an item, for a source that reports deletions. Without this method, the `tombstones` scenario is skipped.
   */
  remove?(id: number): unknown
}

export type SourceTrial = Trial<SourcePlugin, SourceSystem>

const ITEMS_PER_STEP = 6
const POLL_GAP_MS = 5

/** Polls a source's tasks as a worker does, and fakes their topics and offset store. */
export class SourceDriver {
  /** The IDs of the delivered records, including duplicates. */
  readonly delivered: number[] = []
  tombstoneCount = 0
  /** The number of polls that have returned or thrown a RetriableError. */
  pollCount = 0
  /** The maximum number of records that the driver delivers. Further records are polled but never delivered. */
  acceptsUpTo = Infinity
  readonly #trial: SourceTrial
  readonly #offsets = new Map<string, string>()
  readonly #converter = converters
    .get('org.apache.kafka.connect.json.JsonConverter')!
    .create({ 'schemas.enable': 'false' })
  readonly #ends: (() => Promise<void>)[] = []
  #lastId = 0
  #failure: { readonly error: unknown } | undefined

  constructor(trial: SourceTrial) {
    this.#trial = trial
    trial.running.add(() => this.stop())
  }

  async add(): Promise<void> {
    const ids = Array.from({ length: ITEMS_PER_STEP }, (_, index) => this.#lastId + 1 + index)
    this.#lastId += ITEMS_PER_STEP
    await this.#trial.system.add(ids)
  }

  async start(tasksMax = 1): Promise<void> {
    const configs = await this.#trial.taskConfigs(tasksMax)
    for (const [taskId, properties] of configs.entries()) await this.#startTask(properties, taskId)
  }

  /** Waits for a condition and returns whether it was met in time. Throws if a task fails in the meantime. */
  async becomes(holds: () => boolean, timeoutMs?: number): Promise<boolean> {
    const isTrue = await this.#trial.becomes(() => this.#failure !== undefined || holds(), timeoutMs)
    if (this.#failure !== undefined) throw this.#failure.error
    return isTrue
  }

  /** Waits until all items are delivered. `hint` describes the usual cause of missing items in this scenario. */
  async drain(hint = ''): Promise<void> {
    const missing = () =>
      Array.from({ length: this.#lastId }, (_, index) => index + 1).filter((id) => !this.delivered.includes(id))
    if (await this.becomes(() => missing().length === 0)) return
    throw new Problem(
      `items did not arrive within ${this.#trial.timeoutMs} ms (${idsText(missing())})${hint && `: ${hint}`}`,
    )
  }

  async stop(): Promise<void> {
    const outcomes = await Promise.allSettled(this.#ends.splice(0).map((end) => end()))
    if (this.#failure !== undefined) throw this.#failure.error
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  }

  async #startTask(properties: Properties, taskId: number): Promise<void> {
    const trial = this.#trial
    const stopping = new AbortController()
    const offsetOf = async (partition: SourcePosition) =>
      parseExactJson(this.#offsets.get(partitionId(partition)) ?? 'null') as SourcePosition | null
    const context = { ...trial.taskContext(properties, taskId, stopping.signal), offsetOf }
    const task = await trial.call('start', () => trial.plugin.startTask(properties, context))
    const polling = this.#pollAll(task, stopping.signal).catch((error: unknown) => {
      this.#failure ??= { error }
    })
    this.#ends.push(async () => {
      stopping.abort()
      const hasEnded = await endsWithin(trial.platform.clock, trial.timeoutMs, polling)
      await trial.call('stop', () => task.stop?.())
      if (!hasEnded)
        throw new Problem('poll kept waiting after the task was told to stop: end the wait when context.signal aborts')
    })
  }

  async #pollAll(task: SourceTask, signal: AbortSignal): Promise<void> {
    const trial = this.#trial
    for (; !signal.aborted; await pause(trial.platform.clock, POLL_GAP_MS, signal)) {
      const polled = await trial
        .call('poll', () => task.poll(), { mayWait: true })
        .catch((error: unknown) => {
          if (signal.aborted || causeOf(error) instanceof RetriableError) return []
          throw error
        })
      this.pollCount += 1
      if (!Array.isArray(polled ?? [])) throw new Problem('poll has to return an array of records')
      const records = (polled ?? []).map(sourceRecord)
      for (const record of records) await this.#deliver(task, record)
      if (records.length > 0) await trial.call('commit', () => task.commit?.())
    }
  }

  async #deliver(task: SourceTask, record: SourceRecord): Promise<void> {
    this.#inspect(record)
    if (this.delivered.length >= this.acceptsUpTo) return
    const { topic, value, sourcePartition, sourceOffset } = record
    const id = value === null ? undefined : this.#trial.system.idOf(record)
    if (value === null) this.tombstoneCount += 1
    if (id !== undefined) this.delivered.push(id)
    if (sourcePartition !== null) this.#offsets.set(partitionId(sourcePartition), stringifyExactJson(sourceOffset))
    await this.#trial.call('commitRecord', () =>
      task.commitRecord?.(record, { topic, partition: 0, offset: this.delivered.length }),
    )
  }

  #inspect(record: SourceRecord): void {
    const { topic, sourcePartition, sourceOffset } = record
    if (typeof topic !== 'string' || !/^[\w.-]{1,249}$/.test(topic))
      throw new Problem(`a record has the topic ${JSON.stringify(topic)}, which is not a valid name`)
    if (record.value === null && record.key === null) throw new Problem('a tombstone has no key, so it deletes nothing')
    if (sourcePartition === null && sourceOffset !== null)
      throw new Problem('a record has a sourceOffset but no sourcePartition, so its offset is not stored')
    for (const [name, position] of Object.entries({ sourcePartition, sourceOffset })) {
      if (position !== null && !survivesJson(position))
        throw new Problem(`${name} has to be an object of strings, numbers and booleans, because it is stored as JSON`)
    }
    for (const part of ['key', 'value'] as const) {
      try {
        this.#converter.fromConnectData(topic, record[`${part}Schema`], record[part])
      } catch (error) {
        throw new Problem(`the ${part} of a record cannot be converted: ${messageOf(error)}`)
      }
    }
  }
}

function survivesJson(position: unknown): boolean {
  const isKept = (value: unknown) =>
    value === undefined ||
    typeof value === 'bigint' ||
    isDeepStrictEqual(parseExactJson(stringifyExactJson(value)), value)
  return isPlainObject(position) && Object.values(position).every(isKept)
}
