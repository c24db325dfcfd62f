import type { LinkedTopicImage } from '@ottla/metadata'
import { BatchView } from '@ottla/protocol/record'
import type { AppendOrigin } from '@ottla/storage'
import { failedProduce } from './failed-produce.ts'
import type { ProduceResult } from './replicas.ts'

/** Returns the result of a write to a topic that a cluster link still owns. Nothing is appended. */
export function resultOfLinkedWrite(
  topic: string,
  { link, state }: LinkedTopicImage,
  records: Uint8Array,
  origin: AppendOrigin,
): ProduceResult {
  // A transaction of this cluster has no records here, and its coordinator would retry a rejected marker forever.
  if (origin === 'coordinator' && new BatchView(records).isControl) return failedProduce('NONE')
  // This error is retriable, because a producer can learn of the promotion before this broker does.
  if (state === 'promoting' || state === 'failing-over') {
    return failedProduce('LEADER_NOT_AVAILABLE', `the topic ${topic} is being promoted`)
  }
  const problem = `the topic ${topic} is a read-only copy of the cluster link ${link}`
  return failedProduce('POLICY_VIOLATION', `${problem}; write to the source, or promote the topic first`)
}
