import type { SocketHandlers } from './network.ts'

/**
 * Delivers `chunk` to a socket's handlers, copying it into the `receiveInto` buffer if there is one. Used when the
 * network cannot read into that buffer directly.
 */
export function receive(handlers: SocketHandlers, chunk: Uint8Array): void {
  if (handlers.receiveInto === undefined) {
    handlers.onData(chunk)
    return
  }
  let position = 0
  while (position < chunk.length) {
    const memory = handlers.receiveInto()
    const isWhole = position === 0 && chunk.length <= memory.length
    const part = isWhole ? chunk : chunk.subarray(position, position + memory.length)
    memory.set(part)
    position += part.length
    handlers.onData(memory.subarray(0, part.length))
  }
}
