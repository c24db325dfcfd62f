/**
 * The maximum size of a fetch response, even if the request allows more. Consumers ask for 50 MB, but 8 MB keep a
 * connection just as busy. At least one complete batch is always returned.
 */
export const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

/**
 * How long a Fetch waits before it gets an empty response, if the consumer's unsent responses already hold too much
 * memory. The request's own maximum wait applies if it is shorter.
 */
export const MEMORY_BACKOFF_MS = 500
