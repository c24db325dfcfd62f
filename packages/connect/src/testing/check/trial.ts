import { type Client, connect } from '@ottla/client'
import { ConnectError } from '@ottla/connect-data'
import { endsWithin, messageOf } from '@ottla/platform'
import type { Properties } from '../../config/config-def.ts'
import { connectorContext, defaultPlatform } from '../../define/context.ts'
import { OutagePolicy } from '../../runtime/outage-policy.ts'
import type { AnyPlugin, ConnectorPlugin } from '../../runtime/plugins.ts'
import { type RunningWorker, startWorker } from '../../worker/start-worker.ts'
import { startCheckBroker } from './check-broker.ts'
import { StrayErrorWatch } from './stray-error-watch.ts'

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
/** A wait ends only once the worker has made this many calls, or has had this much more time. A busy machine then fails no check. */
const CALLS_MIN = 20
const WORKER_ALLOWANCE_MS = 20_000

interface RunningCall {
  readonly name: string
  readonly sinceMs: number
}

/** Runs the connector under test for one scenario, in a real worker with a broker of its own, and watches its calls. */
export class Trial<Plugin extends ConnectorPlugin = ConnectorPlugin, System extends OutsideSystem = OutsideSystem> {
  readonly plugin: Plugin
  readonly system: System
  readonly properties: Properties
  readonly name: string
  readonly timeoutMs: number
  readonly isExactlyOnce: boolean
  readonly platform = defaultPlatform()
  /** How many calls of the connector have ended with an error. */
  errorCount = 0
  lastError: Problem | undefined
  /** A mistake that the worker does not notice. */
  problem: Problem | undefined
  client!: Client
  worker!: RunningWorker
  /** How many calls of the connector have ended. */
  #callCount = 0
  readonly #guard: <T>(work: () => T) => T
  readonly #calls = new Set<RunningCall>()
  readonly #crashes: ((error: unknown) => void)[] = []
  readonly #closers: (() => Promise<unknown>)[] = []
  /** Calls wait for this, so that the system is never read in the middle of a write. */
  #inspection: Promise<unknown> | undefined
  #taskCount = 0
  #isRunning = false
  #hasHadOutage = false

  constructor(
    options: Pick<Trial<Plugin, System>, 'plugin' | 'system' | 'timeoutMs' | 'isExactlyOnce'> & {
      guard<T>(work: () => T): T
    },
  ) {
    this.plugin = options.plugin
    this.system = options.system
    this.timeoutMs = options.timeoutMs
    this.isExactlyOnce = options.isExactlyOnce
    this.name = this.system.properties.name ?? 'checked'
    this.properties = { name: this.name, 'connector.class': this.plugin.className, ...this.system.properties }
    this.#guard = options.guard
  }

  /** Starts the broker, and a worker with these plug-ins and settings. */
  async open(plugins: readonly AnyPlugin[], settings: Properties): Promise<void> {
    const strayErrors = new StrayErrorWatch()
    this.#closers.unshift(async () => strayErrors.close())
    const { bootstrap, stop } = await startCheckBroker()
    this.#closers.unshift(stop)
    this.client = await connect({ bootstrapServers: bootstrap, logger: false, openTelemetry: false })
    this.#closers.unshift(() => this.client.close())
    this.worker = await startWorker({
      plugins,
      platform: this.platform,
      rest: false,
      properties: {
        'bootstrap.servers': bootstrap,
        'task.shutdown.graceful.timeout.ms': String(this.timeoutMs),
        ...settings,
      },
      guard: (onError, run) => {
        this.#crashes.push(onError)
        return strayErrors.guard((cause) => {
          this.errorCount += 1
          this.lastError = describeError('a listener or a timer', cause)
          onError(cause)
        }, run)
      },
    })
    this.#closers.unshift(() => this.worker.stop())
  }

