import { pushAll } from '@ottla/platform'

export const CHUNK_LENGTH = 1_000

/**
 * Like `Promise.all` over `items.map(work)`, but runs only a thousand items at a time, because each pending operation
 * holds kilobytes of memory.
 */
export async function mapInChunks<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Result | Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = []
  for (let start = 0; start < items.length; start += CHUNK_LENGTH) {
    pushAll(results, await Promise.all(items.slice(start, start + CHUNK_LENGTH).map(work)))
  }
  return results
}
