import type { Platform } from '@ottla/platform'
import type { World } from '@ottla/platform/simulated'
import { MemoryObjectStore, type ObjectContent, type ObjectStore, RemoteStorageError } from '@ottla/tiered-storage'

export interface BucketRequest {
  readonly operation: 'put' | 'get' | 'delete'
  readonly key: string
  /** The platform of the process that sent the request. */
  readonly sender: Platform
}

export interface BucketFault {
  /** The time until the request takes effect, and the caller gets its response. */
  readonly delayMs?: number
  /**
   * With `fail` the request has no effect, and with `lose reply` it has, but the caller gets an error in both cases. With
   * `land late` the caller gets the error at once, and the request still takes effect after the delay.
   */
  readonly outcome?: 'fail' | 'lose reply' | 'land late' | undefined
}

const LATENCY_MS = 5

/** An object store for simulated brokers. A request that was sent takes effect even if its process is killed. */
export class FaultyBucket {
  /** Decides what happens to each request. */
  fault: (request: BucketRequest) => BucketFault | undefined = () => undefined
  readonly requestCounts = { put: 0, get: 0, delete: 0 }
  /** The number of requests that were sent and have not yet taken effect or failed. */
  pendingCount = 0
  readonly #world: World
  readonly #memory = new MemoryObjectStore()

  constructor(world: World) {
    this.#world = world
  }

  /** The objects by key. A test may damage them. */
  get objects(): MemoryObjectStore['objects'] {
    return this.#memory.objects
  }

  /** Returns the store as one process sees it. */
  connect(sender: Platform): ObjectStore {
    const { clock } = sender
    const memory = this.#memory
    const send = async <Result>(
      request: Omit<BucketRequest, 'sender'>,
      signal: AbortSignal | undefined,
      act: () => Promise<Result>,
    ) => {
      const { delayMs = LATENCY_MS, outcome } = this.fault({ ...request, sender }) ?? {}
      this.requestCounts[request.operation] += 1
      this.pendingCount += 1
      const done = this.#world.sleep(delayMs).then(() => (outcome === 'fail' ? undefined : act()))
      // Wait for the outcome on the process's own clock, so that a killed process never continues.
      const settled = Promise.allSettled([done])
      let hasLanded = false
      void settled.then(() => {
        hasLanded = true
        this.pendingCount -= 1
      })
      await clock.sleep(outcome === 'land late' ? LATENCY_MS : delayMs, signal)
      while (outcome === undefined && !hasLanded) await clock.sleep(1, signal)
      if (outcome !== undefined) throw new RemoteStorageError('unavailable', `${request.operation} ${request.key}: 503`)
      return (await done) as Result
    }
    return {
      location: 'a simulated bucket',
      async put(key, content, signal) {
        const bytes = await collect(content)
        await send({ operation: 'put', key }, signal, () => memory.put(key, bytes))
      },
      get: (key, range, signal) => send({ operation: 'get', key }, signal, () => memory.get(key, range)),
      delete: (key, signal) => send({ operation: 'delete', key }, signal, () => memory.delete(key)),
      list: (prefix) => memory.list(prefix),
    }
  }
}

async function collect(content: ObjectContent): Promise<Uint8Array> {
  if (content instanceof Uint8Array) return new Uint8Array(content)
  const pieces: Uint8Array[] = []
  for await (const piece of content) pieces.push(new Uint8Array(piece))
  return Buffer.concat(pieces)
}
