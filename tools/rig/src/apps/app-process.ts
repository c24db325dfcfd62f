import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process'
import { delimiter } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { adopt, lastLines } from '../child-program.ts'
import { loadBuildScript } from '../ottla-program.ts'
import { ToolError } from '../tool-error.ts'
import { workspaceFolder } from '../workspace.ts'

const OUTPUT_CHARS_MAX = 256 * 1024
const STOP_MS_MAX = 90_000

/** A user's application as a process that runs until it is stopped or killed. */
export class AppProcess {
  readonly name: string
  /** The tail of the process's stdout and stderr. */
  output = ''
  readonly #child: ChildProcess
  readonly #exited: Promise<void>
  #hasExited = false

  constructor(name: string, file: string, args: readonly string[], options: Pick<SpawnOptions, 'cwd' | 'env'> = {}) {
    this.name = name
    this.#child = spawn(file, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] })
    adopt(this.#child)
    const keep = (chunk: unknown) => {
      this.output = (this.output + String(chunk)).slice(-OUTPUT_CHARS_MAX)
    }
    this.#child.stdout!.on('data', keep)
    this.#child.stderr!.on('data', keep)
    this.#child.on('error', keep)
    this.#exited = new Promise((resolve) => {
      this.#child.once('close', () => {
        this.#hasExited = true
        resolve()
      })
    })
  }

  get pid(): number {
    return this.#child.pid!
  }

  get isRunning(): boolean {
    return !this.#hasExited
  }

  requireAlive(): void {
    if (this.#hasExited) throw this.#createExitError('exited unexpectedly')
  }

  /** Waits until the process's output matches the pattern. */
  async printed(pattern: RegExp, withinMs: number): Promise<RegExpExecArray> {
    for (const startMs = performance.now(); performance.now() - startMs < withinMs; await delay(10)) {
      const match = pattern.exec(this.output)
      if (match !== null) return match
      this.requireAlive()
    }
    throw new Error(`${this.name} has not printed ${pattern} within ${withinMs} ms:\n${lastLines(this.output, 30)}`)
  }

  /** Sends SIGTERM and rejects unless the process exits cleanly. For a JVM, that is exit code 143. */
  async stop(): Promise<void> {
    this.requireAlive()
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_MS_MAX)
    this.#child.kill('SIGTERM')
    await this.#exited
    clearTimeout(timer)
    const { exitCode, signalCode } = this.#child
    if (exitCode === 0 || exitCode === 143 || signalCode === 'SIGTERM') return
    throw this.#createExitError('stopped')
  }

  kill(): Promise<void> {
    this.#child.kill('SIGKILL')
    return this.#exited
  }

  #createExitError(event: string): Error {
    const { exitCode, signalCode } = this.#child
    return new Error(`${this.name} ${event} with ${exitCode ?? signalCode}:\n${lastLines(this.output, 30)}`)
  }
}

/** Compiles these workspace packages and their dependencies, or all packages, for programs that run without a bundler. */
export async function compile(...members: string[]): Promise<void> {
  // The test runner has compiled everything.
  if (process.env.OTTLA_TEST_BUILT?.split(delimiter).includes(workspaceFolder())) return
  const code = await (await loadBuildScript()).compile(members, ['--checkers', '1'])
  if (code !== 0) throw new ToolError(`${members.join(', ') || 'the workspace'} does not compile; see the errors above`)
}
