import { ConnectError, type ConnectValue } from '@ottla/connect-data'
import type { SinkContext, SinkPlugin, SinkReader, SinkTaskDefinition, WorkerProvided } from './connector.ts'
import { defineSink, type SinkDefinition } from './define.ts'
import type { SettingsOf, SettingsShape } from './settings.ts'

/** The context of a task that stores its positions in its target. */
export interface TrackingSinkContext extends WorkerProvided<SinkContext> {
  /** The task's view of its consumer: its positions, and those that the log no longer has. */
  readonly reader: SinkReader
}

/** The argument of `defineTrackingSink`. */
export interface TrackingSinkDefinition<Shape extends SettingsShape, Key = ConnectValue, Value = ConnectValue>
  extends Omit<SinkDefinition<Shape, Key, Value>, 'start' | 'handlesFailures'> {
  /** Whether the tasks take schemaless JSON unparsed, and call `reader.parse` if they need its value. It implies `takesConnectValues`. Defaults to false. */
  readonly parsesJson?: boolean
  /** Starts one task with its parsed settings. An error fails the task. */
  start(
    settings: SettingsOf<Shape>,
    context: TrackingSinkContext,
  ): SinkTaskDefinition<Key, Value> | Promise<SinkTaskDefinition<Key, Value>>
}

/**
 * Defines a sink that stores its positions in its target, together with the data, and so has to account for every offset.
 * Its tasks read only committed records, and get those on which a converter or transform has failed with an `error`.
 * The worker never splits their batches.
 *
 * @example
 * ```ts
 * import { defineTrackingSink, type PartitionOffset, type SinkRecord, type TopicPartition } from '@ottla/connect'
 *
 * declare function loadPositions(partitions: readonly TopicPartition[]): Promise<PartitionOffset[]>
 * declare function storeAtomically(records: readonly SinkRecord[], positions: PartitionOffset[]): Promise<void>
 *
 * export default defineTrackingSink({
 *   name: 'example.Ledger',
 *   settings: {},
 *   start: (_settings, { reader, seek, assignment }) => ({
 *     open: async (partitions) => seek(await loadPositions(partitions)),
 *     async put(records) {
 *       if (reader.lostPositions().length > 0) throw new Error('the topic no longer continues the stored positions')
 *       for (const { error } of records) if (error !== undefined) throw error
 *       const positions = assignment().map((partition) => ({ ...partition, offset: reader.position(partition) }))
 *       if (records.length > 0) await storeAtomically(records, positions)
 *     },
 *   }),
 * })
 * ```
 */
export function defineTrackingSink<Shape extends SettingsShape, Key = ConnectValue, Value = ConnectValue>({
  start,
  parsesJson = false,
  ...definition
}: TrackingSinkDefinition<Shape, Key, Value>): SinkPlugin {
  const plugin = defineSink<Shape, Key, Value>({
    ...definition,
    start(settings, context) {
      const { reader } = context
      if (reader === undefined)
        throw new ConnectError(`this version of the worker cannot run ${definition.name}; upgrade it`)
      return start(settings, { ...context, reader })
    },
  })
  // A bundled plug-in also runs on the workers of earlier releases, which know this kind of sink by these fields.
  return { ...plugin, tracksPositions: true, parsesJson }
}
