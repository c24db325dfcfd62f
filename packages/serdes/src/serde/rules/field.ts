/** Confluent's names for the types of fields, which rules can ask for. */
export type FieldType =
  | ('RECORD' | 'ENUM' | 'ARRAY' | 'MAP' | 'FIXED' | 'STRING' | 'BYTES')
  | ('INT' | 'LONG' | 'FLOAT' | 'DOUBLE' | 'BOOLEAN' | 'NULL')

/** A field that has no fields itself, or an item of it. */
export interface Field {
  /** With the record or message that it is in: `shop.Order.email`; `$.email` in JSON. */
  readonly fullName: string
  readonly name: string
  readonly type: FieldType
  readonly tags: ReadonlySet<string>
  /** The record or message that it is in. */
  readonly message: unknown
}

export type Visit = (value: unknown, field: Field) => unknown

/** Gives a copy of a value with what `visit` makes of each field that has no fields itself. Nothing is nothing: it is not visited. */
export type FieldMap = (value: unknown, visit: Visit) => unknown

/** Tags that the metadata of a schema give to fields by their full names, with `*` for one name and `**` for several. */
export class MetadataTags {
  readonly #patterns: (readonly [pattern: string, tags: readonly string[]])[]
  readonly #known = new Map<string, ReadonlySet<string>>()

  constructor(tags: Readonly<Record<string, readonly string[]>> = {}) {
    this.#patterns = Object.entries(tags)
  }

  /** Together with those that the schema itself gives to the field. */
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

/** Takes all ways at once, so that no pattern takes long. */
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
