import { schemas } from '@ottla/connect-data'
import type { SinkContext, SinkPlugin } from '../../define/connector.ts'
import { defineTransform } from '../../define/define.ts'
import type { SinkRecord } from '../../record.ts'
import { idsText, type OutsideSystem, Problem, repeatedIn, type Trial } from './trial.ts'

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
    options: {
      /** Whether the record should have a changed schema, such as an additional field. */
      readonly isChanged: boolean
    },
  ): Partial<Pick<SinkRecord, 'key' | 'keySchema' | 'value' | 'valueSchema' | 'headers'>>
}

export type SinkTrial = Trial<SinkPlugin, SinkSystem>

interface Entry {
  /** The record's ID, or undefined if the system is not required to store the record. */
  id: number | undefined
  readonly content: Partial<SinkRecord>
}

const PARTITIONS = [0, 1]
/** An idle task is called, and a failed `put` is repeated, this often. */
const PACE_MS = 10
const MEMBERS = ['needsKeyOrder', 'identifiesByOffset', 'open', 'put', 'flush', 'preCommit', 'drain', 'close'] as const
const keySchema = schemas.string()
const fields = { id: schemas.int32(), name: schemas.string() }
const firstSchema = schemas.struct(fields, { name: 'check.Item', version: 1 })
const changedSchema = schemas.struct(
  { ...fields, note: schemas.string({ optional: true }) },
  { name: 'check.Item', version: 2 },
)

/** A sink in a worker, and its topic with two partitions. The worker commits only when the scenario asks for it, or at a stop. */
export class SinkScene {
  readonly trial: SinkTrial
  /** Whether the task has `flush` or `preCommit`. */
  buffers = false
  /** While an empty `put` fails, the worker would deliver no records. */
  skipsEmptyPuts = false
  readonly #topic: string
  readonly #logs: readonly Entry[][] = PARTITIONS.map(() => [])
  /** The offset after the last record that `put` has accepted, by partition. */
  readonly #accepted = PARTITIONS.map(() => 0)
  readonly #contexts = new Map<number, SinkContext>()
  /** How often each task has accepted a batch, empty or not, since the last request for a commit. */
  readonly #putCounts = new Map<number, number>()
  #lastId = 0

