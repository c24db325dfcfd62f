export const TOPIC_PATTERNS = 'a list of topic names, in which * matches any characters'

export function areTopicPatterns(patterns: readonly string[]): boolean {
  return patterns.every((pattern) => /^[\w.*-]+$/.test(pattern))
}

/**
 * Whether a topic name matches one of the patterns, in which `*` stands for any characters. These are not regular
 * expressions, because clients choose the names and could make a backtracking match block the controller.
 */
export function matchesTopicPattern(patterns: readonly string[], name: string): boolean {
  return patterns.some((pattern) => {
    const [prefix = '', ...parts] = pattern.split('*')
    const suffix = parts.pop()
    if (suffix === undefined) return name === pattern
    if (!name.startsWith(prefix)) return false
    let position = prefix.length
    for (const part of parts) {
      const found = name.indexOf(part, position)
      if (found === -1) return false
      position = found + part.length
    }
    return name.length - suffix.length >= position && name.endsWith(suffix)
  })
}
