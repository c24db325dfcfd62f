/**
 * The most that one answer to a fetch holds, whatever was asked for: the limits of a request are upper ones, and consumers
 * ask for 50 MB where 8 MB keep the connection just as busy. At least one whole batch is given all the same.
 */
export const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

/** A consumer whose unsent responses hold too much memory gets an empty response after this time, or its own maximum wait. */
export const MEMORY_BACKOFF_MS = 500
