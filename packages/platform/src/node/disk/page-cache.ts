import { fromLibc, type Libc } from '../libc.ts'

/** Linux page cache operations that Node lacks: `mincore` and `sendfile` (docs/decisions/0014-native-code.md). */
export interface PageCache {
  /** Whether a range is cached. A gap of less than `SAMPLE_STEP_BYTES` inside a longer range may go unnoticed. */
  holds(descriptor: number, position: number, sizeBytes: number): boolean
  /** `sendfile`. Returns the bytes that the socket took: 0 when it is full, and on any error. */
  send(socket: number, descriptor: number, position: number, sizeBytes: number): number
}

const PROT_READ = 1
const MAP_SHARED = 1
const MAP_FAILED = -1
/**
 * The distance between the checked pages of a long range. Checking every page costs a fifth as much as sending it, and
 * the kernel reads and evicts the pages of a log in runs.
 */
const SAMPLE_STEP_BYTES = 256 * 1024

export const pageCache = fromLibc(bind)

function bind(libc: Libc): PageCache {
  const mmap = libc.func('int64_t mmap(int64_t, size_t, int, int, int, int64_t)')
  const munmap = libc.func('int munmap(int64_t, size_t)')
  const mincore = libc.func('int mincore(int64_t, size_t, uint8_t *)')
  const sendfile = libc.func('int64_t sendfile(int, int, int64_t *, size_t)')
  const pageBytes = Number(libc.func('int getpagesize()')())
  const offset = new BigInt64Array(1)
  const pages = new Uint8Array(SAMPLE_STEP_BYTES / pageBytes)
  const holdsAll = (address: number, count: number): boolean =>
    mincore(address, count * pageBytes, pages) === 0 && pages.lastIndexOf(0, count - 1) === -1
  const holdsSamples = (address: number, count: number): boolean => {
    // Start at the end, which is what a consumer that reads from the disk lacks.
    for (let page = count - 1; page > 0; page -= pages.length) {
      if (!holdsAll(address + page * pageBytes, 1)) return false
    }
    return holdsAll(address, 1)
  }
  return {
    holds(descriptor, position, sizeBytes) {
      if (sizeBytes === 0) return true
      const start = position - (position % pageBytes)
      const spanBytes = position + sizeBytes - start
      const count = Math.ceil(spanBytes / pageBytes)
      // The memory mapping is used only for `mincore` and is never read, so a truncated file or a bad disk cannot raise
      // SIGBUS.
      const address = Number(mmap(0, spanBytes, PROT_READ, MAP_SHARED, descriptor, start))
      if (address === MAP_FAILED) return false
      const isCached = count <= pages.length ? holdsAll(address, count) : holdsSamples(address, count)
      munmap(address, spanBytes)
      return isCached
    },
    send(socket, descriptor, position, sizeBytes) {
      offset[0] = BigInt(position)
      return Math.max(0, Number(sendfile(socket, descriptor, offset, sizeBytes)))
    },
  }
}
