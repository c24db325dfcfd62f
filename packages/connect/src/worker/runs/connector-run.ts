import { ConnectError } from '@ottla/connect-data'
import { messageOf } from '@ottla/platform'
import { type Properties, parseConfig } from '../../config/config-def.ts'
import { sameProperties } from '../../config/properties.ts'
import type { ConnectorContext } from '../../define/connector.ts'
import { type Diagnosis, delayAfter, diagnose } from '../../runtime/outage-policy.ts'
import type { ConnectorPlugin } from '../../runtime/plugins.ts'
import { traceOf } from '../../runtime/redaction.ts'
import { redactGap, toGaps } from '../../runtime/task-gaps.ts'
import { pause } from '../../runtime/waiting.ts'
import { commonSettings } from '../../settings/connector-settings.ts'
import { TASK_COUNT_MAX } from '../../storage/config-record.ts'
import { WORKER_NOTES } from '../../storage/offset-store.ts'
import { ConnectorGaps } from '../connector-gaps.ts'
import type { Resolved } from '../secrets.ts'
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
  #problem: { readonly trace: string; readonly reason: string } | undefined
  #warnings: readonly ValidationWarning[] = []

  get isCurrent(): boolean {
    return (
      this.options.parts.configs.state.connectors.get(this.name) === this.#properties && this.target === this.#target
    )
  }

  override started(): Promise<void> {
    if (this.#target !== 'STARTED') return super.started()
    return this.changes.until(() => this.#hasTriedTasks || this.stopping.signal.aborted)
  }

  /** A login that has worked says nothing about another config, or about a later connector of the same name. */
  forgetOutdatedLogins(): void {
    const { configs, notes, platform } = this.options.parts
    const isSame = sameProperties(configs.state.connectors.get(this.name) ?? {}, this.#properties)
    if (isSame || notes.all('login', this.name).size === 0) return
    notes
      .put('login', this.name, { connector: null, pipeline: null })
      .catch((error: unknown) =>
        platform.logger.warn({ ...this.fields, error }, 'could not delete the notes of logins'),
      )
  }

  protected async run(): Promise<void> {
    const { parts } = this.options
    const { signal } = this.stopping
    const plugin = parts.plugins.connectorOf(this.#properties)
    if (this.#target === 'STOPPED') await this.#awaitTasksEnded()
    if (this.#target !== 'STARTED') return this.report(this.#target)
    const resolved = parts.secrets.resolveReversibly({ ...this.#properties, name: this.name })
    this.secrets = resolved.secrets
    const context = { ...contextOf(parts, resolved, signal), ...this.#services() }
    const unwatch = await plugin.watch?.(resolved.properties, (error) => this.#changed(error), context)
    try {
      this.#warn(findUnusedSettings(parts.plugins, this.#properties))
      // The connector's own checks may wait for its external system, which must not delay its tasks.
      this.#check(resolved).catch((error: unknown) => this.fail(error))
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

  /** Whoever sees the state STOPPED may drop the slots, topics or tables that the tasks have used. */
  async #awaitTasksEnded(): Promise<void> {
    const { parts, retire } = this.options
    const taskSet = parts.configs.state.taskSets.get(this.name)
    await Promise.race([
      Promise.all([retire(this.name), taskSet && parts.membership.drained(taskSet.jobsOffset)]),
      this.changes.until(() => this.stopping.signal.aborted),
    ])
  }

  /** Repeats the connector's checks until they reach its external system, so that no warning outlasts an outage. */
  async #check(resolved: Resolved): Promise<void> {
    const { parts } = this.options
    const { signal } = this.stopping
    const unused = this.#warnings
    for (let failureCount = 1; !signal.aborted; failureCount++) {
      const failures: Diagnosis[] = []
      this.#warn([...unused, ...(await askForWarnings(parts, resolved, (error) => failures.push(diagnose(error))))])
      const [failure] = failures
      const mayPass =
        failure?.kind === 'outage' || (failure?.kind === 'login' && parts.notes.all('login', this.name).size > 0)
      if (!mayPass) return
      await pause(parts.platform.clock, delayAfter(failure, failureCount), signal)
    }
  }

  #warn(warnings: readonly ValidationWarning[]): void {
    const { logger } = this.options.parts.platform
    for (const { setting, message } of warnings)
      if (!this.#warnings.some((known) => known.message === message))
        logger.warn({ ...this.fields, setting, warning: message }, "a connector's setting needs attention")
    this.#warnings = warnings
    this.#reportRunning()
  }

  /** The trace is the only free text in Kafka's status, so every console shows it. */
  #reportRunning(): void {
    const trace = [this.#problem?.trace ?? [], formatWarnings(this.#warnings)].flat().join('\n') || null
    this.report('RUNNING', trace, this.#problem && this.continueWait(this.#problem.reason))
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
      this.#problem = { trace: traceOf(error, this.secrets), reason: messageOf(error) }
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
