import { fromLibc, type Libc } from './libc.ts'

/** Linux socket operations that Node lacks. */
export interface SocketCalls {
  /**
   * Sends with `MSG_MORE`, so that the bytes share a packet with the next write. Returns the number of bytes sent, or 0
   * on any error.
   */
  sendAhead(socket: number, bytes: Uint8Array): number
  /**
   * Switches a same-host connection from BBR to Reno. BBR paces packets with timers, which halves throughput where
   * there is no congestion. Other algorithms are left alone, and a failure is ignored.
   */
  stopPacing(socket: number): void
}

const MSG_MORE = 0x8000
const IPPROTO_TCP = 6
const TCP_CONGESTION = 13
const ALGORITHM_NAME_BYTES = 16

export const socketCalls = fromLibc(bind)

function bind(libc: Libc): SocketCalls {
  const send = libc.func('int64_t send(int, const uint8_t *, size_t, int)')
  const getsockopt = libc.func('int getsockopt(int, int, int, uint8_t *, uint32_t *)')
  const setsockopt = libc.func('int setsockopt(int, int, int, const char *, uint32_t)')
  return {
    sendAhead: (socket, bytes) => Math.max(0, Number(send(socket, bytes, bytes.length, MSG_MORE))),
    stopPacing(socket) {
      const name = Buffer.alloc(ALGORITHM_NAME_BYTES)
      getsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, name, Uint32Array.of(name.length))
      if (name.toString('latin1').startsWith('bbr')) setsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, 'reno', 4)
    },
  }
}
