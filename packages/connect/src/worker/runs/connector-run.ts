import { ConnectError } from '@ottla/connect-data'
import { pushAll } from '@ottla/platform'
import { type Properties, parseConfig } from '../../config/config-def.ts'
import { sameProperties } from '../../config/properties.ts'
import type { ConnectorContext } from '../../define/connector.ts'
import type { ConnectorPlugin } from '../../runtime/plugins.ts'
import { traceOf } from '../../runtime/redaction.ts'
import { redactGap, toGaps } from '../../runtime/task-gaps.ts'
import { commonSettings } from '../../settings/connector-settings.ts'
import { TASK_COUNT_MAX } from '../../storage/config-record.ts'
import { WORKER_NOTES } from '../../storage/offset-store.ts'
import { ConnectorGaps } from '../connector-gaps.ts'
import { findUnusedSettings } from '../validation/unused-settings.ts'
import { askForWarnings, formatWarnings, type ValidationWarning } from '../validation/warnings.ts'
import { contextOf } from '../worker-parts.ts'
import { JobRun } from './job-run.ts'

class TooManyTasksError extends ConnectError {}

/** Runs a connector on its assigned worker, and keeps its task configs in the config topic up to date. */
export class ConnectorRun extends JobRun {
  readonly #properties = this.options.parts.configs.state.connectors.get(this.name)!
  readonly #target = this.target
  #areTasksStale = true
  #hasTriedTasks = false
  /** The reason why the connector has no current task configs. */
  #problem: string | undefined
  readonly #warnings: ValidationWarning[] = []

  get isCurrent(): boolean {
    return (
      this.options.parts.configs.state.connectors.get(this.name) === this.#properties && this.target === this.#target
    )
  }

  override started(): Promise<void> {
    return this.changes.until(() => this.#hasTriedTasks || this.#target !== 'STARTED' || this.stopping.signal.aborted)
  }

  protected async run(): Promise<void> {
    const { parts } = this.options
    const { signal } = this.stopping
    const plugin = parts.plugins.connectorOf(this.#properties)
    if (this.#target !== 'STARTED') return this.report(this.#target)
    const resolved = parts.secrets.resolveReversibly({ ...this.#properties, name: this.name })
    this.secrets = resolved.secrets
    const context = { ...contextOf(parts, resolved, signal), ...this.#services() }
    const unwatch = await plugin.watch?.(resolved.properties, (error) => this.#changed(error), context)
    try {
      this.#warn(findUnusedSettings(parts.plugins, this.#properties))
      // The connector's own checks may wait for its external system, which must not delay its tasks.
      askForWarnings(parts, resolved).then(
        (warnings) => this.#warn(warnings),
        (error: unknown) => this.fail(error),
      )
      while (!signal.aborted) {
        this.#areTasksStale = false
        const update = () => this.#updateTasks(plugin, context, resolved.conceal)
        await this.retry('task configs', update, (error) => !(error instanceof TooManyTasksError))
        await this.changes.until(() => this.#areTasksStale || signal.aborted)
      }
    } catch (error) {
      this.fail(error)
    }
    await unwatch?.()
  }

  #warn(warnings: readonly ValidationWarning[]): void {
    const { logger } = this.options.parts.platform
    for (const { setting, message } of warnings)
      logger.warn({ ...this.fields, setting, warning: message }, "a connector's setting needs attention")
    pushAll(this.#warnings, warnings)
    this.#reportRunning()
  }

  /** The trace is the only free text in Kafka's status, so every console shows it. */
  #reportRunning(): void {
    this.report('RUNNING', [this.#problem ?? [], formatWarnings(this.#warnings)].flat().join('\n') || null)
  }

  #changed(error: unknown): void {
    if (error instanceof Error) this.fail(error)
    this.#areTasksStale = true
    this.changes.notify()
  }

  async #updateTasks(
    plugin: ConnectorPlugin,
    context: ConnectorContext,
    conceal: (task: Properties) => Properties,
  ): Promise<void> {
    try {
      const configs = (await this.#taskConfigs(plugin, context)).map(conceal)
      const complete = configs.map((config) => ({ ...config, 'task.class': plugin.taskClassName ?? plugin.className }))
      if (!context.signal.aborted && !this.#areStored(complete)) await this.options.leader.putTasks(this.name, complete)
      this.#problem = undefined
    } catch (error) {
      // Show in the status why a running connector has no tasks. Kafka reports this only in its log.
      this.#problem = traceOf(error, this.secrets)
      throw error
    } finally {
      this.#reportRunning()
      this.#hasTriedTasks = true
      this.changes.notify()
    }
  }

  /** A connector copies no records, so it never stops at a gap. Its gaps show in the status of its first task. */
  #services(): Pick<Required<ConnectorContext>, 'reportGap' | 'notes'> {
    const { parts } = this.options
    const keyOf = (name: string) => ({ note_of: this.name, name })
    return {
      reportGap: (given, options) => {
        for (const gap of toGaps(given, options?.isCertain))
          new ConnectorGaps(parts, this.name)
            .report(redactGap(gap, this.secrets), 'continue', 0)
            .catch((error: unknown) =>
              parts.platform.logger.warn({ connector: this.name, error }, 'could not store a gap'),
            )
      },
      notes: {
        read: (name) => parts.offsets.get(WORKER_NOTES, keyOf(name)),
        store: async (name, offset) => {
          await parts.notes.ensureStored('gap', this.name)
          await parts.offsets.put(WORKER_NOTES, [{ partition: keyOf(name), offset }])
        },
      },
    }
  }

  async #taskConfigs(plugin: ConnectorPlugin, context: ConnectorContext): Promise<readonly Properties[]> {
    const { properties } = context
    const config = parseConfig(commonSettings, properties)
    const configs = await plugin.taskConfigs(properties, config['tasks.max'], context)
    if (configs.length > (config['tasks.max.enforce'] ? config['tasks.max'] : TASK_COUNT_MAX)) {
      throw new TooManyTasksError(
        `${this.name} has generated ${configs.length} tasks, which is more than tasks.max allows`,
      )
    }
    if (plugin.kind === 'source') return configs
    // Java's sink tasks take their subscription from the task config.
    return configs.map((task) => ({ ...task, topics: properties.topics, 'topics.regex': properties['topics.regex'] }))
  }

  /**
   * Whether the stored task configs are current. A changed connector config also makes them stale, because tasks use
   * settings such as its converters.
   */
  #areStored(configs: readonly Properties[]): boolean {
    const stored = this.options.parts.configs.state.taskSets.get(this.name)
    if (stored === undefined) return configs.length === 0
    if (stored.configs.length !== configs.length || stored.connectorProperties !== this.#properties) return false
    return configs.every((config, task) => sameProperties(config, stored.configs[task]!))
  }
}
