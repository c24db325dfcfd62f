import { endsWithin, messageOf } from '@ottla/platform'
import type { Properties } from '../../config/config-def.ts'
import type { TaskContext } from '../../define/connector.ts'
import { connectorContext, defaultPlatform } from '../../define/context.ts'
import type { ConnectorPlugin } from '../../runtime/plugins.ts'

/** The external system that a connector under test talks to. Each scenario gets a new, empty one. */
export interface OutsideSystem {
  /** The connector's settings. */
  readonly properties: Properties
  /**
   * Starts an outage of the system, and returns a function that ends it. Without this method, the `retry` scenario is
   * skipped.
   */
  outage?(): (() => unknown) | Promise<() => unknown>
  /** Cleans up after the scenario. */
  close?(): unknown
}

/** Thrown when the connector under test misbehaves. */
export class Problem extends Error {}

/** Thrown to skip a scenario that does not apply to the connector. */
export class NotApplicable extends Error {}

const LOOK_MS = 10
const IDS_SHOWN = 8

/**
 * Runs the connector under test for one test scenario. It calls the connector as a worker would, and enforces a timeout
 * on each call.
 */
export class Trial<Plugin extends ConnectorPlugin = ConnectorPlugin, System extends OutsideSystem = OutsideSystem> {
  readonly plugin: Plugin
  readonly system: System
  readonly properties: Properties
  readonly timeoutMs: number
  readonly isExactlyOnce: boolean
  readonly platform = defaultPlatform()
  /** Functions that stop the tasks that are still running. */
  readonly running = new Set<() => Promise<unknown>>()
  readonly #guard: <T>(work: () => T) => T

  constructor(
    options: Pick<Trial<Plugin, System>, 'plugin' | 'system' | 'timeoutMs' | 'isExactlyOnce'> & {
      guard<T>(work: () => T): T
    },
  ) {
    this.plugin = options.plugin
    this.system = options.system
    this.timeoutMs = options.timeoutMs
    this.isExactlyOnce = options.isExactlyOnce
    this.properties = { name: 'checked', 'connector.class': this.plugin.className, ...this.system.properties }
    this.#guard = options.guard
  }

  /**
   * Calls the connector under test. If the connector throws, this method throws a `Problem` whose `cause` is that
   * error.
   */
  async call<T>(name: string, work: () => T | Promise<T>, { mayWait = false } = {}): Promise<T> {
    const result = this.#guard(async () => work()).catch((cause: unknown) => {
      throw cause instanceof Problem
        ? cause
        : new Problem(`${name} threw ${cause instanceof Error ? `${cause.name}: ` : ''}${messageOf(cause)}`, { cause })
    })
    if (mayWait || (await endsWithin(this.platform.clock, this.timeoutMs, result))) return result
    throw new Problem(`${name} did not return within ${this.timeoutMs} ms`)
  }

  async taskConfigs(tasksMax: number): Promise<readonly Properties[]> {
    const properties = { ...this.properties, 'tasks.max': String(tasksMax) }
    const done = new AbortController()
    const context = connectorContext({ properties, platform: this.platform, signal: done.signal })
    const configs = await this.call('tasks', () => this.plugin.taskConfigs(properties, tasksMax, context)).finally(() =>
      done.abort(),
    )
    if (configs.length === 0) throw new Problem('tasks returned no task')
    if (configs.length > tasksMax) throw new Problem(`tasks returned ${configs.length} tasks for tasks.max=${tasksMax}`)
    return configs
  }

  taskContext(properties: Properties, taskId: number, signal: AbortSignal): TaskContext {
    return { ...connectorContext({ properties, platform: this.platform, signal }), taskId }
  }

  /** Polls a condition and returns whether it was met before the timeout. */
  async becomes(holds: () => boolean | Promise<boolean>, timeoutMs = this.timeoutMs): Promise<boolean> {
    const { clock } = this.platform
    for (const endMs = clock.monotonicMs() + timeoutMs; !(await holds()); await clock.sleep(LOOK_MS)) {
      if (clock.monotonicMs() > endMs) return false
    }
    return true
  }

  /**
   * Runs `work` during an outage of the external system. The outage ends when `work` finishes, or after a quarter of
   * `timeoutMs`, because the connector may be waiting for the outage to end.
   */
  async duringOutage(work: () => Promise<void>): Promise<void> {
    if (this.system.outage === undefined) throw new NotApplicable('the system has no outage function')
    const repair = await this.system.outage()
    const working = work()
    await endsWithin(this.platform.clock, this.timeoutMs / 4, working).finally(repair)
    await working
  }
}

export function causeOf(error: unknown): unknown {
  return error instanceof Problem ? error.cause : undefined
}

export function idsText(ids: readonly number[]): string {
  const more = ids.length > IDS_SHOWN ? ` and ${ids.length - IDS_SHOWN} more` : ''
  return `${ids.length === 1 ? 'id' : 'ids'} ${ids.slice(0, IDS_SHOWN).join(', ')}${more}`
}

export function repeatedIn(ids: readonly number[]): number[] {
  return [...new Set(ids.filter((id, index) => ids.indexOf(id) !== index))]
}
