import { MemoryPool } from '@ottla/platform'

/** The buffer pool for large responses of all connections. A reader may return a response's buffer when it is done. */
export const responseMemory = new MemoryPool(8 * 1024 * 1024)
