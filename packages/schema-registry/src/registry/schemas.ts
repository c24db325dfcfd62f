import { guidOf } from '@ottla/serdes/schemas'
import { topicSubjectOf } from './association.ts'
import { type Candidate, checkNew, parseCandidate, type SchemaRequest, withInheritedFields } from './candidate.ts'
import { incompatibilities } from './compatibility.ts'
import { configOf } from './config.ts'
import { checkRegistering, checkWritable } from './mode.ts'
import {
  type Change,
  contextRecord,
  type SchemaVersion,
  schemaRecord,
  schemaTombstone,
  settingsRecord,
  subjectDeletion,
  type TopicRecord,
} from './records.ts'
import { type Mention, RegistryError } from './registry-error.ts'
import type { RegistryState } from './state.ts'
import { checkSubject, contextOf, DEFAULT_CONTEXT } from './subject.ts'
import { hasTagChanges, retagged, VERSION_PROPERTY, withVersion } from './tags.ts'

/** A record carries its schema's ID as an int32. */
const ID_MAX = 0x7fff_ffff

/** Registers a schema under a subject. If the subject already has it, returns the existing version. */
export function register(state: RegistryState, subject: string, request: SchemaRequest): Change<SchemaVersion> {
  checkSubject(subject)
  if (hasTagChanges(request)) {
    return register(state, subject, retagged(state, subject, request))
  }
  const { id: given } = request
  const importedId = typeof given === 'number' && given > 0 ? given : undefined
  checkRegistering(state, subject, importedId !== undefined)
  if (importedId !== undefined) return importVersion(state, subject, { request, id: importedId })
  const candidate = parseCandidate(state, subject, withInheritedFields(state, subject, request))
  const all = state.versionsOf(subject)
  const versions = all.filter(({ isDeleted }) => !isDeleted)
  const same = versions.findLast(({ guid }) => guid === candidate.guid)
  if (same !== undefined) return { records: [], answer: same }
  const next = (all.at(-1)?.version ?? 0) + 1
  const { version: wanted } = request
  if (typeof wanted === 'number' && wanted > 0 && wanted !== next) {
    throw new RegistryError('invalidSchema', `The next version of subject ${subject} is ${next}, not ${wanted}`)
  }
  const taggedAt = candidate.metadata?.properties?.[VERSION_PROPERTY]
  if (taggedAt !== undefined && (request.metadata ?? null) === null && taggedAt !== String(next)) {
    // The `confluent:version` metadata property was inherited from the previous version, so update it to this version's
    // number.
    return register(state, subject, { ...request, metadata: withVersion(candidate.metadata, String(next)) })
  }
  checkNew(candidate, { isStrict: configOf(state, subject).validateNewSchemas })
  const reasons = incompatibilities(state, candidate, { subject, versions })
  if (reasons.length > 0) {
    const text = `The schema is incompatible with an earlier schema for subject "${subject}", details: [${reasons.join(', ')}]`
    throw new RegistryError('incompatible', text)
  }
  const id = state.idFor(contextOf(subject), candidate.guid)
  if (id > ID_MAX) {
    const text = `This context has no IDs left, because a schema has had the largest one, ${ID_MAX}. Register new schemas in another context, or import them with free IDs`
    throw new RegistryError('notPermitted', text)
  }
  const added = versionOf(candidate, { subject, version: next, id })
  // The new version replaces soft-deleted versions of the same schema, unless they are referenced.
  const replaced = all.filter((one) => one.id === id && state.referencesTo(subject, one.version).length === 0)
  const records = [...newContext(state, subject), schemaRecord(added), ...replaced.map(schemaTombstone)]
  return { records, answer: added }
}

/** Imports a version from another registry with its original ID, so that data written with that ID can be read. */
function importVersion(
  state: RegistryState,
  subject: string,
  { request, id }: { readonly request: SchemaRequest; readonly id: number },
): Change<SchemaVersion> {
  if (!Number.isInteger(id) || id > ID_MAX) {
    throw new RegistryError('invalidSchema', `The id ${id} is not an integer from 1 to ${ID_MAX}`)
  }
  const candidate = parseCandidate(state, subject, request)
  const [holder] = state.byId(contextOf(subject), id)
  // The other registry may have used one ID for two schemas with the same text but different types.
  const guids = [candidate.guid, guidOf(candidate.schema, candidate.references, candidate)]
  if (holder !== undefined && !guids.includes(holder.guid)) {
    throw new RegistryError(
      'notPermitted',
      (mention) =>
        `Id ${id} belongs to another schema, ${mention(holder.subject, `that of version ${holder.version} of subject ${holder.subject}`)}`,
    )
  }
  const { version: given } = request
  const last = state.versionsOf(subject).at(-1)?.version ?? 0
  const version = typeof given === 'number' && given > 0 ? given : last + 1
  const same = state.versionsOf(subject).find((one) => one.id === id && !one.isDeleted)
  if (same !== undefined && (same.version === version || version === last + 1)) return { records: [], answer: same }
  const other = state.version(subject, version)
  if (other !== undefined && other.id !== id) {
    throw new RegistryError('notPermitted', `Version ${version} of subject ${subject} has id ${other.id}, not ${id}`)
  }
  const added = versionOf({ ...candidate, guid: holder?.guid ?? candidate.guid }, { subject, version, id })
  return { records: [...newContext(state, subject), schemaRecord(added)], answer: added }
}

