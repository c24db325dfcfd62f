/**
 * Replaces the matches of a global pattern in JSON. The pattern must also match `"`, which skips that string. A pattern
 * for a whole string would overflow the stack on millions of escapes.
 */
export function replaceOutsideStrings(
  json: string,
  pattern: RegExp,
  replace: (match: RegExpExecArray) => string,
): string {
  let result = ''
  let copiedTo = 0
  pattern.lastIndex = 0
  for (let match = pattern.exec(json); match !== null; match = pattern.exec(json)) {
    let at = pattern.lastIndex
    if (match[0] === '"') {
      while (at < json.length && json[at] !== '"') at += json[at] === '\\' ? 2 : 1
      pattern.lastIndex = at + 1
    } else {
      result += json.slice(copiedTo, match.index) + replace(match)
      copiedTo = at
    }
  }
  return result + json.slice(copiedTo)
}
