import { silentLogger } from '@ottla/client/parts'
import type { ConnectValue } from '@ottla/connect-data'
import type { Logger } from '@ottla/platform'
import type { Gap } from '@ottla/platform/gaps'
import type { DefaultsTables } from '@ottla/platform/internal/defaults'
import type { Properties } from '../config/config-def.ts'
import { findRejectedSettings, type Original, rejectSettings, withPresentNames } from '../config/original-settings.ts'
import type { MapperPlugin, TransformationPlugin } from '../plugin.ts'
import type { ConnectRecord } from '../record.ts'
import type {
  AlteredOffset,
  ChangeSupport,
  ConnectorContext,
  DataNeeds,
  PlaceOffset,
  SettingProblems,
  SettingWarning,
  SinkContext,
  SinkPlugin,
  SinkTask,
  SinkTaskDefinition,
  SourceContext,
  SourcePlugin,
  SourceTask,
  ValidationContext,
  WorkerProvided,
} from './connector.ts'
import { connectorContext } from './context.ts'
import { createMapper, type MapperDefinition } from './record-mapper.ts'
import { configOf, parseSettings, propertiesOf, type SettingsOf, type SettingsShape } from './settings.ts'
import { withOriginal } from './with-original.ts'

interface ConnectorDefinition<Shape extends SettingsShape, Offset> {
  /** The value of `connector.class` that selects this connector. */
  readonly name: string
  /** Other accepted values of `connector.class`, such as the Java classes that this connector replaces. */
  readonly aliases?: readonly string[]
  /** The task class that Java workers in the same group run for this connector. */
  readonly taskClassName?: string
  /** Defaults to 1.0.0. */
  readonly version?: string
  /** A zod schema with a description for each setting, by the setting's name. */
  readonly settings: Shape
  /** Other default values of its settings, which the setting `defaults` selects. */
  readonly defaults?: DefaultsTables
  /** The Java connector that this one replaces, with those of its settings that `settings` does not declare. */
  readonly original?: Original
  /**
   * Validates settings against each other or against the external system. Returns error messages keyed by setting name,
   * such as `{ 'pk.fields': 'is required for upserts' }`.
   */
  validate?(
    settings: SettingsOf<Shape>,
    context: ConnectorContext,
  ): SettingProblems | undefined | Promise<SettingProblems | undefined>
  /** Returns the values that a sink takes or a source returns, so that validation can check the converter. */
  needs?(settings: SettingsOf<Shape>): DataNeeds | undefined
  /**
   * Returns remarks on valid settings, for the validation response, the connector's status and the log. It runs after
   * `validate`, and in the background whenever the connector starts. An error that it throws becomes a warning.
   */
  warnings?(
    settings: SettingsOf<Shape>,
    context: ValidationContext,
  ): readonly SettingWarning[] | Promise<readonly SettingWarning[]>
  /**
   * Validates offsets that a user sets or resets, and throws to reject them. Returns true if the user does not also
   * have to change offsets manually in the external system.
   */
  alterOffsets?(
    settings: SettingsOf<Shape>,
    offsets: readonly Offset[],
    context: ConnectorContext,
  ): boolean | Promise<boolean>
  /**
   * Splits the work into at most `tasksMax` tasks. Returns, for each task, the settings that override the connector's.
   * Without this method the connector has one task.
   */
  tasks?(
    settings: SettingsOf<Shape>,
    tasksMax: number,
    context: ConnectorContext,
  ): readonly Partial<SettingsOf<Shape>>[] | Promise<readonly Partial<SettingsOf<Shape>>[]>
  /**
   * Watches for events that change the tasks, such as a new table, and calls `changed` when one happens. Returns a
   * function that stops watching.
   */
  watch?(
    settings: SettingsOf<Shape>,
    changed: (error?: Error) => void,
    context: ConnectorContext,
  ): (() => void | Promise<void>) | Promise<() => void | Promise<void>>
}

/** The argument of `defineSource`. */
export interface SourceDefinition<Shape extends SettingsShape> extends ConnectorDefinition<Shape, PlaceOffset> {
  /**
   * Whether tasks can resume using only their stored offsets, as `exactly.once.support=required` demands. Defaults to
   * false.
   */
  supportsExactlyOnce?(settings: SettingsOf<Shape>): boolean
  /** Returns the topics that it can write, with `*` for any characters, or undefined if the settings do not tell. */
  listTopics?(settings: SettingsOf<Shape>): readonly string[] | undefined
  /** Whether tasks use `context.transaction`, as `transaction.boundary=connector` demands. Defaults to false. */
  definesTransactions?(settings: SettingsOf<Shape>): boolean
  /** Starts one task with its parsed settings. An error fails the task. */
  start(settings: SettingsOf<Shape>, context: WorkerProvided<SourceContext>): SourceTask | Promise<SourceTask>
}

