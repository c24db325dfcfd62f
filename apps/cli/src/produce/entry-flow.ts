import { InputError } from '../errors/report.ts'
import { Pacer } from './pacer.ts'
import { type Entry, sizeOf } from './record-writer.ts'

export type Entries = AsyncIterable<readonly Entry[]>

/** The maximum input size for `--repeat`, which keeps the whole input in memory. */
const REPEATED_BYTES_MAX = 256 * 1024 * 1024
/** The approximate memory overhead of a record, excluding its key and value. */
const ENTRY_BYTES = 200
/**
 * The number of records to yield at once with `--repeat`. A short input is repeated to reach this number, so that the
 * producer's batches fill up.
 */
const REPEATED_TOGETHER = 1_000

/** Yields the whole input `times` times. */
export async function* repeated(source: Entries, times: number, stop: AbortSignal): Entries {
  const kept: Entry[] = []
  let bytes = 0
  for await (const entries of source) {
    for (const entry of entries) {
      kept.push(entry)
      bytes += sizeOf(entry.record) + ENTRY_BYTES
    }
    if (bytes > REPEATED_BYTES_MAX) throw new InputError('--repeat: the input takes more than 256 MiB of memory')
    yield entries
  }
  if (kept.length === 0) return
  const total = kept.length * times
  for (let next = kept.length; next < total && !stop.aborted; next += REPEATED_TOGETHER) {
    const length = Math.min(REPEATED_TOGETHER, total - next)
    yield Array.from({ length }, (_, index) => kept[(next + index) % kept.length]!)
  }
}

/**
 * Limits the entries to `rate` per second. If `stop` is aborted, `onLeft` receives the first entry that was not
 * yielded.
 */
export async function* paced(
  source: Entries,
  rate: number,
  stop: AbortSignal,
  onLeft: (first: Entry) => void,
): Entries {
  const pacer = new Pacer(rate)
  for await (const entries of source) {
    for (let next = 0; next < entries.length; next += pacer.sliceSize) {
      const slice = entries.slice(next, next + pacer.sliceSize)
      await pacer.wait(slice.length, stop)
      if (stop.aborted) return onLeft(slice[0]!)
      yield slice
    }
  }
}

/** Removes the partition from each entry, so that the producer partitions by key. */
export async function* repartitioned(source: Entries): Entries {
  for await (const entries of source) {
    yield entries.map(({ record: { partition: _, ...record }, line }) => ({ record, line }))
  }
}
