import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { type ConnectionOptions, connect as connectTls } from 'node:tls'
import type { BrokerPlace, BrokerProgram } from './broker-program.ts'
import type { BrokerTarget } from './broker-target.ts'
import { adopt, lastLines } from './child-program.ts'
import { freePorts } from './free-port.ts'
import { apiVersionsGreeting } from './raw-connection.ts'
import { makeTemporaryFolder } from './temporary-folder.ts'
import { ToolError } from './tool-error.ts'

export function externalBroker(bootstrap: string): BrokerTarget {
  const match = /^(.+):(\d+)$/.exec(bootstrap)
  if (match === null) throw new ToolError(`--bootstrap takes HOST:PORT, not ${bootstrap}`)
  return { name: bootstrap, host: match[1]!, port: Number(match[2]), bootstrap }
}

export interface LaunchOptions {
  settings?: Readonly<Record<string, string>>
  /** The directory for data and logs. Defaults to a temporary directory that `dispose` removes. */
  folder?: string
  /** The parent of the temporary directory, which selects the disk. Defaults to the system's temporary directory. */
  parentFolder?: string
  ports?: readonly number[]
  /** The address that the broker listens on. Defaults to loopback. */
  host?: string
  /** The timeout for startup (until ApiVersions succeeds) and for shutdown. Defaults to one minute. */
  readyWithinMs?: number
  /** TLS options for the readiness check, if the first port uses TLS. */
  tls?: ConnectionOptions | undefined
}

/** A broker process that can be stopped, killed and restarted with the same directory and port. */
export class BrokerProcess implements BrokerTarget {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly bootstrap: string
  readonly folder: string
  /** The duration of the latest startup, from exec to the first ApiVersions response. */
  readyMs = 0
  readonly #program: BrokerProgram
  readonly #place: BrokerPlace
  readonly #isTemporary: boolean
  readonly #readyWithinMs: number
  readonly #tls: ConnectionOptions | undefined
  #child: ChildProcess | undefined
  #output = ''

  static async launch(program: BrokerProgram, options: LaunchOptions = {}): Promise<BrokerProcess> {
    const broker = new BrokerProcess(program, options.ports ?? (await freePorts(program.portCount)), options)
    try {
      await program.prepare(broker.#place)
      await broker.start()
    } catch (error) {
      await broker.dispose()
      throw error
    }
    return broker
  }

  private constructor(program: BrokerProgram, ports: readonly number[], options: LaunchOptions) {
    this.#program = program
    this.#isTemporary = options.folder === undefined
    this.folder = options.folder ?? makeTemporaryFolder('ottla-rig-', options.parentFolder)
    this.#place = { folder: this.folder, ports, settings: { ...program.settings, ...options.settings } }
    this.#readyWithinMs = options.readyWithinMs ?? 60_000
    this.#tls = options.tls
    this.name = program.name
    this.host = options.host ?? '127.0.0.1'
    this.port = ports[0]!
    this.bootstrap = `${this.host}:${this.port}`
  }

  get pid(): number {
    if (this.#child?.pid === undefined) throw new Error(`${this.name} is not running`)
    return this.#child.pid
  }

  get isRunning(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** The broker's last lines of output, for error messages. */
  get output(): string {
    return lastLines(this.#output, 30)
  }

  /** Starts the process and waits until it responds to ApiVersions. */
  async start(): Promise<void> {
    const { file, args, env } = this.#program.command(this.#place)
    const startedAt = performance.now()
    const child = spawn(file, args, {
      cwd: this.folder,
      env: env ?? process.env,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    adopt(child)
    this.#child = child
    this.#output = ''
    const keep = (chunk: Buffer) => {
      this.#output = (this.#output + chunk.toString()).slice(-64 * 1024)
    }
    child.stdout?.on('data', keep)
    child.stderr?.on('data', keep)
    let failure: Error | undefined
    child.once('error', (error) => {
      failure = error
    })
    while (!(await answersApiVersions(this.host, this.port, this.#tls))) {
      if (failure !== undefined) throw failure
      if (child.exitCode !== null || child.signalCode !== null) {
        throw new Error(
          `${this.name} ended with ${child.exitCode ?? child.signalCode} before it was ready:\n${this.output}`,
        )
      }
      if (performance.now() - startedAt > this.#readyWithinMs) {
        const seconds = this.#readyWithinMs / 1000
        throw new Error(`${this.name} did not answer ApiVersions within ${seconds} s:\n${this.output}`)
      }
      // Polling takes CPU time from the starting broker, so poll less often once the startup is too slow to be a
      // measurement.
      await delay(performance.now() - startedAt < 2_000 ? 5 : 50)
    }
    this.readyMs = performance.now() - startedAt
  }

  /** Sends SIGTERM and waits for the broker to exit. */
  async stop(): Promise<void> {
    await this.#end('SIGTERM')
  }

  /** Kills the broker with SIGKILL to simulate a crash. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL')
  }

  /** Waits for the broker to exit by itself and returns its exit code. */
  async ended(withinMs: number): Promise<number | null> {
    const child = this.#child
    if (child === undefined) throw new Error(`${this.name} is not running`)
    if (child.exitCode === null && child.signalCode === null) {
      await once(child, 'close', { signal: AbortSignal.timeout(withinMs) })
    }
    this.#child = undefined
    return child.exitCode
  }

  /** Kills the broker and removes its directory if it is temporary. */
  async dispose(): Promise<void> {
    if (this.#child !== undefined) await this.kill()
    if (this.#isTemporary) rmSync(this.folder, { recursive: true, force: true })
  }

  async #end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const child = this.#child
    if (child === undefined) return
    this.#child = undefined
    if (child.exitCode !== null || child.signalCode !== null) return
    const exited = once(child, 'exit')
    child.kill(signal)
    const timer = setTimeout(() => child.kill('SIGKILL'), this.#readyWithinMs)
    const [code, by] = await exited
    clearTimeout(timer)
    if (signal === 'SIGTERM' && by === 'SIGKILL') {
      throw new Error(`${this.name} did not stop within ${this.#readyWithinMs / 1000} s of SIGTERM`)
    }
    if (signal === 'SIGTERM' && code !== 0 && code !== 143 && by !== 'SIGTERM') {
      throw new Error(`${this.name} stopped with exit code ${code}:\n${this.output}`)
    }
  }
}

function answersApiVersions(host: string, port: number, tls: ConnectionOptions | undefined): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = tls === undefined ? connect({ host, port, noDelay: true }) : connectTls({ ...tls, host, port })
    socket.setTimeout(5_000, () => socket.destroy())
    socket.once('connect', () => socket.write(apiVersionsGreeting))
    socket.once('data', () => {
      resolve(true)
      socket.destroy()
    })
    socket.once('error', () => resolve(false))
    socket.once('close', () => resolve(false))
  })
}
