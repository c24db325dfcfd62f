import { matchesWildcard } from '@ottla/platform'

export const TOPIC_PATTERNS = 'a list of topic names, in which * matches any characters'

export function areTopicPatterns(patterns: readonly string[]): boolean {
  return patterns.every((pattern) => /^[\w.*-]+$/.test(pattern))
}

/** Whether a topic name matches one of the patterns, in which `*` stands for any characters. */
export function matchesTopicPattern(patterns: readonly string[], name: string): boolean {
  return patterns.some((pattern) => matchesWildcard(pattern, name))
}
