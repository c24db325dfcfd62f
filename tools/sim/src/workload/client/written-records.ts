import type { ProducedRecord } from '@ottla/client'
import { demand } from '../../checkers/violation.ts'

interface Sent {
  readonly partition: number
  place?: ProducedRecord
  /** The outcome of the record's transaction, if it has one. */
  fate?: { readonly outcome: 'committed' | 'aborted' | 'unknown'; readonly key: string }
}

/** Checks the logs against the producers' outcomes: no acknowledged record is lost, duplicated or reordered. */
export class WrittenRecords {
  readonly #sent = new Map<string, Sent>()
  acknowledgedCount = 0

  begin(value: string, partition: number): void {
    this.#sent.set(value, { partition })
  }

  acknowledge(value: string, place: ProducedRecord): void {
    this.#sent.get(value)!.place = place
    this.acknowledgedCount += 1
  }

  endTransaction(
    writer: string,
    end: { readonly first: number; readonly next: number; readonly outcome: 'committed' | 'aborted' | 'unknown' },
  ): void {
    for (let number = end.first; number < end.next; number += 1) {
      this.#sent.get(`${writer} ${number}`)!.fate = { outcome: end.outcome, key: `${writer} ${end.first}` }
    }
  }

  /** Checks the records that a `read_committed` consumer found in each partition. */
  check(found: readonly (readonly { readonly offset: number; readonly value: string }[])[]): void {
    const seen = new Set<string>()
    for (const [partition, records] of found.entries()) {
      const last = new Map<string, number>()
      for (const { offset, value } of records) {
        const sent = this.#sent.get(value)
        demand(sent?.partition === partition, () => `partition ${partition} has ${value}, which was not sent there`)
        demand(!seen.has(value), () => `partition ${partition} has ${value} twice, the second time at ${offset}`)
        seen.add(value)
        const [writer, number] = value.split(' ')
        demand(
          (last.get(writer!) ?? -1) < Number(number),
          () => `${value} is stored after record ${last.get(writer!)} of the same producer`,
        )
        last.set(writer!, Number(number))
        const told = sent!.place?.offset ?? -1
        demand(told < 0 || told === offset, () => `${value} is at ${offset}, and ${told} was acknowledged`)
        demand(sent!.fate?.outcome !== 'aborted', () => `${value} can be read, and its transaction was aborted`)
      }
    }
    const halves = new Map<string, boolean>()
    for (const [value, { place, fate }] of this.#sent) {
      const isThere = seen.has(value)
      if (fate === undefined) demand(place === undefined || isThere, () => `${value} was acknowledged and is gone`)
      else if (fate.outcome === 'committed') demand(isThere, () => `${value} was committed and is gone`)
      else {
        const others = halves.get(fate.key) ?? isThere
        demand(
          others === isThere || place === undefined,
          () => `only a part of the transaction of ${fate.key} can be read`,
        )
        halves.set(fate.key, others)
      }
    }
  }
}
