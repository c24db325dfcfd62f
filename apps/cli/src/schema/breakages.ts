import { type CompatibilityPolicy, type Schema, type SchemaFinding, TooManyTypesError } from '@ottla/serdes/schemas'
import { InputError } from '../errors/report.ts'

/** An incompatibility between a new schema and an older version, with its location and a suggested fix. */
export interface Breakage {
  /**
   * The affected consumers: those with the new schema, which cannot read older records, or those with the older schema,
   * which cannot read new records.
   */
  readonly breaks: 'consumers with the new schema' | 'consumers with the older schema'
  /** The version number of the older schema that the new schema was compared with. */
  readonly version: number
  readonly path: string
  /** For Avro, whose paths contain field indexes, the field names, such as `customer.name`. */
  readonly field?: string
  readonly text: string
  readonly kind: string
}

export interface Compared {
  readonly version: number
  readonly older: Schema
  readonly newer: Schema
  readonly policy: CompatibilityPolicy
}

/** Returns the incompatibilities in both directions. Both schemas must have the same type. */
export function breakages({ version, older, newer, policy }: Compared): readonly Breakage[] {
  const of =
    (breaks: Breakage['breaks'], reader: Schema) =>
    ({ path, text, kind }: SchemaFinding): Breakage => {
      const field = fieldAt(reader.text, path)
      return { breaks, version, path, ...(field !== '' && { field }), text, kind }
    }
  try {
    return [
      ...newer.findingsFor(older, { newer: 'reader', policy }).map(of('consumers with the new schema', newer)),
      ...older.findingsFor(newer, { newer: 'writer', policy }).map(of('consumers with the older schema', older)),
    ]
  } catch (error) {
    if (!(error instanceof TooManyTypesError)) throw error
    throw new InputError(`the schema cannot be compared with version ${version}: ${error.message}`, { cause: error })
  }
}

/**
 * Converts a path in a schema to the dotted names of the fields along it. Returns an empty string if there are none.
 */
function fieldAt(schema: string, path: string): string {
  if (!path.startsWith('/')) return ''
  const names: string[] = []
  let place: unknown = JSON.parse(schema)
  let above = ''
  for (const step of path.split('/').slice(1)) {
    place = Object(place)[step]
    // The path continues inside a type that is referenced by name, whose definition is elsewhere.
    if (typeof place !== 'object' || place === null) break
    if (above === 'fields' && 'name' in place) names.push(String(place.name))
    above = step
  }
  return names.join('.')
}

/** Formats incompatibilities for the terminal, grouped by the affected consumers. */
export function breakagesText(list: readonly Breakage[], nameOf = (version: number) => `version ${version}`): string {
  const groups = new Map<string, string[]>()
  for (const { breaks, version, path, field, text, kind } of list) {
    const heading =
      breaks === 'consumers with the new schema'
        ? `  consumers with the new schema cannot read the records of ${nameOf(version)}:`
        : `  consumers with ${nameOf(version)} cannot read new records:`
    const lines = groups.get(heading) ?? []
    lines.push(`    ${path}${field === undefined ? '' : ` (${field})`}: ${text} (${kind})`)
    groups.set(heading, lines)
  }
  return [...groups].flatMap(([heading, lines]) => [heading, ...lines, '']).join('\n')
}
