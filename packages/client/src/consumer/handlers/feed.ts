import type { MaybeTaken, Taken } from '../fetch/record-source.ts'
import type { ConsumedRecord } from '../records/consumed-record.ts'
import type { DeadLetters } from '../records/dead-letters.ts'
import { isPromise } from '../records/record-decoder.ts'
import { Postponed } from './postponed.ts'
import type { RunReader } from './run-reader.ts'

/** Takes the items of the next call from the fetched data. */
export interface Feed<Item> {
  readonly postponed: Postponed<Item>
  /** When `take` returns the items that it has collected, even if no more arrive. */
  readonly deadlineMs?: number | undefined
  /** Returns undefined if no call is due. After a promise without items, call it again. */
  take(): Taken<Item>[] | Promise<Taken<Item>[] | undefined> | undefined
  /** Returns the items that it has collected so far. */
  flush(): Taken<Item>[]
}

/** Feeds single records, or the fetched batches of one partition. */
export class ItemFeed<Item> implements Feed<Item> {
  readonly postponed: Postponed<Item>
  readonly #reader: RunReader
  readonly #take: () => MaybeTaken<Item>
  readonly #deadLetters: DeadLetters | undefined

  constructor(reader: RunReader, take: () => MaybeTaken<Item>, deadLetters: DeadLetters | undefined) {
    this.postponed = new Postponed(reader)
    this.#reader = reader
    this.#take = take
    this.#deadLetters = deadLetters
  }

  take(): Taken<Item>[] | Promise<Taken<Item>[] | undefined> | undefined {
    for (;;) {
      const taken = this.postponed.takeDue() ?? this.#take()
      if (taken === undefined) return undefined
      if (isPromise(taken)) return taken.then((later) => later && this.#admit(later))
      const items = this.#admit(taken)
      if (items !== undefined) return items
    }
  }

  flush(): Taken<Item>[] {
    return []
  }

  #admit(taken: Taken<Item>): Taken<Item>[] | undefined {
    // The position may have moved while an asynchronous deserializer ran.
    if (taken.progress !== taken.partition.position.progress) return void this.#reader.finish(taken)
    const delayMs = this.#deadLetters?.delayOf(taken.item as ConsumedRecord) ?? 0
    return delayMs > 0 ? void this.postponed.add(taken, delayMs) : [taken]
  }
}
