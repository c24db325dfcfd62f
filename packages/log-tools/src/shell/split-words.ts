/** The words of a line. Quotes hold blanks together; a backslash is kept, for it says that what follows is no pattern. */
export function splitWords(line: string): string[] {
  const words: string[] = []
  for (const [text] of line.matchAll(/(?:\\.|"[^"]*"|'[^']*'|[^\s\\"']|["'\\])+/gs)) {
    words.push(text.replace(/\\.|"([^"]*)"|'([^']*)'/gs, (part, double, single) => escaped(part, double ?? single)))
  }
  return words
}

/** Between quotes everything stands for itself, but for slashes, which go on separating names. */
function escaped(part: string, quoted: string | undefined): string {
  return quoted === undefined ? part : quoted.replace(/[\\*?{},]/g, '\\$&')
}
