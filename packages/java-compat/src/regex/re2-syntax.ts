const TOKEN = /\\Q.*?(?:\\E|$)|\\u[\da-fA-F]{4}|\\[pP]\{\w*\}|\\.|\[\^?\]?|&&|./gsu

/** The escapes that mean the same in Java and RE2. */
const SHARED_ESCAPE = /^\\(?:[dDwWbBAzntrfax]$|Q|[pP]\{[A-Z][a-z]?\}|[ -/:-@[-`{-~])/

/**
 * Translates a Java pattern to RE2's syntax, or returns undefined if RE2 would read a part of it differently. RE2 itself
 * rejects lookaround and possessive quantifiers. One difference remains: `$` and `^` recognize fewer line ends in RE2.
 */
export function translateToRe2(pattern: string): string | undefined {
  const leadingFlags = /^\(\?([ims]+)\)/.exec(pattern)
  if (/\(\?[a-zA-Z-]*[a-hj-zA-Z][a-zA-Z-]*[:)]/.test(pattern.slice(leadingFlags?.[0].length))) return undefined
  const dot = leadingFlags?.[1]?.includes('s') ? '.' : '[^\\n\\r\\x{85}\\x{2028}\\x{2029}]'
  let isInClass = false
  let result = ''
  for (const [token] of pattern.matchAll(TOKEN)) {
    if (token.startsWith('[') || token === '&&') {
      if (isInClass) return undefined
      isInClass = token !== '&&'
      result += token
    } else if (token === '\\s') {
      result += isInClass ? '[:space:]' : '[[:space:]]'
    } else if (token === '\\S') {
      result += isInClass ? '[:^space:]' : '[^[:space:]]'
    } else if (/^\\u(?![dD][89a-fA-F])..../.test(token)) {
      result += `\\x{${token.slice(2)}}`
    } else if (token.startsWith('\\') && !SHARED_ESCAPE.test(token)) {
      return undefined
    } else {
      if (token === ']') isInClass = false
      result += token === '.' && !isInClass ? dot : token
    }
  }
  return result
}
