import { MemoryPool } from '@ottla/platform'

/** The buffer pool for large responses of all connections. A reader may return a response's buffer when it is done. */
export const responseMemory = new MemoryPool(8 * 1024 * 1024)

/**
 * The most bytes of records with which a response still fits into the pool. Larger responses need new memory each time,
 * which slows a consumer down by a third.
 */
export const POOLED_RECORD_BYTES = 8_000_000