/** The argument of `defineSink`. */
export interface SinkDefinition<Shape extends SettingsShape, Key = ConnectValue, Value = ConnectValue>
  extends ConnectorDefinition<Shape, AlteredOffset> {
  /** Says which changes the sink applies, if it keeps one row for each key, so that validation can warn of the others. */
  applies?(settings: SettingsOf<Shape>): ChangeSupport | undefined
  /** See `SinkPlugin`. */
  readonly handlesFailures?: boolean
  /** See `SinkPlugin`. */
  readonly takesConnectValues?: boolean
  /** Starts one task with its parsed settings. An error fails the task. */
  start(
    settings: SettingsOf<Shape>,
    context: WorkerProvided<SinkContext>,
  ): SinkTaskDefinition<Key, Value> | Promise<SinkTaskDefinition<Key, Value>>
}

/**
 * Defines a source connector, which reads from an external system and writes to topics.
 *
 * @example
 * ```ts
 * import { setTimeout } from 'node:timers/promises'
 * import { defineSource } from '@ottla/connect'
 * import { z } from 'zod'
 *
 * export default defineSource({
 *   name: 'example.Counter',
 *   version: '1.0.0',
 *   settings: { topic: z.string().describe('The topic to write to.') },
 *   start: async ({ topic }, { offsetOf }) => {
 *     const sourcePartition = { counter: 'main' }
 *     let count = Number((await offsetOf(sourcePartition))?.count ?? 0)
 *     return {
 *       poll: async () => {
 *         await setTimeout(1000)
 *         count += 1
 *         return [{ topic, value: count, sourcePartition, sourceOffset: { count } }]
 *       },
 *     }
 *   },
 * })
 * ```
 */
export function defineSource<Shape extends SettingsShape>(definition: SourceDefinition<Shape>): SourcePlugin {
  const { settings, start, supportsExactlyOnce, definesTransactions } = definition
  const base = connectorOf(definition)
  const parse = (properties: Properties) => parseSettings(settings, base.config, properties)
  const plugin: SourcePlugin = {
    ...base,
    kind: 'source',
    startTask: async (properties, context) => start(parse(properties), context as WorkerProvided<SourceContext>),
    supportsExactlyOnce: (properties) => supportsExactlyOnce?.(parse(properties)) ?? false,
    listTopics: (properties) => definition.listTopics?.(parse(properties)),
    definesTransactions: (properties) => definesTransactions?.(parse(properties)) ?? false,
  }
  return withOriginal(plugin, definition.original)
}

/**
 * Defines a sink connector, which reads from topics and writes to an external system. The key and value types that
 * `put` declares are not checked at run time.
 *
 * @example
 * ```ts
 * import { appendFile } from 'node:fs/promises'
 * import { defineSink, type SinkRecord } from '@ottla/connect'
 * import { z } from 'zod'
 *
 * export default defineSink({
 *   name: 'example.OrderLog',
 *   version: '1.0.0',
 *   settings: { file: z.string().describe('The file to append to.') },
 *   start: ({ file }) => ({
 *     put: async (records: readonly SinkRecord<string, { id: number }>[]) => {
 *       await appendFile(file, records.map(({ value }) => `${value.id}\n`).join(''))
 *     },
 *   }),
 * })
 * ```
 */
export function defineSink<Shape extends SettingsShape, Key = ConnectValue, Value = ConnectValue>(
  definition: SinkDefinition<Shape, Key, Value>,
): SinkPlugin {
  const { settings, start, applies, handlesFailures, takesConnectValues } = definition
  const base = connectorOf(definition)
  const plugin: SinkPlugin = {
    ...base,
    kind: 'sink',
    ...(handlesFailures && { handlesFailures }),
    ...(takesConnectValues && { takesConnectValues }),
    ...(applies && { applies: (properties) => applies(parseSettings(settings, base.config, properties)) }),
    startTask: async (properties, context) =>
      (await start(
        parseSettings(settings, base.config, properties),
        context as WorkerProvided<SinkContext>,
      )) as SinkTask,
  }
  return withOriginal(plugin, definition.original)
}

function connectorOf<Shape extends SettingsShape, Offset>(definition: ConnectorDefinition<Shape, Offset>) {
  const { name: className, aliases, taskClassName, version = '1.0.0', settings, defaults } = definition
  const { validate, needs, warnings, tasks, watch, alterOffsets } = definition
  const config = configOf(settings)
  const parse = (properties: Properties) => parseSettings(settings, config, properties)
  return {
    className,
    version,
    config,
    ...(defaults !== undefined && { defaults }),
    ...(aliases !== undefined && { aliases }),
    ...(taskClassName !== undefined && { taskClassName }),
    taskConfigs: async (properties: Properties, tasksMax: number, context = connectorContext({ properties })) => {
      const parsed = parse(properties)
      const own = (await tasks?.(parsed, tasksMax, context)) ?? [{}]
      return own.map((changes): Properties => ({ ...properties, ...propertiesOf(changes) }))
    },
    ...(validate !== undefined && {
      validate: async (properties: Properties, context = connectorContext({ properties })) =>
        (await validate(parse(properties), context)) ?? {},
    }),
    ...(needs !== undefined && { needs: (properties: Properties) => needs(parse(properties)) }),
    ...(warnings !== undefined && {
      warnings: async (properties: Properties, context: ValidationContext) => warnings(parse(properties), context),
    }),
    ...(watch !== undefined && {
      watch: async (
        properties: Properties,
        changed: (error?: Error) => void,
        context = connectorContext({ properties }),
      ) => watch(parse(properties), changed, context),
    }),
    ...(alterOffsets !== undefined && {
      alterOffsets: async (
        properties: Properties,
        offsets: readonly Offset[],
        context = connectorContext({ properties }),
      ) => alterOffsets(parse(properties), offsets, context),
    }),
  }
}

