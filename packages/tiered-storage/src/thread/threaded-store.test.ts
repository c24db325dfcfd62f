import { getEventListeners, once } from 'node:events'
import { expect, it, vi } from 'vitest'
import { missingObject, RemoteStorageError } from '../errors.ts'
import { piecesOf } from '../objects/object-store.ts'
import type { OpenedCall } from './messages.ts'
import { type ServedStore, serveCall } from './serve-call.ts'
import { ThreadedObjectStore } from './threaded-store.ts'

/** Both ends run on this thread, but they use real channels and transfers. */
function connect(served: Partial<ServedStore>): ThreadedObjectStore {
  const calls: OpenedCall[] = []
  const postMessage = (call: OpenedCall, transfer: unknown) => {
    calls.push(structuredClone(call, { transfer: transfer as ArrayBuffer[] }))
    void serveCall(served as ServedStore, calls.at(-1)!)
  }
  return new ThreadedObjectStore(
    { postMessage, terminate: async () => calls.map(({ port }) => port.close()).length },
    's3://b',
  )
}

function recordUploads() {
  const uploads: unknown[] = []
  const store = connect({
    async put(_key, content) {
      const bytes: number[] = []
      try {
        for await (const piece of piecesOf(content)) bytes.push(...piece)
        uploads.push(bytes)
      } catch (error) {
        uploads.push('aborted')
        throw error
      }
    },
  })
  return { store, uploads }
}

it('uploads views and streams that reuse their buffer, and leaves the memory with the caller', async () => {
  const { store, uploads } = recordUploads()
  const { signal } = new AbortController()
  const buffer = Uint8Array.of(7, 8)
  async function* pieces() {
    for (const size of [2, 0, 1]) yield buffer.fill(size).subarray(0, size)
  }
  for (const content of [buffer.subarray(1), new Uint8Array(0), pieces()]) await store.put('k', content, signal)
  expect(uploads).toEqual([[8], [], [2, 2, 1]])
  expect(getEventListeners(signal, 'abort')).toEqual([])
})

it.each(['fails', 'is aborted'])('never completes an upload whose content %s', async (how) => {
  const { store, uploads } = recordUploads()
  const [controller, reason] = [new AbortController(), new Error('no')]
  async function* pieces() {
    yield Uint8Array.of(1)
    if (how === 'fails') throw reason
    controller.abort(reason)
  }
  await expect(store.put('k', pieces(), controller.signal)).rejects.toBe(reason)
  expect(uploads).toEqual(['aborted'])
})

it('reads objects and short ranges, into the target if there is one', async () => {
  const store = connect({ get: async (_key, range) => Uint8Array.of(1, 2, 3).subarray(range?.position) })
  const target = new Uint8Array(3)
  expect(await store.get('k')).toEqual(Uint8Array.of(1, 2, 3))
  expect(await store.get('k', { position: 3, sizeBytes: 3 })).toHaveLength(0)
  expect(await store.get('k', { position: 1, sizeBytes: 3, target })).toEqual(Uint8Array.of(2, 3))
  expect(target).toEqual(Uint8Array.of(2, 3, 0))
})

it('passes on results, and errors with their kind', async () => {
  const store = connect({
    create: async (_key, bytes) => bytes[0] === 1,
    delete: (key) => Promise.reject(missingObject(key)),
    abortUploads: () => Promise.reject(new TypeError('a bug')),
  })
  expect(await Promise.all([0, 1].map((byte) => store.create('k', Uint8Array.of(byte))))).toEqual([false, true])
  await expect(store.delete('k')).rejects.toStrictEqual(new RemoteStorageError('not-found', missingObject('k').message))
  await expect(store.abortUploads('k')).rejects.toStrictEqual(new Error('a bug'))
})

it.each([2, 5])('ends a listing of three objects of which the caller wants %i', async (count) => {
  const onEnd = vi.fn()
  const store = connect({
    async *list(prefix) {
      try {
        for (const name of 'abc') yield { key: prefix + name, sizeBytes: 1, modifiedMs: 2 }
      } finally {
        onEnd()
      }
    },
  })
  const keys: string[] = []
  for await (const { key } of store.list('p')) if (keys.push(key) === count) break
  expect(keys).toEqual(['pa', 'pb', 'pc'].slice(0, count))
  await vi.waitFor(() => expect(onEnd).toHaveBeenCalled(), { timeout: 30_000 })
})

it('ends a call that hangs when it is aborted or the store is closed', async () => {
  const store = connect({ delete: (_key, signal) => once(signal!, 'abort').then(() => signal!.throwIfAborted()) })
  const controller = new AbortController()
  const [aborted, closed] = [store.delete('k', controller.signal), store.delete('k')]
  controller.abort('reason')
  await expect(aborted).rejects.toBe('reason')
  store.close()
  await expect(closed).rejects.toMatchObject({ kind: 'unavailable' })
  await expect(store.delete('k')).rejects.toMatchObject({ kind: 'unavailable' })
})
