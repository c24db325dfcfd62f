/**
 * Indexes the entries of a response, so that matching them to a request takes linear time. The first entry of a key
 * wins.
 */
export function indexBy<Entry, Key>(entries: readonly Entry[], keyOf: (entry: Entry) => Key): ReadonlyMap<Key, Entry> {
  return new Map(entries.toReversed().map((entry) => [keyOf(entry), entry]))
}
