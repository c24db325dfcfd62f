import { inFormat } from '../registry/candidate.ts'
import type { SchemaVersion } from '../registry/records.ts'
import type { RegistryState } from '../registry/state.ts'
import { inContextOf } from '../registry/subject.ts'
import { type SchemaTags, tagsIn } from '../registry/tags.ts'
import { type Call, isSet } from './call.ts'

/** Applies the `format` and `referenceFormat` query parameters to a version. */
export function formatAsRequested(state: RegistryState, version: SchemaVersion, query: Call['query']): SchemaVersion {
  const found = inFormat(state, version, query.format)
  if (query.referenceFormat !== 'qualified') return found
  const references = found.references.map((one) => ({ ...one, subject: inContextOf(one.subject, found.subject) }))
  return { ...found, references }
}

/** Returns the schema's inline tags if the request has `findTags=true`. */
export function requestedTags(
  state: RegistryState,
  version: SchemaVersion,
  query: Call['query'],
): { readonly schemaTags?: readonly SchemaTags[] } {
  const schemaTags = isSet(query, 'findTags') ? tagsIn(state, version) : []
  return schemaTags.length > 0 ? { schemaTags } : {}
}
