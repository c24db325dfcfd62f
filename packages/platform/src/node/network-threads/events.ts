import type { ConnectOptions, Endpoint, NetworkErrorKind } from '../../network.ts'
import type { TlsServerOptions } from '../../tls.ts'
import type { Payload } from './channel.ts'
import type { Loan } from './loans.ts'

/** What the main thread tells a network thread. The second field is the id of a socket, or for `tls` of a listener. */
export type Command =
  | [kind: 'tls', listenerId: number, options: TlsServerOptions]
  | [kind: 'adopt', id: number, frameBytesMax: number, descriptor: number, tlsListenerId: number | undefined]
  | [kind: 'connect', id: number, frameBytesMax: number, options: ConnectOptions]
  | [kind: 'write', id: number, parts: (Payload | Loan)[]]
  | [kind: 'credit', id: number, sizeBytes: number]
  | [kind: 'bulk' | 'release' | 'pause' | 'resume' | 'end' | 'destroy', id: number]

/** Cells of shared memory, which only the network thread writes. */
export interface SharedState {
  /** The thread closes the descriptors that it has adopted, even if it dies. The others are still the main thread's. */
  readonly lastAdoptedId: Float64Array
  /** 1 once the thread has loaded the code that reads a `Loan`. */
  readonly canBorrow: Uint8Array
}

export type ReadReport = [
  kind: 'read',
  id: number,
  frames: Payload[],
  notes: unknown[],
  readBytes: number,
  heldBytes: number,
  announcedBytes: number,
  invalidLength: number | undefined,
]

/** What a network thread reports about a socket. */
export type Report =
  | ReadReport
  | [kind: 'connected', id: number, remote: Endpoint, local: Endpoint]
  | [kind: 'secured', id: number, certificate: Uint8Array | undefined]
  | [kind: 'flushed', id: number, sizeBytes: number]
  | [kind: 'ended', id: number]
  | [kind: 'closed', id: number, failure: { kind: NetworkErrorKind; message: string; code: unknown } | undefined]

/**
 * How far a thread reads ahead of the main thread on one socket. A pause takes a moment to arrive, so this bounds the
 * memory beyond the broker's limits. Only a connection that has logged in and carries records gets the larger window.
 */
export const WINDOW_BYTES = 64 * 1024
export const BULK_WINDOW_BYTES = 1024 * 1024
