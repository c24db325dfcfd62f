import { type ChildProcess, spawn } from 'node:child_process'
import type { SeedResult, SeedRunner } from './sweep.ts'

/** The message that asks a worker process to run a seed. The worker responds with a `SeedResult`. */
export interface SeedRequest {
  readonly workload: string
  readonly seed: number
}

/**
 * The time limit of a seed. A seed that runs this long is assumed to be in an endless loop, even at low priority on a
 * busy machine. The minutes are counted by a repeating timer, so a suspension of the sweep counts as one at most.
 */
const SEED_MINUTES_MAX = 30
const STDERR_LENGTH_MAX = 10_000

/**
 * Runs seeds in a child process. A failed assertion in a simulated broker ends that process, as it would end a real one. The seed
 * then counts as failed, and the next one gets a new process.
 */
export class WorkerProcess implements SeedRunner {
  readonly #nodeArguments: readonly string[]
  #child: ChildProcess | undefined
  #onResult: ((result: SeedResult) => void) | undefined

  constructor(nodeArguments: readonly string[]) {
    this.#nodeArguments = nodeArguments
  }

  run(workload: string, seed: number): Promise<SeedResult> {
    this.#child ??= this.#start()
    const child = this.#child
    return new Promise((resolve) => {
      let minutes = 0
      const timer = setInterval(() => {
        minutes += 1
        if (minutes === SEED_MINUTES_MAX) child.kill('SIGKILL')
      }, 60_000)
      this.#onResult = (result) => {
        clearInterval(timer)
        this.#onResult = undefined
        resolve(result)
      }
      child.send({ workload, seed } satisfies SeedRequest)
    })
  }

  close(): void {
    this.#child?.kill('SIGKILL')
  }

  #start(): ChildProcess {
    const child = spawn(process.execPath, this.#nodeArguments, { stdio: ['ignore', 'inherit', 'pipe', 'ipc'] })
    let stderr = ''
    const note = (text: unknown) => {
      stderr = `${stderr}${text}`.slice(-STDERR_LENGTH_MAX)
    }
    child.stderr?.on('data', note)
    // Only record the error here. The 'close' event follows and reports the failure.
    child.on('error', note)
    child.on('message', (result) => this.#onResult?.(result as SeedResult))
    child.on('close', (code, signal) => {
      this.#child = undefined
      this.#onResult?.({
        cpuMs: 0,
        failure: `the worker process ended with ${signal ?? `exit code ${code}`}\n${stderr}`,
      })
    })
    return child
  }
}