  async close(): Promise<void> {
    for (const close of this.#closers.splice(0)) await close()
  }

  /** Creates the connector. A check tolerates no error, because a skipped record would look like a lost one. */
  async start(settings: Properties): Promise<void> {
    const { 'errors.deadletterqueue.topic.name': _, ...given } = this.properties
    const fixed = { 'errors.tolerance': 'none', 'task.isolation': 'none' }
    this.#isRunning = true
    await this.worker.herder.putConnector(this.name, { ...given, ...fixed, ...settings }).catch((cause: unknown) => {
      throw this.problem ?? new Problem(`the worker rejected the connector: ${messageOf(cause)}`)
    })
  }

  /** Stops the connector, and waits for its tasks. Its offsets stay. */
  async stop(): Promise<void> {
    this.#throwIfFailed()
    this.#isRunning = false
    await this.worker.herder.deleteConnector(this.name)
    const isPolling = () => [...this.#calls].some(({ name }) => name === 'poll')
    if (isPolling() && !(await this.becomes(() => !isPolling(), { needsCalls: false })))
      throw new Problem('poll kept waiting after the task was told to stop: end the wait when context.signal aborts')
    await this.becomes(() => this.#taskCount === 0)
  }

  /** Ends the tasks as an uncaught error does: without a flush or a commit. Their `stop` still releases files and locks. */
  async crash(): Promise<void> {
    this.#throwIfFailed()
    this.#isRunning = false
    for (const crash of this.#crashes.splice(0)) crash(new ConnectError('the check has crashed the task'))
    await this.stop()
  }

  /** Makes a call that the worker has asked for, and passes its outcome on unchanged. */
  async observe<T>(name: string, work: () => T | Promise<T>): Promise<T> {
    while (this.#inspection !== undefined) await this.#inspection
    const call = { name, sinceMs: this.platform.clock.monotonicMs() }
    this.#calls.add(call)
    try {
      return await this.#guard(work)
    } catch (cause) {
      this.errorCount += 1
      this.lastError = describeError(name, cause)
      // Most libraries throw when they close a dead connection, and the worker only logs that.
      if (name === 'stop' && !this.#hasHadOutage) this.problem ??= this.lastError
      throw cause
    } finally {
      this.#calls.delete(call)
      this.#callCount += 1
    }
  }

  /** Reads a sink's system while no call of the sink runs. */
  async inspect<T>(read: () => T | Promise<T>): Promise<T> {
    const reading = this.becomes(() => this.#calls.size === 0).then(read)
    this.#inspection = Promise.allSettled([reading]).then(() => {
      this.#inspection = undefined
    })
    await this.#inspection
    return reading
  }

  /** Starts a task, and returns a copy of it whose methods are observed. */
  async startTask<Task extends { stop?(): unknown }>(
    start: () => Promise<Task>,
    members: readonly (keyof Task & string)[],
  ): Promise<Task> {
    const task = await this.observe('start', start)
    this.#taskCount += 1
    const stop = () => this.observe('stop', () => task.stop?.()).finally(() => this.#taskCount--)
    const entries = members.map((name) => {
      const member = task[name]
      if (typeof member !== 'function') return [name, member]
      // The worker takes this result synchronously.
      if (name === 'currentOffsets') return [name, member.bind(task)]
      return [name, (...parameters: unknown[]) => this.observe(name, () => member.apply(task, parameters))]
    })
    return { ...Object.fromEntries(entries), stop }
  }

  /** Calls the connector without a worker. If the connector throws, this throws a `Problem` whose `cause` is that error. */
  async call<T>(name: string, work: () => T | Promise<T>): Promise<T> {
    const result = this.#guard(async () => work()).catch((cause: unknown) => {
      throw describeError(name, cause)
    })
    if (await endsWithin(this.platform.clock, this.timeoutMs, result)) return result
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

  /** Polls a condition and returns whether it was met in time. Throws if a task fails or a call hangs meanwhile. */
  async becomes(
    holds: () => boolean | Promise<boolean>,
    { timeoutMs = this.timeoutMs, needsCalls = true } = {},
  ): Promise<boolean> {
    const { clock } = this.platform
    const enough = this.#callCount + CALLS_MIN
    for (const endMs = clock.monotonicMs() + timeoutMs; ; await clock.sleep(LOOK_MS)) {
      const isLate = clock.monotonicMs() > endMs + (needsCalls && this.#callCount < enough ? WORKER_ALLOWANCE_MS : 0)
      this.#throwIfFailed()
      if (await holds()) return true
      if (isLate) return false
    }
  }

  /** Runs `work` during an outage of the external system, and `recover` after it. */
  async throughOutage(work: (isOver: () => boolean) => Promise<unknown>, recover: () => Promise<void>): Promise<void> {
    if (this.system.outage === undefined) throw new NotApplicable('the system has no outage function')
    const { clock } = this.platform
    this.#hasHadOutage = true
    const repair = await this.system.outage()
    // The connector may be waiting for the outage to end.
    const endMs = clock.monotonicMs() + this.timeoutMs / 4
    try {
      await work(() => clock.monotonicMs() > endMs).finally(repair)
      await recover()
    } catch (error) {
      const waitsForUnknown = new OutagePolicy({}, this.properties).awaitsUnknown
      if (causeOf(error) === undefined || waitsForUnknown) throw error
      throw new Problem(
        `${messageOf(error)}. An outage should be a RetriableError, or the connector needs defaults=safe-v2`,
      )
    }
  }

  #throwIfFailed(): void {
    if (this.problem !== undefined) throw this.problem
    for (const { name, sinceMs } of this.#calls) {
      // A ping may hang during an outage, and on the connection of a stopped task.
      if (name !== 'poll' && name !== 'ping' && this.platform.clock.monotonicMs() - sinceMs > this.timeoutMs)
        throw new Problem(`${name} did not return within ${this.timeoutMs} ms`)
    }
    // The published status goes through a topic, so it may arrive after the connector was stopped.
    const runs = this.#isRunning ? [...this.worker.herder.supervisor.runs.values()] : []
    const trace = runs.find(({ state }) => state === 'FAILED')?.trace
    if (typeof trace !== 'string') return
    if (this.lastError !== undefined && trace.includes(messageOf(this.lastError.cause))) throw this.lastError
    throw new Problem(`the task failed: ${trace.split('\n', 1)[0]}`)
  }
}

function describeError(call: string, cause: unknown): Problem {
  return new Problem(`${call} threw ${cause instanceof Error ? `${cause.name}: ` : ''}${messageOf(cause)}`, { cause })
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
