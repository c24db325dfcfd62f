import { assert } from '../assert.ts'
import type { LogLevel } from '../logger.ts'
import { MemoryLog } from './log.ts'
import { SimulatedNetwork, type SimulatedNetworkOptions } from './network.ts'
import { type NodeOptions, SimulatedNode } from './node.ts'
import { SeededRandom } from './random.ts'
import { type ScheduledEvent, Scheduler } from './scheduler.ts'

export interface WorldOptions {
  network?: SimulatedNetworkOptions
  /** The wall-clock time at which the simulation starts. */
  startMs?: number
  logLevel?: LogLevel
  /**
   * The number of simulated events to run per turn of the real event loop; 1 by default. A higher number is faster. It
   * does not change the outcome, unless the simulated code waits for something real, such as an `import()`.
   */
  eventsPerTurn?: number
  /** Whether disks accept `DiskFile.writeNow`, as a fast disk does. Each disk then accepts none, half or all of the calls. */
  hasDirectWrites?: boolean
}

export interface RunLimits {
  /** The maximum virtual duration of a run. */
  limitMs?: number
  eventsMax?: number
}

/** The default start time of a simulation; any fixed time would do. */
const START_MS = Date.UTC(2026, 0, 1)

const HOUR_MS = 3_600_000

/**
 * A deterministic simulation of nodes, with their clocks, disks and processes, and of the network between them. Virtual
 * time advances only in `run`, `until` and `advance`. The same seed and program produce the same events.
 *
 * @example
 * const world = new World(42)
 * const node = world.node('broker-1')
 * await world.run(() => node.platform.disk.open('/log', 'create'))
 */
export class World {
  readonly seed: string
  readonly random: SeededRandom
  readonly network: SimulatedNetwork
  /** The log lines of all nodes. */
  readonly log: MemoryLog
  readonly #scheduler: Scheduler
  readonly #nodes = new Map<string, SimulatedNode>()
  readonly #startMs: number
  readonly #nodeRandom: SeededRandom
  readonly #hasDirectWrites: boolean
  readonly #eventsPerTurn: number
  #isDriven = false

  constructor(seed: number | string, options: WorldOptions = {}) {
    this.seed = String(seed)
    const root = new SeededRandom(seed)
    this.random = root.fork('test')
    this.#scheduler = new Scheduler(root.fork('scheduler'))
    this.network = new SimulatedNetwork(this.#scheduler, root.fork('network'), options.network)
    this.log = new MemoryLog(this.#scheduler, options.logLevel === undefined ? {} : { level: options.logLevel })
    this.#startMs = options.startMs ?? START_MS
    this.#nodeRandom = root.fork('nodes')
    this.#hasDirectWrites = options.hasDirectWrites ?? false
    this.#eventsPerTurn = options.eventsPerTurn ?? 1
  }

  /** Virtual milliseconds since the simulation started. */
  get nowMs(): number {
    return this.#scheduler.nowMs
  }

  get eventCount(): number {
    return this.#scheduler.eventCount
  }

  /** A hash of all events so far. Two runs with identical events have the same hash. */
  get traceHash(): string {
    return this.#scheduler.traceHash
  }

  /** Returns the node with this name, creating it with `options` on first use. */
  node(name: string, options?: NodeOptions): SimulatedNode {
    let node = this.#nodes.get(name)
    assert(node === undefined || options === undefined, `node ${name} already exists, so its options cannot be changed`)
    if (node === undefined) {
      const parts = {
        scheduler: this.#scheduler,
        random: this.#nodeRandom,
        network: this.network,
        log: this.log,
        startMs: this.#startMs,
      }
      node = new SimulatedNode(name, parts, options)
      if (this.#hasDirectWrites) node.disk.allowDirectWrites()
      this.#nodes.set(name, node)
    }
    return node
  }

  /** Schedules an action outside of any node, such as a kill, a link cut or a disk fault. */
  after(delayMs: number, label: string, action: () => void): ScheduledEvent {
    return this.#scheduler.schedule(delayMs, label, action)
  }

  /** Sleeps in virtual time on behalf of the test, independently of any node. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#scheduler.schedule(delayMs, 'test', resolve)
    })
  }

  /** Advances virtual time until `body` settles, and returns its result. */
  async run<Result>(body: () => Promise<Result>, limits: RunLimits = {}): Promise<Result> {
    let outcome: { isDone: true; value: Result } | { isDone: false; error: unknown } | undefined
    body().then(
      (value) => {
        outcome = { isDone: true, value }
      },
      (error: unknown) => {
        outcome = { isDone: false, error }
      },
    )
    await this.until(() => outcome !== undefined, limits)
    if (outcome!.isDone) return outcome!.value
    throw this.#addDiagnostics(outcome!.error)
  }

  /** Like `run`, for a test that needs a single node. */
  runOn<Result>(name: string, body: (node: SimulatedNode, world: World) => Promise<Result>): Promise<Result> {
    const node = this.node(name)
    return this.run(() => body(node, this))
  }

  /** Advances virtual time until `condition` holds. The condition is checked between events. */
  async until(condition: () => boolean, limits: RunLimits = {}): Promise<void> {
    const limitMs = this.nowMs + (limits.limitMs ?? HOUR_MS)
    const eventsMax = this.eventCount + (limits.eventsMax ?? 5_000_000)
    await this.#drive(() => {
      if (condition()) return true
      if (this.eventCount >= eventsMax) throw new Error(`still waiting after ${this.eventCount} events`)
      if (this.#scheduler.step(limitMs)) return false
      throw new Error(
        this.#scheduler.isIdle
          ? 'waiting for something, and nothing is going to happen in the simulated world'
          : 'still waiting at the limit of time',
      )
    })
  }

  /** Advances virtual time by `byMs`. */
  async advance(byMs: number): Promise<void> {
    const endMs = this.nowMs + byMs
    await this.#drive(() => !this.#scheduler.step(endMs))
    this.#scheduler.advanceTo(endMs)
  }

  /**
   * Calls `step` repeatedly, each time after the previous event's microtasks have finished. Node runs all microtasks,
   * and reports unhandled rejections, between two immediates.
   */
  #drive(step: () => boolean): Promise<void> {
    assert(!this.#isDriven, 'calls of run, until and advance must not overlap')
    this.#isDriven = true
    return new Promise((resolve, reject) => {
      let queuedCount = 0
      let isDone = false
      const queueTurn = () => {
        for (; queuedCount < this.#eventsPerTurn; queuedCount += 1) setImmediate(next)
      }
      const next = () => {
        if (isDone) return
        queuedCount -= 1
        try {
          if (!step()) {
            if (queuedCount === 0) queueTurn()
            return
          }
          resolve()
        } catch (error) {
          reject(this.#addDiagnostics(error))
        }
        isDone = true
        this.#isDriven = false
      }
      queueTurn()
    })
  }

  /** Appends the seed, the recent events and the last log lines to an error's message. */
  #addDiagnostics(error: unknown): unknown {
    if (!(error instanceof Error) || error.message.includes(SEED_MARK)) return error
    const events = this.#scheduler.recentEvents().slice(-12)
    error.message = [
      error.message,
      `  ${SEED_MARK} ${this.seed}, at ${this.nowMs.toFixed(3)} ms, event ${this.eventCount}`,
      ...events.map(({ timeMs, label }) => `  ${timeMs.toFixed(3).padStart(12)} ${label}`),
      ...this.log.tail(20).map((line) => `  ${line}`),
    ].join('\n')
    return error
  }
}

const SEED_MARK = 'world of seed'
