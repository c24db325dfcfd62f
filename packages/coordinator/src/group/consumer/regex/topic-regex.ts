import { compileLinearRegex, type LinearRegex } from '../../../regex/linear-regex.ts'

/** A compiled SubscribedTopicRegex (KIP-848), which must match a topic's entire name. */
export type TopicRegex = LinearRegex

/**
 * Compiles a member's subscription regex. The cost of matching is at most the size of the compiled regex times the
 * total length of all topic names, so callers spread that work over many event loop turns. @throws KafkaError
 * INVALID_REGULAR_EXPRESSION with the reason.
 */
export function compileTopicRegex(pattern: string): TopicRegex {
  return compileLinearRegex(pattern, 'SubscribedTopicRegex')
}
