/**
 * Whether a text matches a pattern in which `*` stands for any characters. It uses no regular expression, because
 * clients may choose the text and could make a backtracking match block the process.
 */
export function matchesWildcard(pattern: string, text: string): boolean {
  const [prefix = '', ...parts] = pattern.split('*')
  const suffix = parts.pop()
  if (suffix === undefined) return text === pattern
  if (!text.startsWith(prefix)) return false
  let position = prefix.length
  for (const part of parts) {
    const found = text.indexOf(part, position)
    if (found === -1) return false
    position = found + part.length
  }
  return text.length - suffix.length >= position && text.endsWith(suffix)
}
