import { isDeepStrictEqual } from 'node:util'
import { isPlainObject } from '@ottla/connect-data'
import { parseExactJson, stringifyExactJson } from '@ottla/java-compat/json'
import { pushAll } from '@ottla/platform'
import type { SourcePlugin } from '../../define/connector.ts'
import { type SourceRecord, sourceRecord } from '../../record.ts'
import { idsText, type OutsideSystem, Problem, type Trial } from './trial.ts'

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
/** Queues such as JetStream and SQS deliver an unacknowledged item again after 30 seconds, three default timeouts. */
const REDELIVERY_TIMEOUTS = 6

/** A source in a worker, and the items that have reached the broker. */
export class SourceScene {
  readonly trial: SourceTrial
  /** The IDs of the written records, including duplicates. */
  readonly delivered: number[] = []
  tombstoneCount = 0
  /** How many more records the worker gets. Further ones are polled but lost, as in a crash. */
  acceptedMax = Infinity
  #lastId = 0
  /** How many tasks have polled since the last start. The next two count the records since then. */
  #pollingCount = 0
  #polledCount = 0
  #committedCount = 0
  #acknowledges = false
  /** Whether a task has stopped or failed, which can leave items unacknowledged. */
  #wasInterrupted = false

  static async open(trial: SourceTrial): Promise<SourceScene> {
    const scene = new SourceScene(trial)
    const converters = ['key', 'value'].flatMap((part) => [
      [`${part}.converter`, 'JsonConverter'],
      [`${part}.converter.schemas.enable`, 'false'],
    ])
    await trial.open([scene.#observed()], { 'offset.flush.interval.ms': '50', ...Object.fromEntries(converters) })
    return scene
  }

  private constructor(trial: SourceTrial) {
    this.trial = trial
  }

  async add(): Promise<void> {
    const ids = Array.from({ length: ITEMS_PER_STEP }, (_, index) => this.#lastId + 1 + index)
    this.#lastId += ITEMS_PER_STEP
    await this.trial.system.add(ids)
  }

  start(tasksMax = 1): Promise<void> {
    this.#pollingCount = 0
    this.#polledCount = 0
    this.#committedCount = 0
    return this.trial.start({ 'tasks.max': String(tasksMax) })
  }

  /** Waits until all items are delivered. `hint` describes the usual cause of missing items in this scenario. */
  async drain(hint = ''): Promise<void> {
    const missing = () =>
      Array.from({ length: this.#lastId }, (_, index) => index + 1).filter((id) => !this.delivered.includes(id))
    const mayRedeliver = this.#acknowledges && (this.#wasInterrupted || this.trial.errorCount > 0)
    const timeoutMs = this.trial.timeoutMs * (mayRedeliver ? REDELIVERY_TIMEOUTS : 1)
    if (await this.trial.becomes(() => missing().length === 0, { timeoutMs })) return
    const redelivery = `. If the system delivers unacknowledged items again only after more than ${timeoutMs} ms, shorten that delay or raise the option timeoutMs`
    throw new Problem(
      `items did not arrive within ${timeoutMs} ms (${idsText(missing())})${hint && `: ${hint}`}${mayRedeliver ? redelivery : ''}`,
    )
  }

  /** Waits until every task has polled, and its records are written. One task can deliver all items before another starts. */
  async waitForAllTasks(): Promise<void> {
    const { trial } = this
    const { state } = trial.worker.herder.parts.configs
    if (!(await trial.becomes(() => this.#pollingCount >= state.taskConfigs(trial.name).length)))
      throw new Problem(`only ${this.#pollingCount} of the tasks had started after ${trial.timeoutMs} ms`)
    // A poll may wait for new items, so it cannot be required to return.
    await this.add()
    await this.drain()
    const polledCount = this.#polledCount
    if (!(await trial.becomes(() => this.#committedCount >= polledCount)))
      throw new Problem(
        `${polledCount - this.#committedCount} polled records were not written within ${trial.timeoutMs} ms`,
      )
  }

  #observed(): SourcePlugin {
    const { trial } = this
    const { plugin, system } = trial
    return {
      ...plugin,
      startTask: async (properties, context) => {
        const task = await trial.startTask(
          () => plugin.startTask(properties, context),
          ['poll', 'ping', 'currentOffsets', 'commitRecord', 'commit'],
        )
        this.#acknowledges = task.commitRecord !== undefined || task.commit !== undefined
        let hasPolled = false
        return {
          ...task,
          stop: () => {
            this.#wasInterrupted = true
            return task.stop?.()
          },
          poll: async () => {
            if (!hasPolled) this.#pollingCount += 1
            hasPolled = true
            const polled = (await task.poll()) ?? []
            const mistake = Array.isArray(polled)
              ? polled.map(sourceRecord).map(findMistake).find(Boolean)
              : 'poll has to return an array of records'
            if (mistake !== undefined) trial.problem ??= new Problem(mistake)
            const accepted = mistake === undefined ? polled.slice(0, this.acceptedMax) : []
            this.acceptedMax -= accepted.length
            this.#polledCount += accepted.length
            return accepted
          },
          currentOffsets: () => (this.acceptedMax > 0 && task.currentOffsets?.()) || [],
          commitRecord: (record, metadata) => {
            this.#committedCount += 1
            if (record.value === null) this.tombstoneCount += 1
            else if (metadata) pushAll(this.delivered, [system.idOf(record) ?? []].flat())
            return task.commitRecord?.(record, metadata)
          },
        }
      },
    }
  }
}

/** Finds the mistakes that a worker would report late or never. */
function findMistake({ topic, key, value, sourcePartition, sourceOffset }: SourceRecord): string | undefined {
  if (typeof topic !== 'string' || !/^[\w.-]{1,249}$/.test(topic))
    return `a record has the topic ${JSON.stringify(topic)}, which is not a valid name`
  if (value === null && key === null) return 'a tombstone has no key, so it deletes nothing'
  if (sourcePartition === null && sourceOffset !== null)
    return 'a record has a sourceOffset but no sourcePartition, so its offset is not stored'
  const [name] =
    Object.entries({ sourcePartition, sourceOffset }).find(
      ([, position]) => position !== null && !survivesJson(position),
    ) ?? []
  return name && `${name} has to be an object of strings, numbers and booleans, because it is stored as JSON`
}

function survivesJson(position: unknown): boolean {
  const isKept = (value: unknown) =>
    value === undefined ||
    typeof value === 'bigint' ||
    isDeepStrictEqual(parseExactJson(stringifyExactJson(value)), value)
  return isPlainObject(position) && Object.values(position).every(isKept)
}
