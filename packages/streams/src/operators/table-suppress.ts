import { StreamsError } from '../errors.ts'
import { type MaybePromise, whenReady } from '../maybe-promise.ts'
import type { Processor } from '../processor.ts'
import { type Change, StreamRecord } from '../record.ts'
import type { SuppressionBuffer } from '../state/suppression-buffer.ts'
import type { Windowed } from '../windowed.ts'
import { operator } from './operator.ts'
import type { TableOperator } from './table-operator.ts'
import type { TableView } from './table-view.ts'

export interface SuppressOptions {
  readonly store: string
  /** How long after its time a change waits. */
  readonly waitMs: number
  /** The time of a change is the end of its window, and deletes are no results. */
  readonly isFinalOnly: boolean
  readonly maxRecords: number
  readonly maxBytes: number
  /** Sends on the oldest changes early where there are too many; otherwise that is a failure. */
  readonly emitsEarly: boolean
}

/** Holds back changes of a table, of which only the last one of each key goes on. */
export class TableSuppress<K, V> implements TableOperator<K, V> {
  readonly #before: TableOperator<K, V>
  readonly #options: SuppressOptions

  constructor(before: TableOperator<K, V>, options: SuppressOptions) {
    this.#before = before
    this.#options = options
    before.sendOldValues(true)
  }

  /** What went on already: not what waits. */
  view(): TableView<K, V> {
    const { store } = this.#options
    const before = this.#before.view()
    return {
      stores: [store, ...before.stores],
      open: (context) => {
        const buffer = context.getStateStore<SuppressionBuffer<K, V>>(store)
        const reader = before.open(context)
        const read = (key: K) => {
          const waiting = buffer.valueBefore(key)
          if (waiting === undefined) return reader.read(key)
          return waiting === null ? null : { value: waiting, timestamp: -1 }
        }
        return { isVersioned: false, cache: reader.cache, read, readAt: read }
      },
    }
  }

  sendOldValues(mayAddStore: boolean): boolean {
    return this.#before.sendOldValues(mayAddStore)
  }

  make(): Processor<K, Change<V>, K, Change<V>> {
    const { store, waitMs, isFinalOnly, maxRecords, maxBytes, emitsEarly } = this.#options
    return operator((context) => {
      const buffer = context.getStateStore<SuppressionBuffer<K, V>>(store)
      const clock = context.streamClock(store)
      const isTooFull = () => buffer.count > maxRecords || buffer.bytes > maxBytes
      const isDue = () => buffer.earliestTime <= clock.time - waitMs
      const sendWhile = (goesOn: () => boolean): MaybePromise<void> => {
        while (goesOn()) {
          const taken = buffer.take()
          if (taken === undefined) return
          const { key, change, record } = taken
          if (isFinalOnly && change.newValue === null) continue
          const sent = context.runFor(record, () =>
            context.forward(new StreamRecord(key, change, record.timestamp, record.headers)),
          )
          if (sent !== undefined) return sent.then(() => sendWhile(goesOn))
        }
      }
      return (record) => {
        clock.time = Math.max(clock.time, record.timestamp)
        const time = isFinalOnly ? (record.key as Windowed<unknown>).window.endMs : record.timestamp
        buffer.put(time, record.key, record.value)
        return whenReady(sendWhile(isDue), () => {
          if (!isTooFull()) return
          if (emitsEarly) return sendWhile(isTooFull)
          const held = `${buffer.count} changes in ${buffer.bytes} bytes`
          throw new StreamsError('state', `${store} is full: it holds ${held}, more than the program allows`)
        })
      }
    })
  }
}