/** The argument of `defineTransform`. */
export interface TransformDefinition<Shape extends SettingsShape> {
  /** The value of `transforms.NAME.type` that selects this transform. */
  readonly name: string
  /** Other accepted names, such as the Java classes that this transform replaces. */
  readonly aliases?: readonly string[]
  /** The version of the plug-in, as `ottla connect plugins` shows it. */
  readonly version?: string
  /** A zod schema with a description for each setting, by the setting's name. */
  readonly settings: Shape
  /** The Java transform that this one replaces, with those of its settings that `settings` does not declare. */
  readonly original?: Original
  /** Whether every record keeps its topic. Without it, `ottla apply` assumes that a source can write any topic. */
  keepsTopic?(properties: Properties): boolean
  /**
   * Returns the function that transforms one record. That function returns null to drop the record. `onLoss` reports a
   * gap, which must not quote data. A string is a possible gap.
   */
  create(
    settings: SettingsOf<Shape>,
    logger?: Logger,
    onLoss?: (problem: Gap | string) => void,
  ): <R extends ConnectRecord>(record: R) => R | null
}

/** The argument of `defineTransform` for a transform that works on ordinary values, and may wait. */
export interface TypedTransformDefinition<Shape extends SettingsShape, Key, Value>
  extends Omit<TransformDefinition<Shape>, 'create'>,
    MapperDefinition<SettingsOf<Shape>, Key, Value> {}

/**
 * Defines a transform that reads and returns ordinary values. It can be asynchronous, and can return several records. The
 * schemas follow its results. The key and value types that it declares are not checked at run time.
 *
 * @example
 * ```ts
 * import { type ConnectRecord, defineTransform } from '@ottla/connect'
 * import { z } from 'zod'
 *
 * export default defineTransform({
 *   name: 'example.AddCustomer',
 *   settings: { url: z.url().describe('The service that has the customers.') },
 *   concurrency: 10,
 *   start: ({ url }) => ({
 *     async transform({ value }: ConnectRecord<string, { customerId: number }>, { signal }) {
 *       const response = await fetch(`${url}/${value.customerId}`, { signal })
 *       if (!response.ok) throw Object.assign(new Error(response.statusText), { response })
 *       return { value: { ...value, customer: await response.json() } }
 *     },
 *   }),
 * })
 * ```
 */
export function defineTransform<Shape extends SettingsShape, Key = unknown, Value = unknown>(
  definition: TypedTransformDefinition<Shape, Key, Value>,
): MapperPlugin
/**
 * Defines a synchronous transform that works on Connect's own values, and sets the schemas itself.
 *
 * @example
 * ```ts
 * import { defineTransform } from '@ottla/connect'
 * import { z } from 'zod'
 *
 * export default defineTransform({
 *   name: 'example.PrefixTopic',
 *   settings: { prefix: z.string().describe('The prefix to add to the topic name.') },
 *   create: ({ prefix }) => (record) => ({ ...record, topic: prefix + record.topic }),
 * })
 * ```
 */
export function defineTransform<Shape extends SettingsShape>(
  definition: TransformDefinition<Shape>,
): TransformationPlugin & {
  /** Marks a transform. */
  readonly kind: 'transformation'
}
export function defineTransform<Shape extends SettingsShape>(
  definition: TransformDefinition<Shape> | TypedTransformDefinition<Shape, unknown, unknown>,
): MapperPlugin | TransformationPlugin {
  const { name: className, aliases, version, settings, original, keepsTopic } = definition
  const config = configOf(settings)
  const base = {
    kind: 'transformation' as const,
    className,
    ...(aliases !== undefined && { aliases }),
    ...(version !== undefined && { version }),
    config,
    ...(original !== undefined && { original }),
    ...(keepsTopic !== undefined && { keepsTopic }),
  }
  const parse = (given: Properties) => {
    const properties = withPresentNames({ config, original }, given)
    rejectSettings(findRejectedSettings({ config, original }, properties))
    return parseSettings(settings, config, properties)
  }
  if (!('create' in definition))
    return { ...base, create: (given: Properties) => createMapper(definition, parse(given)) }
  return {
    ...base,
    create: (given: Properties, logger: Logger = silentLogger) => {
      let onLoss: ((problem: Gap | string) => void) | undefined
      return {
        apply: definition.create(parse(given), logger, (problem) => onLoss?.(problem)),
        watchLosses: (listener: typeof onLoss) => {
          onLoss = listener
        },
      }
    },
  }
}
