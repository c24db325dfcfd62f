import { on, once } from 'node:events'
import type { MessagePort, Worker } from 'node:worker_threads'
import { type Logger, letGo } from '@ottla/platform'
import { MessageChannel, startModuleThread } from '@ottla/platform/node'
import { RemoteStorageError } from '../errors.ts'
import {
  allocate,
  type ByteRange,
  type ObjectContent,
  type ObjectEntry,
  type ObjectStore,
} from '../objects/object-store.ts'
import { type FromStore, type StoreCall, type ToStore, unpackError } from './messages.ts'

/** A small young generation is collected often, which frees the buffers of socket reads early. */
const resourceLimits = { maxYoungGenerationSizeMb: 3 }

type Thread = Pick<Worker, 'postMessage' | 'terminate'>

/**
 * A store that runs on another thread. Each call of the AWS SDK takes milliseconds of CPU time, and its buffers cause full
 * garbage collections. On the broker's thread, both would delay produce requests.
 */
export class ThreadedObjectStore implements ObjectStore {
  readonly location: string
  #thread: Thread | undefined

  /** Starts a build of `s3-thread.ts`. An uncaught error in it is a bug, which ends the process as on the main thread. */
  static async start(module: URL, settings: ReadonlyMap<string, string>, logger: Logger): Promise<ThreadedObjectStore> {
    const options = { data: new Map(settings), expected: 'an object store', resourceLimits, isBackground: true }
    const thread = startModuleThread(module, { ...options, execArgv: [] })
    const [location] = await once(thread, 'message')
    thread.on('message', ({ error, message }) => logger.warn({ error: unpackError(error) }, message))
    thread.unref()
    return new ThreadedObjectStore(thread, location)
  }

  constructor(thread: Thread, location: string) {
    this.#thread = thread
    this.location = location
  }

  put(key: string, content: ObjectContent, signal?: AbortSignal): Promise<void> {
    if (content instanceof Uint8Array) return this.#call({ method: 'put', key, bytes: copy(content) }, signal)
    return this.#call({ method: 'put', key }, signal, content[Symbol.asyncIterator]())
  }

  create(key: string, bytes: Uint8Array, signal?: AbortSignal): Promise<boolean> {
    return this.#call({ method: 'create', key, bytes: copy(bytes) }, signal)
  }

  async get(key: string, wanted?: ByteRange, signal?: AbortSignal): Promise<Uint8Array> {
    if (wanted === undefined) return this.#call({ method: 'get', key }, signal)
    const { target, ...range } = wanted
    const bytes = await this.#call<Uint8Array>({ method: 'get', key, range }, signal)
    if (target === undefined) return bytes
    // After an abort, the caller may have reused the target.
    signal?.throwIfAborted()
    const filled = target.subarray(0, bytes.length)
    filled.set(bytes)
    letGo(bytes.buffer as ArrayBuffer)
    return filled
  }

  delete(key: string, signal?: AbortSignal): Promise<void> {
    return this.#call({ method: 'delete', key }, signal)
  }

  abortUploads(key: string, signal?: AbortSignal): Promise<void> {
    return this.#call({ method: 'abortUploads', key }, signal)
  }

  list(prefix: string, signal?: AbortSignal): AsyncIterable<ObjectEntry> {
    return this.#exchange({ method: 'list', key: prefix }, signal)
  }

  close(): void {
    void this.#thread?.terminate()
    this.#thread = undefined
  }

  async #call<T>(call: StoreCall, signal?: AbortSignal, pieces?: AsyncIterator<Uint8Array>): Promise<T> {
    return (await this.#exchange(call, signal, pieces).next()).value as T
  }

  /** Yields the entries of a listing, and returns the call's result. It fails only after the store has cleaned up. */
  async *#exchange(
    call: StoreCall,
    signal?: AbortSignal,
    pieces?: AsyncIterator<Uint8Array>,
  ): AsyncGenerator<ObjectEntry, unknown> {
    signal?.throwIfAborted()
    const port = this.#open(call)
    const abort = () => port.postMessage({ type: 'abort' } satisfies ToStore)
    let contentError: unknown
    signal?.addEventListener('abort', abort)
    try {
      for await (const [message] of on(port, 'message', { close: ['close'] }) as AsyncIterable<[FromStore]>) {
        if (message.type === 'done') return message.result
        if (message.type === 'failed') throw contentError ?? signal?.reason ?? unpackError(message.error)
        if (message.entry !== undefined) yield message.entry
        await sendNext(port, pieces).catch((error: unknown) => {
          contentError = error
          abort()
        })
      }
      throw signal?.reason ?? new RemoteStorageError('unavailable', 'remote storage is closed')
    } finally {
      signal?.removeEventListener('abort', abort)
      // The caller may have left the listing before its end.
      if (call.method === 'list') abort()
      port.close()
    }
  }

  #open(call: StoreCall): MessagePort {
    const { port1, port2: port } = new MessageChannel()
    if (this.#thread === undefined) port.close()
    else this.#thread.postMessage({ ...call, port }, call.bytes ? [port, call.bytes.buffer as ArrayBuffer] : [port])
    return port1
  }
}

async function sendNext(port: MessagePort, pieces: AsyncIterator<Uint8Array> | undefined): Promise<void> {
  const next = await pieces?.next()
  if (next === undefined || next.done) return port.postMessage({ type: 'next' } satisfies ToStore)
  const piece = copy(next.value)
  port.postMessage({ type: 'next', piece } satisfies ToStore, [piece.buffer as ArrayBuffer])
}

/** Copies bytes into memory that can be transferred. Cloning a view would copy the whole buffer behind it. */
function copy(bytes: Uint8Array): Uint8Array {
  const own = bytes.length === 0 ? new Uint8Array(0) : allocate(bytes.length)
  own.set(bytes)
  return own
}
