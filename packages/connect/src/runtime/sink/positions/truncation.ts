import type { Verdict } from '@ottla/client'
import { isSameLog } from '@ottla/client/parts'

/**
 * Adds what a consumer has found out to a verdict. Only a consumer knows the leader epochs of the records that were
 * read, and so notices a truncation after which the log has grown again.
 */
export function withTruncation(verdict: Verdict, truncatedTo = Infinity): Verdict {
  const { before, next } = verdict
  if (truncatedTo >= before.offset || verdict.kind === 'overtaken' || !isSameLog(before, next)) return verdict
  return { kind: 'truncated', before, next: { ...next, offset: truncatedTo } }
}
