import net from 'node:net'
import type { Duplex } from 'node:stream'

/** The most plaintext that a TLS record holds. */
const RECORD_BYTES_MAX = 16 * 1024

const shared = new Uint8Array(RECORD_BYTES_MAX)

/** A `tls.TLSSocket` with its internal fields. */
interface WithInternals extends Duplex {
  readonly encrypted?: boolean
  readonly _parent?: unknown
  readonly _handle?: { useUserBuffer?(buffer: Uint8Array): void } | null
}

/**
 * Makes a TLS socket pass its plaintext to `onData` in a buffer that the next read of any socket overwrites. Otherwise
 * Node allocates a buffer for each record. Records that are decrypted while the socket is paused still arrive as `data`
 * events, in order.
 *
 * This is Node's `onread` option, which it ignores if TLS starts on an existing socket. Returns false, and changes
 * nothing, for other streams or if Node's internal fields are not as expected.
 */
export function decryptIntoSharedBuffer(socket: WithInternals, onData: (chunk: Uint8Array) => void): boolean {
  // Another kind of stream could deliver its bytes from inside the `onData` of a different socket.
  if (!socket.encrypted || !(socket._parent instanceof net.Socket)) return false
  const symbols = Object.getOwnPropertySymbols(socket)
  const buffer = symbols.find(({ description }) => description === 'kBuffer')
  const callback = symbols.find(({ description }) => description === 'kBufferCb')
  if (buffer === undefined || callback === undefined || socket._handle?.useUserBuffer === undefined) return false
  const onRead = (sizeBytes: number): boolean => {
    if (!socket.readableFlowing || socket.readableLength > 0) return socket.push(shared.slice(0, sizeBytes))
    onData(sizeBytes === RECORD_BYTES_MAX ? shared : shared.subarray(0, sizeBytes))
    return true
  }
  Object.assign(socket, { [buffer]: shared, [callback]: onRead })
  socket._handle.useUserBuffer(shared)
  return true
}
