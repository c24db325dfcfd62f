/** Returns a function that calls `make` once and caches the result. Used to load modules lazily. */
export function once<T extends object>(make: () => T): () => T {
  let made: T | undefined
  return () => {
    made ??= make()
    return made
  }
}
