/** Records, arrays and maps may nest this deep in one value. The limit also stops cyclic objects. */
export const DEPTH_MAX = 1000

/**
 * The number of fields and items allowed in a decoded Avro value regardless of its encoded size. The total limit is
 * `VALUES_FREE + VALUES_PER_BYTE * size`. It is needed because nulls and empty records take no bytes, so a small input
 * could decode to a huge value.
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
