import { once } from 'node:events'
import { letGo } from '@ottla/platform'
import type { ObjectEntry, ObjectStore } from '../objects/object-store.ts'
import { type FromStore, type OpenedCall, packError, type ToStore } from './messages.ts'

export type ServedStore = Required<Pick<ObjectStore, OpenedCall['method']>>

/** Runs a call of a `ThreadedObjectStore`. Each result of the store's `get` must have its own memory, which is transferred. */
export async function serveCall(store: ServedStore, call: OpenedCall): Promise<void> {
  const { port } = call
  const controller = new AbortController()
  port.on('message', ({ type }: ToStore) => type === 'abort' && controller.abort())
  try {
    const result = await run(store, call, controller.signal)
    const transferred = result instanceof Uint8Array ? [result.buffer as ArrayBuffer] : []
    port.postMessage({ type: 'done', result } satisfies FromStore, transferred)
  } catch (error) {
    port.postMessage({ type: 'failed', error: packError(error) } satisfies FromStore)
  }
}

async function run(store: ServedStore, call: OpenedCall, signal: AbortSignal): Promise<unknown> {
  const { method, key, bytes, range } = call
  if (method === 'put') return store.put(key, bytes ?? receivePieces(call, signal), signal)
  if (method === 'create') return store.create(key, bytes!, signal)
  if (method === 'get') return store.get(key, range, signal)
  if (method !== 'list') return store[method](key, signal)
  for await (const entry of store.list(key, signal)) await waitForNext(call, signal, entry)
  return undefined
}

async function* receivePieces(call: OpenedCall, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  for (let piece = await waitForNext(call, signal); piece !== undefined; piece = await waitForNext(call, signal)) {
    yield piece
    letGo(piece.buffer as ArrayBuffer)
  }
}

async function waitForNext({ port }: OpenedCall, signal: AbortSignal, entry?: ObjectEntry) {
  signal.throwIfAborted()
  port.postMessage({ type: 'wait', entry } satisfies FromStore)
  const [message] = (await once(port, 'message')) as [ToStore]
  // An abort must not look like the end of the content, or the store would complete a truncated object.
  if (message.type === 'abort') throw signal.reason
  return message.piece
}
