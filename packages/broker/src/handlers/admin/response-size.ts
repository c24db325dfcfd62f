/**
 * The maximum size of a fetch response, even if the request allows more. Consumers ask for 50 MB, but 8 MB keep a
 * connection just as busy. At least one complete batch is always returned.
 */
export const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

/** A consumer whose unsent responses hold too much memory gets an empty response after this time, or its own maximum wait. */
export const MEMORY_BACKOFF_MS = 500
