import { StreamsError } from '../errors.ts'
import type { StreamsListeners, StreamsState } from './listeners.ts'

export interface LifecycleParts extends Pick<StreamsListeners, 'onStateChange'> {
  /** Releases all resources. Called once. */
  stop(options: { readonly leaveGroup: boolean }): Promise<void>
}

/** The state machine of an application. The first failure closes the application. */
export class Lifecycle {
  state: StreamsState = 'created'
  failure: { readonly error: unknown } | undefined
  readonly #parts: LifecycleParts
  readonly #listeners = new Set<() => void>()
  #closing: Promise<void> | undefined

  constructor(parts: LifecycleParts) {
    this.#parts = parts
  }

  get isClosing(): boolean {
    return this.#closing !== undefined
  }

  /** Runs the startup. Resolves if `close` interrupts it. If it fails, rejects after all resources are released. */
  async start(open: () => Promise<void>): Promise<void> {
    if (this.state !== 'created') throw new StreamsError('config', `an application that is ${this.state} cannot start`)
    try {
      const opening = open()
      this.update({ isRunning: false })
      await opening
    } catch (error) {
      if (this.isClosing && this.failure === undefined) return
      this.fail(error)
      await this.#closing
      throw error
    }
  }

  update({ isRunning }: { readonly isRunning: boolean }): void {
    const next = isRunning ? 'running' : 'rebalancing'
    this.#become(this.isClosing ? this.state : next)
  }

  fail(error: unknown): void {
    this.failure ??= { error }
    void this.close({ leaveGroup: false })
  }

  close(options: { readonly leaveGroup: boolean }): Promise<void> {
    if (this.#closing === undefined) {
      // Stopping is deferred by a microtask, so that `isClosing` is already true when it begins.
      this.#closing = Promise.resolve().then(() => this.#stop(options))
      this.#become('stopping')
    }
    return this.#closing
  }

  /**
   * Calls the listener on each update, even if the state is unchanged. Returns a function that removes the listener.
   */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  waitUntil(state: 'running' | 'stopped'): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = () => {
        if (this.state === state) resolve()
        else if (this.state === 'failed') reject(this.failure!.error)
        else if (this.state === 'stopped') reject(new StreamsError('state', 'the application has stopped'))
        else return
        stopListening()
      }
      const stopListening = this.onChange(check)
      check()
    })
  }

  async #stop(options: { readonly leaveGroup: boolean }): Promise<void> {
    try {
      await this.#parts.stop(options)
    } catch (error) {
      this.failure ??= { error }
    }
    this.#become(this.failure === undefined ? 'stopped' : 'failed')
  }

  #become(state: StreamsState): void {
    const before = this.state
    this.state = state
    try {
      if (before !== state) this.#parts.onStateChange?.(state, before)
    } catch (error) {
      this.fail(error)
    }
    for (const listener of [...this.#listeners]) listener()
  }
}
