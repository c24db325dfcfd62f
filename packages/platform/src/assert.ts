/**
 * A violated invariant, which is a bug in Ottla. Only the top level of the process catches it, logs it and exits,
 * because continuing in an impossible state risks data loss.
 */
export class AssertionError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'AssertionError'
  }
}

/**
 * Throws `AssertionError`, which ends the process, unless `condition` holds. Never use it to validate input from a
 * peer.
 */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message)
}

/** Throws `AssertionError`. Marks a branch that the types prove unreachable. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${String(value)}`)
}
