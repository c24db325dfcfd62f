import { createHash } from 'node:crypto'
import type { ConsumedRecord } from '@ottla/client'
import type { DeadLetter } from './dead-letter.ts'

/** Each takes about 150 bytes. A duplicate that follows its original at a greater distance is not found. */
const LETTERS_MAX = 500_000

/** A dead letter's position in its topic, and whether a replay has passed it. */
export interface Letter {
  readonly partition: number
  readonly offset: number
  readonly isReplayed: boolean
}

/** Finds the dead letters that an application has written again for the same record, as it does after a crash. */
export class Duplicates {
  #recent = new Map<string, Letter>()
  #older = new Map<string, Letter>()
  readonly #positions = new Set<string>()

  /** Returns the dead letter that has turned out to be a duplicate: this one, or an earlier one if only this one is replayed. */
  add(record: ConsumedRecord, letter: DeadLetter, isReplayed: boolean): Letter | undefined {
    if (letter.partition === undefined || letter.offset === undefined) return undefined
    const id = identify(record, letter)
    const added = { partition: record.partition, offset: record.offset, isReplayed }
    const known = this.#recent.get(id) ?? this.#older.get(id)
    const [kept, duplicate] = known === undefined || (isReplayed && !known.isReplayed) ? [added, known] : [known, added]
    if (this.#recent.size >= LETTERS_MAX / 2) [this.#older, this.#recent] = [this.#recent, new Map()]
    this.#recent.set(id, kept)
    if (duplicate !== undefined) this.#positions.add(`${duplicate.partition} ${duplicate.offset}`)
    return duplicate
  }

  has({ partition, offset }: ConsumedRecord): boolean {
    return this.#positions.has(`${partition} ${offset}`)
  }
}

/** The position is not enough, because a truncated or re-created topic has other records at the same offsets. */
function identify({ key, value, timestampMs }: ConsumedRecord, letter: DeadLetter): string {
  const parts = [key, value, ...letter.headers.map((header) => header.value)]
  const { reader, source, partition, offset } = letter
  const names = letter.headers.map((header) => header.key)
  const hash = createHash('sha256').update(
    JSON.stringify([reader, source, partition, offset, timestampMs, names, parts.map((part) => part?.length)]),
  )
  for (const part of parts) if (part) hash.update(part)
  return hash.digest().toString('base64', 0, 15)
}
