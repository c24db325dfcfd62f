import { isRetriableError } from '@ottla/client'
import type { KafkaError } from '@ottla/protocol'

/**
 * The maximum number of groups or partitions per request. Larger requests would block the event loops of the console
 * and the broker.
 */
const AT_ONCE = 1_000

/**
 * Calls `ask` for the items in batches of `AT_ONCE`. After a retriable error, all remaining items go in one batch, so
 * that the console waits for an unreachable broker at most twice.
 */
export async function inSlices<Item, Answer extends { readonly error: KafkaError | undefined }>(
  items: readonly Item[],
  ask: (slice: readonly Item[]) => Promise<Answer[]>,
): Promise<Answer[]> {
  let answers: Answer[] = []
  for (let count = AT_ONCE; answers.length < items.length;) {
    const added = await ask(items.slice(answers.length, answers.length + count))
    if (added.some(({ error }) => error !== undefined && isRetriableError(error))) count = items.length
    answers = answers.concat(added)
  }
  return answers
}