function versionOf(
  { guid, schemaType, references, metadata, ruleSet, schema }: Candidate,
  place: Pick<SchemaVersion, 'subject' | 'version' | 'id'>,
): SchemaVersion {
  const extras = { ...(metadata !== undefined && { metadata }), ...(ruleSet !== undefined && { ruleSet }) }
  return { ...place, guid, schemaType, references, ...extras, schema, isDeleted: false }
}

function newContext(state: RegistryState, subject: string) {
  const context = contextOf(subject)
  return state.contexts().includes(context) ? [] : [contextRecord(context, true)]
}

/** Deletes a context. It must be empty, even of soft-deleted versions. */
export function deleteContext(state: RegistryState, context: string): Change<undefined> {
  const [subject] = state.subjects({ deleted: true }).filter((one) => contextOf(one) === context)
  if (subject !== undefined) {
    throw new RegistryError(
      'contextNotEmpty',
      (mention) =>
        `Context ${context} has subjects, such as ${mention(subject, subject)}; delete them permanently first`,
    )
  }
  const isThere = state.contexts().includes(context) && context !== DEFAULT_CONTEXT
  return { records: isThere ? [contextRecord(context, false)] : [], answer: undefined }
}

/** Finds the version of a subject that has the given schema. */
export function lookUp(
  state: RegistryState,
  subject: string,
  request: SchemaRequest & { readonly deleted: boolean },
): SchemaVersion {
  const versions = existingVersions(state, subject, request)
  const { guid, schemaType, schema, references, metadata, ruleSet } = parseCandidate(state, subject, request)
  const textGuid = guidOf(schema, references)
  const isBare = metadata === undefined && ruleSet === undefined
  // A lookup without metadata and rules also matches versions that have them, because clients may not know about them.
  const isSame = (version: SchemaVersion) =>
    isBare && version.schemaType === schemaType && guidOf(version.schema, version.references) === textGuid
  const found = versions.findLast((version) => version.guid === guid) ?? versions.findLast(isSame)
  if (found === undefined) throw new RegistryError('schemaNotFound', `Subject ${subject} does not have this schema`)
  return found
}

/**
 * Returns the reasons why a schema is incompatible with the given version, or with the subject's versions if none is
 * given.
 */
export function checkCompatibility(
  state: RegistryState,
  subject: string,
  {
    request,
    version,
    isVerbose,
  }: { readonly request: SchemaRequest; readonly version?: string; readonly isVerbose?: boolean },
): readonly string[] {
  let versions = state.versionsOf(subject).filter(({ isDeleted }) => !isDeleted)
  if (version !== undefined) {
    const number = parseVersion(version)
    if (number === 'latest') versions = versions.slice(-1)
    else versions = [findVersion(state, subject, { version, deleted: false, unknownSubject: 'versionNotFound' })]
  }
  let candidate: Candidate
  try {
    candidate = parseCandidate(state, subject, withInheritedFields(state, subject, request))
  } catch (error) {
    // Only a verbose response has messages that can explain an invalid schema.
    if (isVerbose && error instanceof RegistryError && error.errorName === 'invalidSchema') return [error.message]
    throw error
  }
  return incompatibilities(state, candidate, { subject, versions })
}

/** Finds the latest version whose metadata has all the given properties. */
export function findByMetadata(
  state: RegistryState,
  subject: string,
  { properties, deleted }: { readonly properties: readonly (readonly [string, string])[]; readonly deleted: boolean },
): SchemaVersion {
  const found = existingVersions(state, subject, { deleted }).findLast(({ metadata }) =>
    properties.every(([key, value]) => metadata?.properties?.[key] === value),
  )
  if (found === undefined) throw new RegistryError('schemaNotFound', `Subject ${subject} has no such metadata`)
  return found
}

export function existingVersions(
  state: RegistryState,
  subject: string,
  { deleted }: { readonly deleted: boolean },
): readonly SchemaVersion[] {
  const versions = state.versionsOf(subject).filter(({ isDeleted }) => deleted || !isDeleted)
  if (versions.length === 0) throw new RegistryError('subjectNotFound', `Subject '${subject}' not found.`)
  return versions
}

export function findVersion(
  state: RegistryState,
  subject: string,
  {
    version,
    deleted,
    unknownSubject = 'subjectNotFound',
  }: {
    readonly version: string
    readonly deleted: boolean
    readonly unknownSubject?: 'subjectNotFound' | 'versionNotFound'
  },
): SchemaVersion {
  const number = parseVersion(version)
  const versions = state.versionsOf(subject).filter(({ isDeleted }) => deleted || !isDeleted)
  if (versions.length === 0) throw new RegistryError(unknownSubject, `Subject '${subject}' not found.`)
  const found = number === 'latest' ? versions.at(-1) : versions.find((one) => one.version === number)
  if (found === undefined) throw new RegistryError('versionNotFound', `Version ${version} not found.`)
  return found
}

