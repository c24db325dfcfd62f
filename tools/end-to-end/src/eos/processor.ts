import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { lastLines, runProgram, workspaceFolder } from '@ottla/rig'

export interface ProcessorOptions {
  readonly bootstrap: string
  readonly group: string
  readonly transactionalId: string
  readonly from: string
  readonly to: string
  /** Whether this is the first stage, which identifies its input records by position. */
  readonly isFirst: boolean
  readonly batch: number
  readonly sessionMs: number
  readonly transactionMs: number
}

const PYTHON = existsSync('/usr/bin/python3') ? '/usr/bin/python3' : 'python3'
const DRIVER = join(workspaceFolder(), 'tools', 'end-to-end', 'drivers', 'eos-processor.py')
const RESTART_MS = 100

/** Returns the reason why processors cannot run on this machine, or `undefined` if they can. */
export async function processorsAbsent(): Promise<string | undefined> {
  try {
    const { code } = await runProgram(PYTHON, ['-c', 'import confluent_kafka'])
    return code === 0 ? undefined : 'confluent-kafka is not installed (Debian: python3-confluent-kafka)'
  } catch {
    return 'there is no python3'
  }
}

/** A supervised processor. If its process dies, another one starts with the same ID. */
export class Processor {
  readonly #options: ProcessorOptions
  #child: ChildProcess | undefined
  readonly #zombies = new Set<ChildProcess>()
  #isStopping = false
  #said = ''
  /** The number of commits reported by this processor's current and previous processes. */
  committed = 0
  /** The number of processes that exited by themselves with an error. */
  gaveUp = 0

  constructor(options: ProcessorOptions) {
    this.#options = options
  }

  /** The processes' last lines of output. */
  get lastWords(): string {
    return lastLines(this.#said, 5)
  }

  start(): void {
    const child = spawn(PYTHON, [DRIVER, JSON.stringify(this.#options)], { stdio: ['ignore', 'pipe', 'pipe'] })
    this.#child = child
    child.stdout!.on('data', (chunk: Buffer) => {
      this.committed += chunk.toString().split('\n').length - 1
    })
    child.stderr!.on('data', (chunk: Buffer) => {
      this.#said = (this.#said + chunk.toString()).slice(-4_096)
    })
    child.once('exit', (code) => {
      this.#zombies.delete(child)
      if (this.#child !== child) return
      this.#child = undefined
      if (code !== null && code !== 0) this.gaveUp += 1
      setTimeout(() => {
        if (!this.#isStopping && this.#child === undefined) this.start()
      }, RESTART_MS)
    })
  }

  kill(): void {
    this.#child?.kill('SIGKILL')
  }

  /** Freezes the process and starts a replacement. Returns a function that resumes the old process as a zombie. */
  freeze(): () => void {
    const zombie = this.#child
    if (zombie === undefined) return () => undefined
    zombie.kill('SIGSTOP')
    this.#zombies.add(zombie)
    this.start()
    return () => void zombie.kill('SIGCONT')
  }

  /** Stops the processes gracefully, and kills those that exceed `withinMs`. */
  async stop(withinMs: number): Promise<void> {
    this.#isStopping = true
    for (const child of [...this.#zombies, this.#child]) {
      if (child === undefined || child.exitCode !== null || child.signalCode !== null) continue
      const exited = once(child, 'exit')
      child.kill('SIGCONT')
      child.kill('SIGTERM')
      const timer = setTimeout(() => child.kill('SIGKILL'), withinMs)
      await exited
      clearTimeout(timer)
    }
  }
}
