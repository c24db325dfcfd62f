/** Returns a function that reads the next batch, and lets the server prepare another while the worker handles it. */
export function readAhead<Batch>(fetch: () => Promise<Batch>, isLast: (batch: Batch) => boolean): () => Promise<Batch> {
  let next: Promise<Batch> | undefined
  return async () => {
    const batch = await (next ?? fetch())
    next = isLast(batch) ? undefined : fetch()
    // The task may stop before it awaits the result. A failure still reaches the next call.
    next?.catch(() => undefined)
    return batch
  }
}
