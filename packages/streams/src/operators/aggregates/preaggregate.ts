import { inOrder, isPromise } from '../../maybe-promise.ts'
import type { Processor } from '../../processor.ts'
import { StreamRecord } from '../../record.ts'
import { IdMap } from '../../state/id-map.ts'
import { copyHeaders } from '../../state/record-context.ts'
import type { RecordContext } from '../../state/state-store.ts'
import { operator } from '../operator.ts'
import { notSynchronous } from '../synchronous.ts'
import type { Initializer } from './aggregate.ts'

/** Longer keys are not held, so that the number of keys limits the memory. */
const KEY_LENGTH_MAX = 256

/** An aggregate with the context of its first record, which exception handlers and dead letters need. */
interface Held<K, A> extends RecordContext {
  readonly key: K
  aggregate: A
  timestamp: number
}

/**
 * Creates a processor that combines the records of each key, and forwards the results before the next commit. It needs
 * no store: after a crash, its input is processed again.
 */
export function preaggregating<K, V, A>(
  begin: Initializer<A>,
  add: (key: K, value: V, aggregate: A) => A,
  { maxKeys, acrossTasks }: { readonly maxKeys: number; readonly acrossTasks: boolean },
): Processor<K, V, K, A> {
  return operator((context) => {
    const create = () => new IdMap<K, Held<K, A>>()
    const open = acrossTasks ? context.sharedInThread(create) : create()
    /** The aggregates that this task has begun, and must forward. */
    let held: Held<K, A>[] = []
    const forwardAll = () => {
      const all = held
      held = []
      open.clear()
      return inOrder(all, (entry) =>
        context.runFor(entry, () =>
          context.forward(new StreamRecord(entry.key, entry.aggregate, entry.timestamp, entry.headers)),
        ),
      )
    }
    return (record) => {
      const { key, value, timestamp } = record
      if (key === null || value === null) return context.dropIncomplete(record)
      if (typeof key === 'object') throw new TypeError('preaggregate needs keys that are strings, numbers or bigints')
      const found = open.get(key)
      const aggregate = add(key, value, found === undefined ? begin() : found.aggregate)
      if (isPromise(aggregate)) throw notSynchronous(`the aggregator of ${context.name}`, aggregate)
      context.noteWrite()
      if (found !== undefined) {
        found.aggregate = aggregate
        found.timestamp = Math.max(found.timestamp, timestamp)
        return
      }
      if (held.length >= maxKeys || (typeof key === 'string' && key.length > KEY_LENGTH_MAX))
        return context.forward(record.withValue(aggregate))
      if (held.length === 0) context.beforeCommit(forwardAll)
      const { metadata, sourceBytes } = context.recordContext
      const entry = { key, aggregate, timestamp, headers: copyHeaders(record.headers), metadata, sourceBytes }
      held.push(entry)
      open.set(key, entry)
    }
  })
}
