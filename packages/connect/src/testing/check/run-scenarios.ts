import { isDeepStrictEqual } from 'node:util'
import { validateConfig } from '../../config/config-def.ts'
import { connectorContext } from '../../define/context.ts'
import type { ConnectorPlugin } from '../../runtime/plugins.ts'
import { LeakWatch } from './leak-watch.ts'
import { NotApplicable, type OutsideSystem, Problem, Trial } from './trial.ts'

/** Options for `checkSource` and `checkSink`. */
export interface CheckOptions<System, Scenario extends string> {
  /** Creates a new, empty external system for one scenario. */
  prepare(): System | Promise<System>
  /**
   * The delivery guarantee to check. With `exactly-once`, a duplicate record is a problem too. Defaults to
   * `at-least-once`.
   */
  readonly delivery?: 'at-least-once' | 'exactly-once'
  /** The scenarios to leave out. */
  readonly skip?: readonly Scenario[]
  /**
   * The time limit for a connector call or for a record to arrive. Defaults to 10,000 ms. After a restart, a source that
   * acknowledges items gets six times as long, so that its system can deliver them again.
   */
  readonly timeoutMs?: number
}

/** The result of `checkSource` or `checkSink`. Each entry begins with the name of its scenario. */
export interface CheckReport {
  /** The mistakes that were found. It is empty if the connector has passed. */
  readonly problems: readonly string[]
  /** The scenarios that did not run, with the reason. */
  readonly skipped: readonly string[]
}

type Run<Plugin extends ConnectorPlugin, System extends OutsideSystem> = (trial: Trial<Plugin, System>) => Promise<void>

const TIMEOUT_MS = 10_000

/**
 * Runs the scenarios and collects their problems. An error from the caller's own callbacks is thrown instead of being
 * blamed on the connector.
 */
export async function runScenarios<Plugin extends ConnectorPlugin, System extends OutsideSystem>(
  plugin: Plugin,
  scenarios: Readonly<Record<string, Run<Plugin, System>>>,
  options: CheckOptions<System, string>,
): Promise<CheckReport> {
  const problems: string[] = []
  const skipped: string[] = []
  for (const [name, run] of Object.entries({ settings: checkSettings, ...scenarios })) {
    try {
      if (options.skip?.includes(name)) throw new NotApplicable('the options skip it')
      await runOne(plugin, run, options)
    } catch (error) {
      if (error instanceof NotApplicable) skipped.push(`${name}: ${error.message}`)
      else if (error instanceof Problem) problems.push(`${name}: ${error.message}`)
      else throw error
    }
  }
  return { problems, skipped }
}

async function runOne<Plugin extends ConnectorPlugin, System extends OutsideSystem>(
  plugin: Plugin,
  run: Run<Plugin, System>,
  { prepare, delivery, timeoutMs = TIMEOUT_MS }: CheckOptions<System, string>,
): Promise<void> {
  const system = await prepare()
  const watch = new LeakWatch()
  const trial = new Trial({
    plugin,
    system,
    timeoutMs,
    isExactlyOnce: delivery === 'exactly-once',
    guard: (work) => watch.watch(work),
  })
  try {
    await run(trial)
    await trial.close()
    if (!(await trial.becomes(() => watch.leaks.length === 0, { needsCalls: false })))
      throw new Problem(
        `${watch.leaks.join(' and ')} stayed open after stop, so each restart of the task leaks one more`,
      )
  } finally {
    await trial.close()
    watch.close()
    await system.close?.()
  }
}

async function checkSettings(trial: Trial): Promise<void> {
  const { plugin, properties, platform } = trial
  const stopping = new AbortController()
  const context = connectorContext({ properties, platform, signal: stopping.signal })
  const reject = (problems: readonly (string | undefined)[]) => {
    if (problems.some(Boolean))
      throw new Problem(`the given settings were rejected: ${problems.filter(Boolean).join('; ')}`)
  }
  reject(validateConfig(plugin.config, properties).flatMap(({ errors }) => errors))
  reject(Object.values((await trial.call('validate', () => plugin.validate?.(properties, context))) ?? {}))
  const unwatch = await trial.call('watch', () => plugin.watch?.(properties, () => {}, context))
  try {
    for (const tasksMax of [1, 3]) {
      if (!isDeepStrictEqual(await trial.taskConfigs(tasksMax), await trial.taskConfigs(tasksMax)))
        throw new Problem('tasks returned other task settings the second time, which restarts the tasks for nothing')
    }
  } finally {
    stopping.abort()
    await trial.call('the end of watch', () => unwatch?.())
  }
}
