/**
 * A violated invariant, which is a bug in Ottla. Continuing in an impossible state risks data loss, so it ends the owner
 * of that state: a stream thread, a Connect task, the work of a cluster link, or else the process.
 */
export class AssertionError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'AssertionError'
  }
}

/** Throws `AssertionError` unless `condition` holds. Never use it to validate input from a peer. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message)
}

/** Throws `AssertionError`. Marks a branch that the types prove unreachable. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${String(value)}`)
}
