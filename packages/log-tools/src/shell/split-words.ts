/**
 * Splits a command line into words. Quotes group words. Backslashes are kept, because they later escape glob
 * characters.
 */
export function splitWords(line: string): string[] {
  const words: string[] = []
  for (const [text] of line.matchAll(/(?:\\.|"[^"]*"|'[^']*'|[^\s\\"']|["'\\])+/gs)) {
    words.push(text.replace(/\\.|"([^"]*)"|'([^']*)'/gs, (part, double, single) => escaped(part, double ?? single)))
  }
  return words
}

/** Escapes glob characters inside quotes. Slashes still separate path components. */
function escaped(part: string, quoted: string | undefined): string {
  return quoted === undefined ? part : quoted.replace(/[\\*?{},]/g, '\\$&')
}
