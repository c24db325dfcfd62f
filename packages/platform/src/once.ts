/** Runs `make` at the first call, and gives its result to every call. A module that is loaded late is loaded this way. */
export function once<T extends object>(make: () => T): () => T {
  let made: T | undefined
  return () => {
    made ??= make()
    return made
  }
}
