import { assert } from '../assert.ts'
import { MetricRegistry } from '../metrics/metric-registry.ts'
import type { Platform } from '../platform.ts'
import { SimulatedClock, SimulatedTime } from './clock.ts'
import { SimulatedDisk } from './disk.ts'
import { DiskDevice, type DiskDeviceOptions } from './disk-device.ts'
import { Incarnation } from './incarnation.ts'
import type { MemoryLog } from './log.ts'
import type { SimulatedNetwork } from './network.ts'
import type { SeededRandom } from './random.ts'
import type { Scheduler } from './scheduler.ts'
import { SimulatedWorkers, type SimulatedWorkersOptions } from './workers.ts'

export interface NodeOptions {
  disk?: DiskDeviceOptions
  workers?: SimulatedWorkersOptions
  /** How far the wall clock is off at the start, in milliseconds. */
  clockSkewMs?: number
  /** How fast the clocks of the node run; 1.001 gains a millisecond in each second. */
  clockRate?: number
}

export interface NodeParts {
  scheduler: Scheduler
  random: SeededRandom
  network: SimulatedNetwork
  log: MemoryLog
  startMs: number
}

/**
 * A simulated machine that runs one process. Its name is its network address. The disk and clock survive restarts. Each
 * run of the process gets a new platform, and the old platform stops working.
 */
export class SimulatedNode {
  readonly name: string
  /** The drive: its content, its faults, its latency. */
  readonly disk: DiskDevice
  readonly time: SimulatedTime
  readonly #parts: NodeParts
  readonly #random: SeededRandom
  readonly #options: NodeOptions
  #process: { incarnation: Incarnation; platform: Platform; metrics: MetricRegistry } | undefined
  #startCount = 0

  constructor(name: string, parts: NodeParts, options: NodeOptions = {}) {
    this.name = name
    this.#parts = parts
    this.#options = options
    this.#random = parts.random.fork(name)
    this.time = new SimulatedTime(parts.scheduler, {
      wallMs: parts.startMs + (options.clockSkewMs ?? 0),
      rate: options.clockRate ?? 1,
    })
    const { scheduler } = parts
    this.disk = new DiskDevice(name, { scheduler, random: this.#random.fork('disk'), time: this.time }, options.disk)
    parts.network.addHost(name)
    this.restart()
  }

  /** The platform of the currently running process. */
  get platform(): Platform {
    assert(this.#process !== undefined, `${this.name} does not run; restart it first`)
    return this.#process.platform
  }

  /** The value of a metric without labels; `undefined` if the process does not run or has not registered it. */
  metric(name: string, labels: Readonly<Record<string, string>> = {}): number | undefined {
    const wanted = Object.entries(labels)
    const samples = this.#process?.metrics.samplesOf(name)
    return samples?.find((sample) => wanted.every(([label, value]) => sample.labels[label] === value))?.value
  }

  get isRunning(): boolean {
    return this.#process !== undefined
  }

  /**
   * Simulates kill -9: pending operations never complete, sockets close, and in-flight writes may be partly applied.
   * Completed writes are kept.
   */
  kill(): void {
    if (this.#process === undefined) return
    this.#process.incarnation.end()
    this.#process = undefined
    this.disk.abandonWrites()
    this.#parts.network.killProcess(this.name)
  }

  /** SIGSTOP: the process does nothing, while its kernel keeps connections open and takes what fits into their buffers. */
  pause(): void {
    this.#process?.incarnation.pause()
  }

  /** SIGCONT: everything that has come due meanwhile happens now. */
  resume(): void {
    this.#process?.incarnation.resume()
  }

  /** Simulates a power loss: the process ends, its peers are not notified, and unsynced data may be lost. */
  crash(): void {
    this.#process?.incarnation.end()
    this.#process = undefined
    this.#parts.network.setUp(this.name, false)
    this.disk.crash()
  }

  /** Starts a new process, after powering the machine on or killing the running process. */
  restart(): Platform {
    this.kill()
    const { scheduler, network, log } = this.#parts
    network.setUp(this.name, true)
    this.#startCount += 1
    const random = this.#random.fork(`process ${this.#startCount}`)
    const incarnation = new Incarnation(this.name, scheduler)
    const metrics = new MetricRegistry()
    const platform: Platform = Object.freeze({
      clock: new SimulatedClock(incarnation, this.time),
      random,
      disk: new SimulatedDisk(incarnation, this.disk),
      network: network.networkOf(incarnation),
      workers: new SimulatedWorkers(incarnation, random.fork('workers'), this.#options.workers ?? {}),
      logger: log.loggerOf(incarnation),
      metrics,
    })
    this.#process = { incarnation, platform, metrics }
    return platform
  }
}
