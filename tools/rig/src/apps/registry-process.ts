import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { adopt, lastLines } from '../child-program.ts'
import { ottlaFile } from '../ottla-program.ts'

const READY_WITHIN_MS = 60_000

/** A schema registry process that can be killed, paused and restarted on the same port. */
export class RegistryProcess {
  readonly url: string
  readonly #args: readonly string[]
  readonly #program: string
  #child: ChildProcess | undefined
  #output = ''

  /** `program` is the `bin/ottla.js` to run. Defaults to this workspace's build. */
  constructor(bootstrap: string, port: number, program = ottlaFile()) {
    this.#program = program
    this.url = `http://127.0.0.1:${port}`
    this.#args = ['schema-registry', 'start', '--bootstrap-server', bootstrap, '--listen', `127.0.0.1:${port}`]
  }

  /** The registry's last lines of output. */
  get output(): string {
    return lastLines(this.#output, 20)
  }

  get pid(): number {
    if (this.#child?.pid === undefined) throw new Error(`${this.url} is not running`)
    return this.#child.pid
  }

  /** The URL of the leader that this registry logged most recently. */
  get leaderUrl(): string | undefined {
    return [...this.#output.matchAll(/"leader":"([^"]+)"/g)].at(-1)?.[1]
  }

  /** Starts the registry and waits until it responds. */
  async start(): Promise<void> {
    const child = spawn(process.execPath, [this.#program, ...this.#args], { stdio: ['ignore', 'pipe', 'pipe'] })
    adopt(child)
    this.#child = child
    const ready = new Promise<void>((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new Error(`${this.url} was not ready in time:\n${this.output}`)),
        READY_WITHIN_MS,
      )
      const keep = (chunk: Buffer) => {
        this.#output = (this.#output + chunk.toString()).slice(-64 * 1024)
        if (!this.#output.includes('schema registry on ')) return
        clearTimeout(timer)
        resolve()
      }
      this.#output = ''
      child.stdout.on('data', keep)
      child.stderr.on('data', keep)
      child.once('exit', (code) => {
        clearTimeout(timer)
        reject(new Error(`${this.url} ended with ${code}:\n${this.output}`))
      })
    })
    await ready
  }

  /** Freezes the process until `resume`, like a virtual machine during a migration. */
  pause(): void {
    this.#child?.kill('SIGSTOP')
  }

  resume(): void {
    this.#child?.kill('SIGCONT')
  }

  /** Kills the process to simulate a crash. */
  async kill(): Promise<void> {
    const child = this.#child
    this.#child = undefined
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
    const exited = once(child, 'exit')
    child.kill('SIGKILL')
    await exited
  }
}
