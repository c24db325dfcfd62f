const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/** Escapes control characters, so that a string stays on one line and cannot move the cursor. */
export function printable(text: string): string {
  return text.replace(/\p{Cc}/gu, escaped)
}

/** Returns the escape for a one-byte character, such as `\n` or `\x1b`. */
export function escaped(character: string): string {
  return shortEscapes[character] ?? `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`
}
