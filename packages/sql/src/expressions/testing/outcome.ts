import { SqlError } from '../../errors.ts'

/** Returns the result as a string, or the code and whole message of the error, so that one table can hold both. */
export async function describeOutcome(run: () => unknown): Promise<string> {
  try {
    return String(await run())
  } catch (error) {
    if (!(error instanceof SqlError)) return String(error)
    const column = error.position === undefined ? '' : ` at ${error.position.column}`
    return `${error.code}${column}: ${error.problem} ${error.hint ?? ''}`.trimEnd()
  }
}
