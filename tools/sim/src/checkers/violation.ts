/** A broken invariant. The first violation ends the run. */
export class Violation extends Error {
  constructor(message: string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = 'Violation'
  }
}

/** Throws a `Violation` unless `holds` is true. The message is built only on failure. */
export function demand(holds: boolean, describe: () => string): asserts holds {
  if (!holds) throw new Violation(describe())
}
