import { fromLibc, type Libc } from './libc.ts'

/** Linux page cache operations that Node lacks: `mincore` and `sendfile` (docs/decisions/0014-native-code.md). */
export interface PageCache {
  holds(descriptor: number, position: number, sizeBytes: number): boolean
  /** `sendfile`. Returns the bytes that the socket took: 0 when it is full, and on any error. */
  send(socket: number, descriptor: number, position: number, sizeBytes: number): number
}

const PROT_READ = 1
const MAP_SHARED = 1
const MAP_FAILED = -1

export const pageCache = fromLibc(bind)

function bind(libc: Libc): PageCache {
  const mmap = libc.func('int64_t mmap(int64_t, size_t, int, int, int, int64_t)')
  const munmap = libc.func('int munmap(int64_t, size_t)')
  const mincore = libc.func('int mincore(int64_t, size_t, uint8_t *)')
  const sendfile = libc.func('int64_t sendfile(int, int, int64_t *, size_t)')
  const pageBytes = Number(libc.func('int getpagesize()')())
  const offset = new BigInt64Array(1)
  let pages = Buffer.alloc(0)
  return {
    holds(descriptor, position, sizeBytes) {
      const start = position - (position % pageBytes)
      const spanBytes = position + sizeBytes - start
      const count = Math.ceil(spanBytes / pageBytes)
      if (pages.length < count) pages = Buffer.alloc(count)
      // The memory mapping is used only for `mincore` and is never read, so a truncated file or a bad disk cannot raise
      // SIGBUS.
      const address = mmap(0, spanBytes, PROT_READ, MAP_SHARED, descriptor, start)
      if (address === MAP_FAILED) return false
      const isKnown = mincore(address, spanBytes, pages) === 0
      munmap(address, spanBytes)
      return isKnown && !pages.subarray(0, count).includes(0)
    },
    send(socket, descriptor, position, sizeBytes) {
      offset[0] = BigInt(position)
      return Math.max(0, Number(sendfile(socket, descriptor, offset, sizeBytes)))
    },
  }
}
