import type { MessagePort } from 'node:worker_threads'
import { RemoteStorageError, type RemoteStorageErrorKind } from '../errors.ts'
import type { ByteRange, ObjectEntry } from '../objects/object-store.ts'

/** A call of a store on another thread. A `put` without bytes asks for its content piece by piece. */
export interface StoreCall {
  readonly method: 'put' | 'create' | 'get' | 'delete' | 'abortUploads' | 'list'
  readonly key: string
  readonly bytes?: Uint8Array
  readonly range?: ByteRange
}

/** Each call has a channel of its own, so messages need no ids, and the end of the thread closes all calls. */
export interface OpenedCall extends StoreCall {
  readonly port: MessagePort
}

/** The store's thread waits for a `next` after each `wait`, which limits the data that is queued between the threads. */
export type FromStore =
  | { readonly type: 'wait'; readonly entry?: ObjectEntry | undefined }
  | { readonly type: 'done'; readonly result: unknown }
  | { readonly type: 'failed'; readonly error: PackedError }

export type ToStore = { readonly type: 'next'; readonly piece?: Uint8Array } | { readonly type: 'abort' }

/** Cloning an error would lose its class and its kind. */
export interface PackedError {
  readonly kind: RemoteStorageErrorKind | undefined
  readonly message: string
  readonly stack: string | undefined
}

export function packError(error: unknown): PackedError {
  const { message, stack } = error instanceof Error ? error : new Error(String(error))
  return { kind: error instanceof RemoteStorageError ? error.kind : undefined, message, stack }
}

export function unpackError({ kind, message, stack }: PackedError): Error {
  return Object.assign(kind === undefined ? new Error(message) : new RemoteStorageError(kind, message), { stack })
}
