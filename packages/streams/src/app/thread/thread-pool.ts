import type { HostPartitions } from '../../runtime/instance-view.ts'
import { ShutdownRequested } from '../group/task-group.ts'
import type { Instance } from '../instance.ts'
import type { ThreadFailureResponse } from '../listeners.ts'
import type { LocalTask } from '../tasks/local-task.ts'
import { StreamThread } from './stream-thread.ts'

export interface PoolEvents {
  /** Called when threads, tasks or hosts have changed. */
  onChange(): void
  /** Called when the instance has to stop because of an error. */
  onFailed(error: unknown): void
}

interface Slot {
  thread: StreamThread
  ended: Promise<void>
  /** Set when the thread is asked to stop. */
  leaving: { readonly isForGood: boolean } | undefined
}

/** The delay before a thread is replaced, so that a record that always fails does not cause continuous rebalances. */
const REPLACEMENT_PAUSE_MS = 500

/** The stream threads of an instance. It starts, replaces and stops them. */
export class ThreadPool {
  hosts: readonly HostPartitions[] = []
  failedCount = 0
  readonly #instance: Instance
  readonly #events: PoolEvents
  /** The threads by their index, which is also part of the thread name, transactional id and group instance id. */
  readonly #slots = new Map<number, Slot>()

  constructor(instance: Instance, events: PoolEvents) {
    this.#instance = instance
    this.#events = events
  }

  get threads(): StreamThread[] {
    return [...this.#slots.values()].map(({ thread }) => thread)
  }

  get tasks(): LocalTask[] {
    return this.threads.flatMap(({ tasks }) => [...tasks.open.values()])
  }

  add(): string {
    let index = 1
    while (this.#slots.has(index)) index++
    const slot: Slot = { thread: this.#create(index), ended: Promise.resolve(), leaving: undefined }
    this.#slots.set(index, slot)
    slot.ended = this.#keepRunning(slot, index).catch(this.#events.onFailed)
    this.#changed()
    return slot.thread.name
  }

  async remove(): Promise<string | undefined> {
    const slot = [...this.#slots.values()].filter(({ leaving }) => leaving === undefined).at(-1)
    if (slot !== undefined) await stop(slot, true)
    return slot?.thread.name
  }

  async stopAll({ isForGood }: { readonly isForGood: boolean }): Promise<void> {
    await Promise.all([...this.#slots.values()].map((slot) => stop(slot, isForGood)))
  }

  #create(index: number): StreamThread {
    return new StreamThread(this.#instance, index, {
      onChange: () => this.#changed(),
      onHosts: (hosts) => {
        this.hosts = hosts
      },
    })
  }

  async #keepRunning(slot: Slot, index: number): Promise<void> {
    for (;;) {
      const response = await slot.thread.run().catch((error: unknown) => this.#respond(slot, error))
      const isForGood = slot.leaving?.isForGood ?? false
      await slot.thread.leave({ isForGood, stopsApplication: response === 'shutdown-application' })
      if (response === 'replace-thread') await this.#instance.client.clock.sleep(REPLACEMENT_PAUSE_MS)
      if (response !== 'replace-thread' || slot.leaving !== undefined) break
      slot.thread = this.#create(index)
    }
    this.#slots.delete(index)
    this.#changed()
  }

  #respond(slot: Slot, error: unknown): ThreadFailureResponse {
    const { logger, listeners } = this.#instance
    let response: ThreadFailureResponse = 'shutdown-client'
    this.failedCount++
    logger.error({ thread: slot.thread.name, error }, 'a stream thread has failed')
    try {
      if (!(error instanceof ShutdownRequested)) response = listeners.onFailure?.(error) ?? response
    } catch (cause) {
      logger.error({ error: cause }, 'onFailure has thrown; stopping the instance')
    }
    if (response !== 'replace-thread') this.#events.onFailed(error)
    return response
  }

  #changed(): void {
    const cached = this.tasks.filter(({ assigned, task }) => assigned.isActive && task.stores.size > 0)
    for (const { task } of cached) task.cacheRoom.maxBytes = this.#instance.settings.task.cacheMaxBytes / cached.length
    this.#events.onChange()
  }
}

function stop(slot: Slot, isForGood: boolean): Promise<void> {
  slot.leaving ??= { isForGood }
  slot.thread.stop()
  return slot.ended
}
