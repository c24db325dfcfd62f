import type { Client, ConsumedRecord, WantedPlace } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { KafkaError } from '@ottla/protocol'
import type { MessageQuery } from './selection.ts'

/** A range of a partition's offsets that is still to be read. `end` is exclusive. */
export interface Range {
  readonly partition: number
  start: number
  end: number
}

const FETCH_BYTES = 256 * 1024
/** Timestamps may be out of order, so a search reads this many offsets past the first message after its end time. */
const LATE_OFFSETS_MAX = 10_000
export const isolationOf = ({ committed }: MessageQuery) => (committed ? 'read-committed' : 'read-uncommitted')

/** The offsets that a query covers. Partitions without a leader are left out, and named in `notes`. */
export async function rangesOf(client: Client, query: MessageQuery): Promise<{ ranges: Range[]; notes: string[] }> {
  const { topic, partition, from, at, until } = query
  if (until !== undefined && from === 'live') throw new HttpError(400, 'A live tail cannot have an end time')
  if (until !== undefined && from === 'time' && until < at)
    throw new HttpError(400, 'The end time is before the start time')
  const all = (await client.topic(topic, { fresh: true, allowAutoTopicCreation: false })).partitions
  const chosen = all.filter((one) => partition === undefined || one.partition === partition)
  if (chosen.length === 0) throw new HttpError(404, `${topic} has no partition ${partition}`)
  const led = chosen.filter(({ leader }) => leader >= 0).map((one) => one.partition)
  const places = led.map((partition) => ({ topic, partition }))
  const offsets = (at: WantedPlace['at']) => client.admin.partitions.offsetsAt(places, at, isolationOf(query))
  const [starts, ends, times, laters] = await Promise.all([
    offsets('earliest'),
    offsets('latest'),
    from === 'time' ? offsets(at) : undefined,
    until === undefined ? undefined : offsets(until + 1),
  ])
  const ranges = led.map((partition, index) => {
    const later = laters?.[index] ?? -1
    const end = later < 0 ? ends[index]! : Math.min(ends[index]!, later + LATE_OFFSETS_MAX)
    const wanted = from === 'offset' ? at : from === 'live' ? end : (times?.[index] ?? 0)
    return { partition, start: wanted < 0 ? end : Math.min(Math.max(starts[index]!, wanted), end), end }
  })
  const offline = chosen.length - led.length
  return { ranges, notes: offline === 0 ? [] : [`${offline} of the partitions have no leader, and are left out`] }
}

/** Yields the records of a range, one fetch at a time, skipping any that retention deletes meanwhile. */
export async function* readRange(
  client: Client,
  query: MessageQuery,
  { partition, start, end }: Range,
  signal: AbortSignal,
): AsyncGenerator<ConsumedRecord[]> {
  const { topic } = query
  const options = { topic, partition, until: end, includeControl: true, maxBytes: FETCH_BYTES, maxWaitMs: 100, signal }
  for (let from = start; ;) {
    try {
      for await (const records of client.read({ ...options, from, isolation: isolationOf(query) }).batches()) {
        from = records.at(-1)!.offset + 1
        yield records
      }
      return signal.throwIfAborted()
    } catch (error) {
      if (!(error instanceof KafkaError && error.errorName === 'OFFSET_OUT_OF_RANGE')) throw error
      const earliest = await client.admin.partitions.offsetAt({ topic, partition }, 'earliest')
      if (earliest <= from) throw error
      from = earliest
    }
  }
}
