import { type ChildProcess, fork } from 'node:child_process'
import { EventEmitter } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { PoolOptions, PoolWorker, WorkerRequest } from 'vitest/node'

/** The step of a run before its first test. Each later step has the id of a test, and lasts until the next test. */
export const SETUP = 'setup'

/** A worker of vitest that stays alive between runs, because importing the code costs more than most tests. */
export class TestProcess {
  /** The durations of the steps of the latest run. */
  readonly durationsMs = new Map<string, number>()
  step = SETUP
  #stepStartedMs = 0
  #child: ChildProcess | undefined

  get isAlive(): boolean {
    return this.#child !== undefined
  }

  /** Returns the worker for one run. A step that exceeds its limit ends the process. */
  lend({ distPath, env, execArgv }: PoolOptions, limitMsOf: (step: string) => number): PoolWorker {
    const wasAlive = this.isAlive
    const child = this.#child ?? this.#start(join(distPath, 'workers/forks.js'), env, execArgv)
    const events = new EventEmitter()
    const onExit = () => {
      // vitest does not call `stop` after an exit.
      clearInterval(timer)
      events.emit('exit')
    }
    const onMessage = (message: { mutatedStep?: string }) => {
      if (message.mutatedStep === undefined) events.emit('message', message)
      else this.#enter(message.mutatedStep)
    }
    const respond = (type: string) => events.emit('message', { type, __vitest_worker_response__: true })
    child.on('exit', onExit).on('message', onMessage)
    this.#enter(SETUP)
    this.durationsMs.clear()
    const timer = setInterval(() => {
      if (this.#nowMs() - this.#stepStartedMs > limitMsOf(this.step)) this.kill()
    }, 200)
    return {
      name: 'mutate',
      on: (event, listener) => events.on(event, listener),
      off: (event, listener) => events.off(event, listener),
      deserialize: (message) => message,
      send: (message: WorkerRequest) => {
        if (message.type === 'stop') respond('stopped')
        else if (message.type === 'start' && wasAlive) respond('started')
        else if (child.connected) child.send(message)
      },
      start: () => Promise.resolve(),
      stop: async () => {
        clearInterval(timer)
        child.off('exit', onExit).off('message', onMessage)
        this.#enter(this.step)
      },
    }
  }

  /** Ends the process, and the servers that its tests have started. */
  kill(): void {
    const pid = this.#child?.pid
    this.#child = undefined
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL')
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
    }
  }

  #start(program: string, env: PoolOptions['env'], execArgv: string[]): ChildProcess {
    const child = fork(program, { env, execArgv, stdio: 'ignore', serialization: 'advanced', detached: true })
    const onEnd = () => this.#child === child && this.kill()
    this.#child = child.on('exit', onEnd).on('error', onEnd)
    return child
  }

  #enter(step: string): void {
    const nowMs = this.#nowMs()
    this.durationsMs.set(this.step, nowMs - this.#stepStartedMs)
    this.step = step
    this.#stepStartedMs = nowMs
  }

  /** On Linux, this clock stops while the process waits for a core, so that a busy machine does not look like a hang. */
  #nowMs(): number {
    const file = `/proc/${this.#child?.pid}/schedstat`
    const waitedNs = existsSync(file) ? Number(readFileSync(file, 'utf8').split(' ')[1]) : 0
    return performance.now() - waitedNs / 1e6
  }
}
