import type { EventEmitter } from 'node:events'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import type { Endpoint } from '../../network.ts'

/**
 * Opens a stream to an address, for example through a proxy. The stream may still be connecting. With TLS, return the
 * plain stream: it is encrypted afterwards.
 */
export type StreamFactory = (address: StreamAddress) => Duplex | Promise<Duplex>

export interface StreamAddress extends Endpoint {
  /** Aborted when the connection attempt times out. */
  readonly signal: AbortSignal
}

/**
 * TCP keep-alive detects peers that have become unreachable. The delay is short enough for gateways that drop idle
 * connections after a few minutes.
 */
export const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelay: 120_000 } as const

export const openTcp: StreamFactory = ({ host, port }) =>
  net.connect({ host, port, allowHalfOpen: true, noDelay: true, ...KEEP_ALIVE })

/**
 * Waits until a stream is connected or its TLS handshake completes. Rejects with the stream's error or the signal's
 * reason.
 */
export function whenReady(stream: Duplex, event: 'connect' | 'secureConnect', signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const emitter: EventEmitter = stream
    const settle = (settled: () => void) => () => {
      emitter.off(event, onReady)
      emitter.off('close', onClose)
      signal.removeEventListener('abort', onAbort)
      settled()
    }
    const onReady = settle(resolve)
    const onClose = settle(() => reject(failure ?? new Error('closed before it was connected')))
    const onAbort = settle(() => {
      reject(signal.reason)
      stream.destroy()
    })
    let failure: Error | undefined
    // This listener is never removed, because an error may occur before the caller attaches its own.
    emitter.on('error', (error: Error) => {
      failure = error
    })
    emitter.on(event, onReady)
    emitter.on('close', onClose)
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort)
  })
}

/** Calls a stream factory and waits until its stream is connected. */
export async function openStream(factory: StreamFactory, address: StreamAddress): Promise<Duplex> {
  const { signal } = address
  const opening = Promise.resolve(factory(address))
  const stream = await new Promise<Duplex>((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason))
    opening.then(resolve, reject)
  })
  const { connecting, secureConnecting, encrypted } = stream as Duplex & Partial<Record<string, boolean>>
  if (secureConnecting || (connecting && encrypted)) await whenReady(stream, 'secureConnect', signal)
  else if (connecting) await whenReady(stream, 'connect', signal)
  else stream.on('error', () => undefined)
  return stream
}
