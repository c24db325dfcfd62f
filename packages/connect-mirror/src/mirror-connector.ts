import {
  type ConfigDef,
  type ConfigOf,
  ConnectError,
  connectorContext,
  type PlaceOffset,
  type Properties,
  parseConfig,
  type SourceContext,
  type SourcePlugin,
  type SourceTask,
} from '@ottla/connect'
import { BUILT_IN_VERSION, pause, withOriginal } from '@ottla/connect/parts'
import { clientSettings, Flow, type Side } from './flow.ts'
import { type FlowConfig, JAVA_PACKAGE, otherSettings } from './settings.ts'
import { probeSource } from './source-probe.ts'

/** A job that a connector runs periodically in the background. It is disabled if the interval is undefined. */
export interface PeriodicJob {
  readonly name: string
  readonly intervalMs: number | undefined
  /** Whether to wait for one interval before the first run. */
  readonly isDelayed?: boolean
  run(): unknown
}

export interface MirrorDefinition<Config extends FlowConfig> {
  readonly name: 'Source' | 'Checkpoint' | 'Heartbeat'
  /** Returns the clusters that the connector uses with these settings. If there are none, it has no tasks. */
  sides(config: Config): readonly Side[]
  /** The fields of a source partition in the offset store, with their JavaScript types. */
  readonly partitionFields: Readonly<Record<string, 'string' | 'number'>>
  /**
   * Prepares the target cluster and returns each task's specific settings. Calling `retrySoon` schedules another call
   * of `plan`.
   */
  plan(flow: Flow<Config>, tasksMax: number, retrySoon: () => void): Promise<readonly Properties[]>
  periodicJobs?(flow: Flow<Config>, replan: () => void): readonly PeriodicJob[]
  start(flow: Flow<Config>, context: SourceContext): SourceTask | Promise<SourceTask>
}

const RETRY_MS = 30_000

/** Builds a MirrorMaker connector from a definition. All three connectors share this code. */
export function mirrorConnector<Def extends ConfigDef>(
  def: Def,
  definition: MirrorDefinition<ConfigOf<Def> & FlowConfig>,
): SourcePlugin {
  const parse = (properties: Properties) => parseConfig(def, properties) as ConfigOf<Def> & FlowConfig
  // The connectors whose latest `plan` call asked for a retry, identified by their context objects. The worker passes
  // the same context object to `watch` and to all later calls of `taskConfigs`.
  const incompletePlans = new WeakSet<object>()
  const plugin: SourcePlugin = {
    kind: 'source',
    className: `${JAVA_PACKAGE}.Mirror${definition.name}Connector`,
    taskClassName: `${JAVA_PACKAGE}.Mirror${definition.name}Task`,
    version: BUILT_IN_VERSION,
    config: def,
    async validate(properties) {
      const missing = definition
        .sides(parse(properties))
        .filter((side) => !clientSettings(properties, side, 'admin').client['bootstrap.servers'])
        .map((side) => `${side}.cluster.bootstrap.servers`)
      return Object.fromEntries(missing.map((name) => [name, `${name} has to be set`]))
    },
    async taskConfigs(properties, tasksMax, context = connectorContext({ properties })) {
      const flow = new Flow(parse(properties), { ...context, properties })
      if (definition.sides(flow.config).length === 0) return []
      const closing = flow.closeOnStop()
      try {
        const tasks = await definition.plan(flow, tasksMax, () => incompletePlans.add(context))
        return tasks.map((own, index) => ({ ...properties, ...own, 'task.index': String(index) }))
      } finally {
        closing[Symbol.dispose]()
        await flow.close()
      }
    },
    async watch(properties, changed, context = connectorContext({ properties })) {
      const stopping = new AbortController()
      const flow = new Flow(parse(properties), { ...context, properties, signal: stopping.signal })
      const retry = { name: 'retry', intervalMs: RETRY_MS, run: () => incompletePlans.delete(context) && changed() }
      if (definition.sides(flow.config).length > 0) {
        for (const job of [retry, ...(definition.periodicJobs?.(flow, () => changed()) ?? [])]) void repeat(flow, job)
      }
      return () => {
        stopping.abort()
        return flow.close()
      }
    },
    async alterOffsets(_properties, offsets) {
      for (const offset of offsets) checkOffset(offset, definition.partitionFields)
      return true
    },
    async startTask(properties, context) {
      const flow = new Flow(parse(properties), { ...context, properties })
      try {
        const task = await definition.start(flow, context)
        if (context.reportWait && definition.sides(flow.config).includes('source')) void probeSource(flow, context)
        return task
      } catch (error) {
        await flow.close()
        throw error
      }
    },
  }
  return withOriginal(plugin, {
    name: `MirrorMaker's ${definition.name.toLowerCase()} connector`,
    settings: otherSettings,
  })
}

/** Runs a periodic job until the flow stops. A failed run is logged, and the next run happens on schedule. */
export async function repeat({ clock, logger, signal }: Flow, job: PeriodicJob): Promise<void> {
  const { name, intervalMs } = job
  if (intervalMs === undefined) return
  if (job.isDelayed) await pause(clock, intervalMs, signal)
  while (!signal.aborted) {
    try {
      await job.run()
    } catch (error) {
      if (!signal.aborted) logger.warn({ step: name, intervalMs, error }, 'a step of MirrorMaker failed; retrying')
    }
    await pause(clock, intervalMs, signal)
  }
}

/** Distributes items round-robin over at most `count` tasks, as comma-separated lists. */
export function distribute(items: readonly string[], count: number): string[] {
  const lists = Array.from({ length: Math.min(count, items.length) }, (): string[] => [])
  for (const [index, item] of items.entries()) lists[index % lists.length]!.push(item)
  return lists.map((list) => list.join(','))
}

/** Validates an altered offset. Removing an offset is always allowed, so that users can clean up invalid ones. */
function checkOffset({ partition, offset }: PlaceOffset, fields: Readonly<Record<string, string>>): void {
  if (offset === null) return
  for (const [name, type] of Object.entries(fields)) {
    if (typeof partition?.[name] !== type) throw new ConnectError(`a partition needs a ${type} named ${name}`)
  }
  if (!Number.isSafeInteger(offset.offset) || Number(offset.offset) < 0)
    throw new ConnectError('an offset needs a non-negative integer named offset')
}
