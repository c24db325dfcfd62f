import type { SchemaExtras } from '@ottla/serdes/schemas'
import { type CompatibilityPolicy, type Schema, type SchemaFinding, TooManyTypesError } from '@ottla/serdes/schemas'
import { type Candidate, parse } from './candidate.ts'
import { type CompatibilityLevel, configOf } from './config.ts'
import type { SchemaVersion } from './records.ts'
import { RegistryError } from './registry-error.ts'
import { reservedFieldFindings } from './reserved-fields.ts'
import type { RegistryState } from './state.ts'

/**
 * Returns the reasons why a new schema is incompatible with the existing versions, or an empty list. The messages use
 * Confluent's format, because tools parse the error types from them.
 */
export function incompatibilities(
  state: RegistryState,
  candidate: Candidate,
  { subject, versions }: { readonly subject: string; readonly versions: readonly SchemaVersion[] },
): readonly string[] {
  const { level, policy, compatibilityGroup: group, validateFields } = configOf(state, subject)
  const groupOf = ({ metadata }: SchemaExtras) => (group === undefined ? undefined : metadata?.properties?.[group])
  const comparable = versions.filter((version) => groupOf(version) === groupOf(candidate))
  const reserved = validateFields ? reservedFieldFindings(candidate, comparable.at(-1)) : []
  const config = `{validateFields: '${validateFields}', compatibility: '${level}'}`
  const compared = level.endsWith('_TRANSITIVE') ? comparable.toReversed() : comparable.slice(-1)
  for (const version of level === 'NONE' ? [] : compared) {
    const findings = compareWith(state, version, { candidate, level, policy })
    if (findings.length === 0) continue
    return [
      ...reserved,
      ...findings,
      `{oldSchemaVersion: ${version.version}}`,
      `{oldSchema: '${version.schema}'}`,
      config,
    ]
  }
  return reserved.length === 0 ? [] : [...reserved, config]
}

interface Asked {
  readonly candidate: Candidate
  readonly level: CompatibilityLevel
  readonly policy: CompatibilityPolicy
}

function compareWith(state: RegistryState, version: SchemaVersion, asked: Asked): readonly string[] {
  const { parsed, schemaType } = asked.candidate
  if (version.schemaType === schemaType) return compare(parsed, parseStored(state, version), asked)
  const text = `The new schema is of type ${schemaType}, but the old one is of type ${version.schemaType}`
  return [`{description:'${text}; use a new subject for it'}`]
}

/**
 * Parses a stored version. It can fail, because another registry implementation may have accepted a schema that this
 * one cannot parse.
 */
function parseStored(state: RegistryState, version: SchemaVersion): Schema {
  try {
    return parse(state, version)
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const what = `Cannot compare with version ${version.version} of subject ${version.subject}`
    throw new RegistryError(error.errorName, `${what}: ${error.message}`, { cause: error })
  }
}

function compare(next: Schema, old: Schema, { level, policy }: Asked): readonly string[] {
  try {
    const backward = level.startsWith('FORWARD') ? [] : next.findingsFor(old, { newer: 'reader', policy })
    const forward = level.startsWith('BACKWARD') ? [] : old.findingsFor(next, { newer: 'writer', policy })
    return [
      ...backward.map((finding) => entry(finding, 'The new schema cannot read data of the old one')),
      ...forward.map((finding) => entry(finding, 'The old schema cannot read data of the new one')),
    ]
  } catch (error) {
    if (!(error instanceof TooManyTypesError)) throw error
    throw new RegistryError('tooLarge', `The schema cannot be compared: ${error.message}`, { cause: error })
  }
}

function entry({ kind, path, text, subject }: SchemaFinding, what: string): string {
  return `{errorType:'${kind}', description:'${what}: at ${path}, ${text}', additionalInfo:'${subject}'}`
}
