import type { Readable } from 'node:stream'
import { type Clock, nextTurn } from '@ottla/platform'
import { corruptObject, RemoteStorageError } from '../errors.ts'
import { allocate, type ByteRange } from './object-store.ts'
import { TURN_BYTES } from './request-bodies.ts'

/** Only manifests and indexes are read as whole objects, and none of them comes near this size. */
const WHOLE_OBJECT_BYTES_MAX = 256 * 1024 * 1024
const BODY_ATTEMPTS = 3
const TIMER_MS_MAX = 2 ** 31 - 1

export interface CallOptions {
  readonly clock: Clock
  readonly timeoutMs: number
  /** What the call does, for example "read a/b.log". */
  readonly action: string
  readonly signal: AbortSignal | undefined
  /** Converts an error of the cloud provider's SDK. */
  readonly translate: (error: unknown) => RemoteStorageError
}

/** Runs a call to a cloud store with a time limit, and converts its error. */
export async function callStore<T>(options: CallOptions, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const { clock, timeoutMs, action, signal, translate } = options
  signal?.throwIfAborted()
  // `AbortSignal.any` would leak memory for each call if the caller's signal lives as long as the broker.
  const controller = new AbortController()
  const forward = () => controller.abort(signal?.reason)
  signal?.addEventListener('abort', forward)
  const timer = clock.setTimer(Math.min(timeoutMs, TIMER_MS_MAX), () =>
    controller.abort(new RemoteStorageError('unavailable', `cannot ${action}: no response within ${timeoutMs} ms`)),
  )
  try {
    return await call(controller.signal)
  } catch (error) {
    controller.signal.throwIfAborted()
    throw error instanceof RemoteStorageError ? error : translate(error)
  } finally {
    timer.cancel()
    signal?.removeEventListener('abort', forward)
  }
}

interface BodyOptions {
  readonly clock: Clock
  readonly key: string
  readonly range: ByteRange | undefined
  /** The response's Content-Length. */
  readonly declaredBytes: number | undefined
}

/** Downloads an object or a range. The SDKs retry only until the headers have arrived, so this retries a cut body. */
export async function download(
  options: Omit<BodyOptions, 'declaredBytes'>,
  signal: AbortSignal,
  request: () => Promise<{ readonly body: Readable; readonly declaredBytes: number | undefined }>,
): Promise<Uint8Array> {
  for (let attempt = 1; ; attempt += 1) {
    const { body, declaredBytes } = await request()
    try {
      const bytes = await readBody(body, { ...options, declaredBytes })
      if (bytes.length >= (declaredBytes ?? 0)) return bytes
      throw new Error(`the response ended after ${bytes.length} of ${declaredBytes} bytes`)
    } catch (error) {
      if (error instanceof RemoteStorageError || attempt === BODY_ATTEMPTS || signal.aborted) throw error
    }
  }
}

/** Reads a response body into one buffer. A server cannot make it allocate more than the caller asked for. */
async function readBody(body: Readable, { clock, key, range, declaredBytes }: BodyOptions): Promise<Uint8Array> {
  const sizeBytes = declaredBytes ?? range?.sizeBytes
  if (sizeBytes === undefined || sizeBytes > (range?.sizeBytes ?? WHOLE_OBJECT_BYTES_MAX)) {
    body.destroy()
    if (sizeBytes !== undefined && range === undefined) throw corruptObject(key, `it has ${sizeBytes} bytes`)
    const problem = sizeBytes === undefined ? 'sent no Content-Length' : 'ignored the requested range'
    throw new RemoteStorageError('settings', `cannot read ${key}: the server ${problem}`)
  }
  const bytes = range?.target ?? allocate(sizeBytes)
  let position = 0
  let turnPosition = 0
  for await (const piece of body as AsyncIterable<Uint8Array>) {
    bytes.set(piece, position)
    position += piece.length
    if (position - turnPosition < TURN_BYTES) continue
    // Node would otherwise read up to 2 MiB from each socket before it handles the next produce request.
    await nextTurn(clock)
    turnPosition = position
  }
  return bytes.subarray(0, position)
}

/** Describes a network error. If a host has several addresses, Node reports an error that has only a code. */
export function describeFailure(error: unknown): string {
  const { message, code } = error as { message?: string; code?: string }
  return message?.split('\n')[0] || code || String(error)
}
