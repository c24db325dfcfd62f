import { AssertionError, maskUrlPasswords, messageOf, shorten } from '@ottla/platform'

const SHOWN_MAX = 20
const LENGTH_MAX = 2_000

/** Runs a step that depends on other servers, and returns its problems. A failure of the whole step is one of them. */
export async function collectProblems(subject: string, step: () => Promise<readonly string[]>): Promise<string[]> {
  try {
    return [...(await step())]
  } catch (error) {
    if (error instanceof AssertionError) throw error
    return [`${subject}: ${maskUrlPasswords(messageOf(error))}`]
  }
}

/** Shortens a list of messages for a response or a log line. */
export function abridge(messages: readonly string[], shownMax = SHOWN_MAX): string[] {
  const distinct = [...new Set(messages)]
  const shown = distinct.slice(0, shownMax).map((message) => shorten(message, LENGTH_MAX))
  return distinct.length > shownMax ? [...shown, `and ${distinct.length - shownMax} more`] : shown
}
