import { assert } from '@ottla/platform'

interface Delivery {
  readonly firstOffset: number
  readonly isBatch: boolean
  /** The records from this offset up to `nextOffset` still need a mark. */
  unmarkedOffset: number
  nextOffset: number
  older: Delivery | undefined
  newer: Delivery | undefined
}

/**
 * The records and batches of one partition that were delivered but not marked. They are linked in the order of their
 * offsets, because finding the first key of a `Map` takes longer with every key that was deleted.
 */
export class Unmarked {
  readonly #byOffset = new Map<number, Delivery>()
  #oldest: Delivery | undefined
  #newest: Delivery | undefined

  get count(): number {
    return this.#byOffset.size
  }

  get oldestOffset(): number | undefined {
    return this.#oldest?.unmarkedOffset
  }

  startsBatch(offset: number): boolean {
    return this.#byOffset.get(offset)?.isBatch === true
  }

  isInOldest(offset: number): boolean {
    return this.#oldest !== undefined && offset >= this.#oldest.firstOffset && offset < this.#oldest.nextOffset
  }

  add(firstOffset: number, nextOffset: number, isBatch: boolean): void {
    const older = this.#newest
    assert(firstOffset >= (older?.nextOffset ?? 0), 'a record was delivered while its earlier delivery needs a mark')
    const delivery = { firstOffset, unmarkedOffset: firstOffset, nextOffset, isBatch, older, newer: undefined }
    this.#byOffset.set(firstOffset, delivery)
    if (older === undefined) this.#oldest = delivery
    else older.newer = delivery
    this.#newest = delivery
  }

  /** A batch that is delivered again can be longer than before. A late mark of the earlier one covers only its start. */
  mark(firstOffset: number, nextOffset: number): void {
    const delivery = this.#byOffset.get(firstOffset)
    if (delivery === undefined) return
    if (nextOffset >= delivery.nextOffset) this.#remove(delivery)
    else delivery.unmarkedOffset = Math.max(delivery.unmarkedOffset, nextOffset)
  }

  markBefore(offset: number): void {
    while (this.#oldest !== undefined && this.#oldest.unmarkedOffset < offset)
      this.mark(this.#oldest.firstOffset, offset)
  }

  /** Forgets the records that will be delivered again. Earlier ones still need their marks. */
  forgetFrom(offset: number): void {
    while (this.#newest !== undefined && this.#newest.unmarkedOffset >= offset) this.#remove(this.#newest)
    if (this.#newest !== undefined) this.#newest.nextOffset = Math.min(this.#newest.nextOffset, offset)
  }

  #remove({ firstOffset, older, newer }: Delivery): void {
    this.#byOffset.delete(firstOffset)
    if (older === undefined) this.#oldest = newer
    else older.newer = newer
    if (newer === undefined) this.#newest = older
    else newer.older = older
  }
}
