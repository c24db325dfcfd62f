/** Confluent's names for field types, as rules see them. */
export type FieldType =
  | ('RECORD' | 'ENUM' | 'ARRAY' | 'MAP' | 'FIXED' | 'STRING' | 'BYTES')
  | ('INT' | 'LONG' | 'FLOAT' | 'DOUBLE' | 'BOOLEAN' | 'NULL')

/** A leaf field, or one item of an array or map field. */
export interface Field {
  /** The name including the enclosing record or message: `shop.Order.email`, or `$.email` in JSON. */
  readonly fullName: string
  readonly name: string
  readonly type: FieldType
  readonly tags: ReadonlySet<string>
  /** The record or message that contains the field. */
  readonly message: unknown
}

export type Visit = (value: unknown, field: Field) => unknown

/** Returns a copy of a value in which `visit` has transformed each leaf field. Null and undefined are not visited. */
export type FieldMap = (value: unknown, visit: Visit) => unknown

/** The tags that a schema's metadata assign by full field name. In a pattern, `*` matches one name and `**` several. */
export class MetadataTags {
  readonly #patterns: (readonly [pattern: string, tags: readonly string[]])[]
  readonly #known = new Map<string, ReadonlySet<string>>()

  constructor(tags: Readonly<Record<string, readonly string[]>> = {}) {
    this.#patterns = Object.entries(tags)
  }

  /** Returns the metadata tags of a field together with its inline tags. */
  of(fullName: string, own: Iterable<string> = []): ReadonlySet<string> {
    let tags = this.#known.get(fullName)
    if (tags === undefined) {
      const given = this.#patterns.flatMap(([pattern, list]) => (matches(pattern, fullName) ? list : []))
      tags = new Set([...own, ...given])
      this.#known.set(fullName, tags)
    }
    return tags
  }
}

/** Matches a wildcard pattern by tracking all positions at once, so that no pattern causes backtracking. */
function matches(pattern: string, name: string): boolean {
  let places = new Set([0])
  for (const token of pattern.match(/\*\*(?:\.?\*+)*|./gs) ?? []) {
    const next = new Set<number>()
    for (const place of places) {
      if (token.startsWith('*')) {
        for (let end = place; end <= name.length; end++) {
          next.add(end)
          if (token === '*' && name[end] === '.') break
        }
      } else if (token === '?' ? place < name.length && name[place] !== '.' : name[place] === token) next.add(place + 1)
    }
    places = next
  }
  return places.has(name.length)
}
