/**
 * The most bytes of records that a fetch response holds in memory, even if the request allows more. Records that are
 * sent straight from files do not count. At least one complete batch is always returned.
 */
export const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

/**
 * How long a Fetch waits before it gets an empty response, if the consumer's unsent responses already hold too much
 * memory. The request's own maximum wait applies if it is shorter.
 */
export const MEMORY_BACKOFF_MS = 500
