import { type BsonDocument, documentAt } from './bson.ts'

/** Joins the fragments into which `$changeStreamSplitLargeEvent` splits an event above 16 MB. */
export class SplitEvents {
  #fragments: BsonDocument | undefined

  /** A stream must not resume from its position while this is true. */
  get isIncomplete(): boolean {
    return this.#fragments !== undefined
  }

  /** Returns the whole event, with the resume token of its last fragment, or undefined if more fragments follow. */
  add(entry: BsonDocument): BsonDocument | undefined {
    const split = documentAt(entry, 'splitEvent')
    if (split === undefined) return entry
    const whole = new Map([...(this.#fragments ?? []), ...entry])
    whole.delete('splitEvent')
    this.#fragments = split.get('fragment') === split.get('of') ? undefined : whole
    return this.isIncomplete ? undefined : whole
  }
}
