import type { SchemaExtras } from '@ottla/serdes/schemas'
import type { Candidate } from './candidate.ts'

/** The metadata property that lists, separated by commas, names that no field of the schema may have. */
const RESERVED = 'confluent:reserved'

/** Confluent's error types for the two kinds of reserved-field violation. Tools parse these names. */
const kinds = {
  JSON: { removed: 'RESERVED_PROPERTY_REMOVED', conflict: 'RESERVED_PROPERTY_CONFLICTS_WITH_PROPERTY' },
  others: { removed: 'RESERVED_FIELD_REMOVED', conflict: 'FIELD_CONFLICTS_WITH_RESERVED_FIELD' },
}

/**
 * Reports two kinds of violation in a new schema: fields that have a reserved name, and names that the previous version
 * reserved but the new schema does not.
 */
export function reservedFieldFindings(candidate: Candidate, previous: SchemaExtras | undefined): readonly string[] {
  const { removed, conflict } = candidate.schemaType === 'JSON' ? kinds.JSON : kinds.others
  const reserved = reservedBy(candidate)
  const gone = [...reservedBy(previous)].filter((name) => !reserved.has(name))
  const taken = [...reserved].filter((name) => candidate.parsed.hasField(name))
  return [
    ...gone.map((name) => {
      const what = `The new schema has the reserved field ${name} removed from its metadata, where the old schema has it`
      return `{errorType:'${removed}', description:'${what}; add it to ${RESERVED}'}`
    }),
    ...taken.map((name) => {
      const what = `The new schema has a field that conflicts with the reserved field ${name}`
      return `{errorType:'${conflict}', description:'${what}; give the field another name'}`
    }),
  ]
}

function reservedBy(extras: SchemaExtras | undefined): ReadonlySet<string> {
  const names = (extras?.metadata?.properties?.[RESERVED] ?? '').split(',').map((name) => name.trim())
  return new Set(names.filter((name) => name !== ''))
}
