import type { Clock } from '@ottla/platform'
import type { TracedRecords, Tracing } from '../tracing/tracing.ts'
import type { CallContext } from '../user-code/call-context.ts'
import { ConsumedBatch } from './records/consumed-batch.ts'
import type { ConsumedRecord } from './records/consumed-record.ts'
import type { RunOptions } from './run.ts'

export interface TracedReader {
  readonly tracing: Tracing
  readonly clock: Clock
  readonly groupId: string | undefined
}

type Item = ConsumedRecord<unknown, unknown> | ConsumedBatch<unknown, unknown>

/** Extracts the span data of a record or batch. */
export function tracedRecords(item: Item): TracedRecords {
  const { topic, partition } = item
  if (!(item instanceof ConsumedBatch)) {
    return { topic, partition, record: item, recordCount: 1, headers: [item.headers] }
  }
  return { topic, partition, recordCount: item.recordCount, headers: item.headers() }
}

/** Wraps an iterator so that each delivered item gets a span. */
export function tracedIterator<R>(
  iterator: AsyncIterator<R, undefined>,
  reader: TracedReader,
): AsyncIterator<R, undefined> {
  const { tracing, clock, groupId } = reader
  return {
    async next() {
      const sinceMs = clock.now()
      const result = await iterator.next()
      if (result.done !== true) tracing.polled([tracedRecords(result.value as Item)], sinceMs, groupId)
      return result
    },
    return: () => iterator.return!(),
  }
}

/** Wraps the handlers so that each call runs in its own span. */
export function tracedHandlers<R, B>(options: RunOptions<R, B>, { tracing, groupId }: TracedReader): RunOptions<R, B> {
  const traced = <One>(handler: ((item: One, ...rest: [CallContext]) => unknown) | undefined) => {
    if (handler === undefined) return undefined
    const handle = (item: One, ...rest: [CallContext]) => {
      const call = () => handler(item, ...rest)
      if (Array.isArray(item)) return tracing.processMany(item.map(tracedRecords), groupId, call)
      return tracing.process(tracedRecords(item as Item), groupId, call)
    }
    // The warning about a blocked event loop reports the name, and the length says whether the handler takes a context.
    return Object.defineProperties(handle, { name: { value: handler.name }, length: { value: handler.length } })
  }
  const { eachRecord, eachRecords, eachBatch } = options
  return { ...options, eachRecord: traced(eachRecord), eachRecords: traced(eachRecords), eachBatch: traced(eachBatch) }
}
