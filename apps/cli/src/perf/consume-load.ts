import type { Consumer } from '@ottla/client'
import type { Progress } from '../output/progress.ts'

export interface ConsumeLoad {
  readonly records: number
  /** Reading stops if no record arrives for this long. */
  readonly idleMs: number
  readonly progress: Progress
  readonly stop: AbortSignal
  readonly onBatch?: () => void
}

/** Reads and counts records up to the limit. Returns the time at which the last one arrived. */
export async function consumeLoad(
  consumer: Consumer,
  { records, idleMs, progress, stop, onBatch }: ConsumeLoad,
): Promise<number> {
  let end = () => {}
  // Closing the consumer ends the read loop.
  const closing = new Promise<void>((resolve) => {
    end = resolve
  }).then(() => consumer.close())
  const idle = setTimeout(end, idleMs)
  stop.addEventListener('abort', end)
  let lastMs = performance.now()
  const read = async () => {
    for await (const batch of consumer.batches()) {
      for (const { key, value } of batch) {
        if (progress.records >= records) break
        progress.records += 1
        progress.bytes += (key?.length ?? 0) + (value?.length ?? 0)
      }
      batch.release()
      lastMs = performance.now()
      idle.refresh()
      onBatch?.()
      if (progress.records >= records) end()
    }
  }
  const outcomes = await Promise.allSettled([read().finally(end), closing])
  clearTimeout(idle)
  stop.removeEventListener('abort', end)
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  return lastMs
}