/** Returns the records that permanently delete a subject with all its versions and settings. */
export function eraseSubject(state: RegistryState, subject: string): readonly TopicRecord[] {
  checkWritable(state, subject)
  const others = state.referencesTo(subject).filter((one) => one.subject !== subject)
  if (others.length > 0) throw referenced(`Subject ${subject}`, others)
  return [...state.versionsOf(subject).toReversed().map(schemaTombstone), ...settingsTombstones(state, subject)]
}

/** Throws if the subject is associated with a topic, which depends on its schemas. */
function checkNotAssociated(state: RegistryState, subject: string): void {
  const [association] = state.associations.ofSubject(subject)
  if (association === undefined) return
  throw new RegistryError('subjectAssociated', (mention) => {
    const topic = mention(
      topicSubjectOf(association),
      `${association.resourceName} (resource ${association.resourceId})`,
    )
    return `Subject ${subject} is associated with the ${association.associationType} of a topic, ${topic}; delete the association first`
  })
}

/** Deletes a subject. The response lists the deleted versions. A permanent delete requires a soft delete first. */
export function deleteSubject(
  state: RegistryState,
  subject: string,
  { permanent }: { readonly permanent: boolean },
): Change<readonly number[]> {
  checkWritable(state, subject)
  const all = existingVersions(state, subject, { deleted: true })
  checkNotAssociated(state, subject)
  const live = all.filter(({ isDeleted }) => !isDeleted)
  const others = state.referencesTo(subject).filter((one) => one.subject !== subject)
  if (others.length > 0) throw referenced(`Subject ${subject}`, others)
  if (permanent) {
    if (live.length > 0) {
      const text = `Subject '${subject}' was not deleted first before being permanently deleted`
      throw new RegistryError('subjectNotSoftDeleted', text)
    }
    const records = [...all.toReversed().map(schemaTombstone), ...settingsTombstones(state, subject)]
    return { records, answer: all.map(({ version }) => version) }
  }
  if (live.length === 0) {
    const text = `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`
    throw new RegistryError('subjectSoftDeleted', text)
  }
  // Compaction keeps only the last of these records, so it must also cover the versions that an earlier one deleted.
  return { records: [subjectDeletion(subject, all.at(-1)!.version)], answer: live.map(({ version }) => version) }
}

export function deleteVersion(
  state: RegistryState,
  subject: string,
  { version, permanent }: { readonly version: string; readonly permanent: boolean },
): Change<number> {
  checkWritable(state, subject)
  const found = findVersion(state, subject, { version, deleted: version !== 'latest' || permanent })
  const what = `Subject '${subject}' Version ${found.version}`
  const isLastLive = state.versionsOf(subject).every((one) => one.isDeleted || one === found)
  if (!found.isDeleted && isLastLive) checkNotAssociated(state, subject)
  const others = state.referencesTo(subject, found.version)
  if (others.length > 0) throw referenced(what, others)
  if (permanent) {
    if (!found.isDeleted) {
      const text = `${what} was not deleted first before being permanently deleted`
      throw new RegistryError('versionNotSoftDeleted', text)
    }
    const isLast = state.versionsOf(subject).length === 1
    const records = [schemaTombstone(found), ...(isLast ? settingsTombstones(state, subject) : [])]
    return { records, answer: found.version }
  }
  if (found.isDeleted) {
    const text = `${what} was soft deleted. Set permanent=true to delete permanently`
    throw new RegistryError('versionSoftDeleted', text)
  }
  return { records: [schemaRecord({ ...found, isDeleted: true })], answer: found.version }
}

function settingsTombstones(state: RegistryState, subject: string) {
  const kinds = (['CONFIG', 'MODE'] as const).filter((kind) => state.settings(kind, subject) !== undefined)
  return kinds.map((kind) => settingsRecord(kind, subject, null))
}

function referenced(what: string, by: readonly SchemaVersion[]): RegistryError {
  const list = (mention: Mention) =>
    new Set(by.slice(0, 10).map(({ subject, version }) => mention(subject, `${subject} version ${version}`)))
  return new RegistryError(
    'referenced',
    (mention) => `${what} is referenced by ${[...list(mention)].join(', ')}; delete that first`,
  )
}

export function parseVersion(version: string): number | 'latest' {
  if (version.toLowerCase() === 'latest' || version === '-1') return 'latest'
  const number = /^\d{1,10}$/.test(version) ? Number(version) : 0
  if (number >= 1 && number <= 0x7fff_ffff) return number
  const text = `The specified version '${version}' is not a valid version id; use a positive integer, or "latest"`
  throw new RegistryError('invalidVersion', text)
}