  static async open(trial: SinkTrial): Promise<SinkScene> {
    const scene = new SinkScene(trial)
    // The records get their content in the worker, so that no converter limits what a system can ask for.
    const content = defineTransform({
      name: 'check.Content',
      settings: {},
      create: () => (record) => ({ ...record, ...scene.#logs[record.partition!]![Number(record.value)]!.content }),
    })
    await trial.open([scene.#observed(), content], {
      'offset.flush.interval.ms': '3600000',
      'consumer.heartbeat.interval.ms': '100',
      'consumer.session.timeout.ms': '10000',
      'consumer.fetch.max.wait.ms': '50',
    })
    await trial.client.admin.createTopic({ name: scene.#topic, partitions: PARTITIONS.length })
    return scene
  }

  private constructor(trial: SinkTrial) {
    this.trial = trial
    this.#topic = trial.properties.topics?.split(',')[0]?.trim() || 'items'
  }

  /** Resolves when each task has a partition. */
  async start(tasksMax = 1): Promise<void> {
    this.#contexts.clear()
    await this.trial.start({
      topics: this.#topic,
      'topics.regex': '',
      'tasks.max': String(tasksMax),
      'key.converter': 'StringConverter',
      'value.converter': 'StringConverter',
      transforms: ['check-content', this.trial.properties.transforms ?? []].flat().join(),
      'transforms.check-content.type': 'check.Content',
    })
    const countAssigned = () => [...this.#contexts.values()].filter((context) => context.assignment().length > 0).length
    await this.trial.becomes(() => countAssigned() === tasksMax, { timeoutMs: 30_000 })
  }

  /** Adds three records to each partition, for each of the forms. They arrive in one batch. */
  async append(...forms: readonly ('first' | 'changed')[]): Promise<void> {
    const records = (forms.length === 0 ? ['first'] : forms).flatMap((form) =>
      [...PARTITIONS, ...PARTITIONS, ...PARTITIONS].map((partition) => {
        const [id, isChanged] = [++this.#lastId, form === 'changed']
        const value = { id, name: `item ${id}`, ...(isChanged && { note: 'new' }) }
        const content = { keySchema, key: String(id), valueSchema: isChanged ? changedSchema : firstSchema, value }
        return this.#add(partition, id, { ...content, ...this.trial.system.record?.(id, { isChanged }) })
      }),
    )
    await this.trial.client.produce(this.#topic, records)
  }

  /** Adds a tombstone for the first record. The sink may delete that record or keep it. */
  async appendTombstone(): Promise<void> {
    const first = this.#logs[0]![0]!
    first.id = undefined
    await this.trial.client.produce(this.#topic, [
      this.#add(0, undefined, { ...first.content, valueSchema: null, value: null }),
    ])
  }

  /** Adds records, and waits until `put` has accepted them, or until `isOver`. */
  async deliver(isOver = () => false): Promise<void> {
    await this.append()
    await this.trial.becomes(
      () => isOver() || this.#logs.every((log, partition) => this.#accepted[partition] === log.length),
    )
  }

  requestCommit(): void {
    this.#putCounts.clear()
    for (const context of this.#contexts.values()) context.requestCommit()
  }

  /** Moves back to the committed offsets, as the worker does after a failed flush. */
  async rewind(): Promise<void> {
    const committed = await this.#readCommitted()
    for (const context of this.#contexts.values())
      context.seek(context.assignment().map((one) => ({ ...one, offset: committed[one.partition]! })))
  }

  /** Waits until all records are committed. */
  async drain(): Promise<void> {
    const { trial } = this
    const errorCount = trial.errorCount
    const isDrained = await trial.becomes(async () => {
      this.requestCommit()
      return (await this.verify()).every((offset, partition) => offset === this.#logs[partition]!.length)
    })
    // A request that is still open would commit the next records. A task serves it between two calls of `put`.
    if (isDrained) return this.outlastPut()
    const reason =
      trial.errorCount > errorCount
        ? trial.lastError!.message
        : 'preCommit holds them back, or their partition stays paused'
    throw new Problem(`records were not committed within ${trial.timeoutMs} ms: ${reason}`)
  }

  /** Checks that the system has stored every committed record, because none of those is delivered again. Returns the offsets. */
  async verify(): Promise<number[]> {
    const committed = await this.#readCommitted()
    const written = await this.trial.inspect(() => this.trial.system.written())
    const ids = this.#logs.flatMap((log, partition) => log.slice(0, committed[partition]).flatMap(({ id }) => id ?? []))
    const lost = ids.filter((id) => !written.includes(id)).sort((one, other) => one - other)
    if (lost.length > 0)
      throw new Problem(
        `records are committed but not written (${idsText(lost)}): write them before flush returns, or hold them back in preCommit`,
      )
    const repeated = this.trial.isExactlyOnce ? repeatedIn(written.filter((id) => ids.includes(id))) : []
    if (repeated.length > 0) throw new Problem(`records are written more than once (${idsText(repeated)})`)
    return committed
  }

  /** Waits until each task has had a whole call of `put` without an error, empty or not, since the start or the last request for a commit. */
  async outlastPut(): Promise<void> {
    await this.trial.becomes(() => {
      const assigned = [...this.#contexts].filter(([, context]) => context.assignment().length > 0)
      // A task that is failing may lose its partitions before the worker has noted the failure.
      return assigned.length > 0 && assigned.every(([taskId]) => (this.#putCounts.get(taskId) ?? 0) >= 2)
    })
  }

  async #readCommitted(): Promise<number[]> {
    const offsets = await this.trial.client.admin.groups.committed(`connect-${this.trial.name}`)
    return PARTITIONS.map((partition) => offsets.find((one) => one.partition === partition)?.offset ?? 0)
  }

  #add(partition: number, id: number | undefined, content: Partial<SinkRecord>) {
    return { partition, value: String(this.#logs[partition]!.push({ id, content }) - 1) }
  }

  #observed(): SinkPlugin {
    const { trial } = this
    const { plugin } = trial
    return {
      ...plugin,
      // A sink with one task shares its partitions too, while another worker takes it over.
      async taskConfigs(properties, tasksMax, context) {
        const configs = await plugin.taskConfigs(properties, tasksMax, context)
        return configs.length === 1 ? Array(tasksMax).fill(configs[0]) : configs
      },
      startTask: async (properties, context) => {
        const task = await trial.startTask(() => plugin.startTask(properties, context), MEMBERS)
        this.buffers = (task.flush ?? task.preCommit) !== undefined
        this.#contexts.set(context.taskId, context)
        const put: typeof task.put = async (records, call) => {
          const ends = records.map(
            ({ originalPartition, originalOffset }) => [originalPartition, originalOffset + 1] as const,
          )
          context.timeout(PACE_MS)
          if (records.length > 0 || !this.skipsEmptyPuts) await task.put(records, call)
          this.#putCounts.set(context.taskId, (this.#putCounts.get(context.taskId) ?? 0) + 1)
          for (const [partition, end] of ends) this.#accepted[partition] = end
        }
        return { ...task, put }
      },
    }
  }
}
