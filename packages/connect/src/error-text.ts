/** A status shows only the start of a message, so that has the cause and the remedies, and long text comes last. */

const DETAILS = '. Details: '

const withoutStop = (text: string) => text.replace(/\.$/, '')

/** Adds text of any length, such as a statement or a response body, to the end of a message. */
export function addDetails(message: string, details: string | undefined): string {
  if (!details) return message
  return `${withoutStop(message)}${message.includes(DETAILS) ? '; ' : DETAILS}${details}`
}

/** Adds a sentence to a message, before its details. */
export function addRemedy(message: string, remedy: string): string {
  const at = message.includes(DETAILS) ? message.indexOf(DETAILS) : message.length
  return `${withoutStop(message.slice(0, at))}. ${remedy}${message.slice(at)}`
}
