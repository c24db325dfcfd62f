/** Records, arrays and maps may nest this deep in one value. The limit also stops cyclic objects. */
export const DEPTH_MAX = 1000

/**
 * Nulls and empty records take no bytes, so the size of the input does not bound the decoded value. One value may have
 * `VALUES_FREE + VALUES_PER_BYTE * size` fields and items in total.
 */
export const VALUES_FREE = 100_000
export const VALUES_PER_BYTE = 8

/**
 * The maximum size of a default. Defaults of records can include other defaults, so a short schema could describe a
 * huge one.
 */
export const DEFAULT_BYTES_MAX = 1024 * 1024

/**
 * The maximum size of a value with defaults filled in. Every omitted field adds its default, so short JSON could
 * describe a huge value.
 */
export const FILLED_BYTES_MAX = 64 * 1024 * 1024

/** The maximum size of a decimal, because converting between bytes and digits takes more than linear time. */
export const DECIMAL_DIGITS_MAX = 1000
export const DECIMAL_BYTES_MAX = 512

export const TOO_DEEP = `the value is nested more than ${DEPTH_MAX} levels deep`
