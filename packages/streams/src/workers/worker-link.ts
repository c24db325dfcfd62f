import type { Worker } from 'node:worker_threads'
import { startModuleThread } from '@ottla/platform/node'
import type { CloseOptions } from '../app/kafka-streams.ts'
import type { StreamsState } from '../app/listeners.ts'
import { StreamsError } from '../errors.ts'
import { type FromWorker, fromPlainError, type ToWorker, type WorkerData, type WorkerRequest } from './messages.ts'

export interface WorkerModule {
  readonly path: string | URL
  readonly execArgv: readonly string[] | undefined
}

export interface LinkEvents {
  onChange(): void
  onFailed(error: unknown): void
}

/** The main thread's handle on one worker. */
export class WorkerLink {
  state: StreamsState = 'created'
  readonly #worker: Worker
  readonly #events: LinkEvents
  readonly #exited: Promise<void>
  readonly #pending = new Map<number, { resolve(result: unknown): void; reject(error: unknown): void }>()
  #nextId = 0
  #isClosing = false
  /** The reason why the worker no longer responds. */
  #end: unknown

  constructor({ path, execArgv }: WorkerModule, data: WorkerData, events: LinkEvents) {
    this.#events = events
    this.#worker = startModuleThread(path, { data, execArgv, expected: 'a result of streamsWorker()' })
    this.#worker.on('message', (message: FromWorker) => this.#receive(message))
    this.#worker.on('error', (error) => {
      this.#end ??= error
      events.onFailed(error)
    })
    this.#exited = new Promise((resolve) => {
      this.#worker.once('exit', (code) => {
        this.#end ??= new StreamsError('state', `worker ${data.index} has ended with code ${code}`)
        for (const { reject } of this.#pending.values()) reject(this.#end)
        if (!this.#isClosing || code !== 0) events.onFailed(this.#end)
        resolve()
      })
    })
  }

  ask<R>(request: WorkerRequest): Promise<R> {
    return new Promise((resolve, reject) => {
      if (this.#end !== undefined) return reject(this.#end)
      const id = this.#nextId++
      this.#worker.postMessage({ ...request, id } satisfies ToWorker)
      this.#pending.set(id, { resolve, reject })
    })
  }

  close({ leaveGroup = false }: CloseOptions): Promise<void> {
    this.#isClosing = true
    this.#worker.postMessage({ kind: 'close', leaveGroup } satisfies ToWorker)
    return this.#exited
  }

  #receive(message: FromWorker): void {
    if (message.kind === 'state') {
      this.state = message.state
      if (message.error !== undefined) this.#events.onFailed(fromPlainError(message.error))
      else if (message.state === 'stopped' && !this.#isClosing) {
        this.#events.onFailed(new StreamsError('state', 'a worker has closed its own instance'))
      }
      this.#events.onChange()
      return
    }
    const { resolve, reject } = this.#pending.get(message.id)!
    this.#pending.delete(message.id)
    if (message.kind === 'result') resolve(message.result)
    else reject(fromPlainError(message.error))
  }
}
