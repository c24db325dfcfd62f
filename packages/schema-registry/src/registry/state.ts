import { RESERVED_IDS } from '@ottla/client/service-topics'
import type { SchemaExtras } from '@ottla/serdes/schemas'
import { guidFromBase64, guidOf, type SchemaReference } from '@ottla/serdes/schemas'
import { Associations } from './association.ts'
import {
  lastIdRecord,
  parseFields,
  type SchemaVersion,
  type StoredSettings,
  schemaKey,
  schemaRecord,
  schemaTombstone,
  type TopicRecord,
} from './records.ts'
import { contextOf, inContextOf } from './subject.ts'

/** In a copy of a registry, a new context starts after the last ID of this one, because the original may have had it too. */
const NEW_CONTEXTS = `.${RESERVED_IDS}`

/** The schema IDs of one context, indexed by ID and by content GUID. */
interface Context {
  readonly byId: Map<number, Set<SchemaVersion>>
  /** A schema has several IDs only after an import. */
  readonly idsByGuid: Map<string, Set<number>>
}

/**
 * The registry's state, built from the records of the `_schemas` topic. Only `apply` changes it, so all nodes have the
 * same state at the same offset.
 */
export class RegistryState {
  /**
   * Schemas that `RemoteSchemas` fetched from other hosts, keyed by URL. This is the only state that does not come from
   * records.
   */
  readonly remoteSchemas = new Map<string, string>()
  readonly associations = new Associations()
  /** Incremented for each applied record. */
  revision = 0
  readonly #subjects = new Map<string, Map<number, SchemaVersion>>()
  /** The versions that reference each subject, keyed by the referenced subject. */
  readonly #referrers = new Map<string, Set<SchemaVersion>>()
  readonly #contexts = new Map<string, Context>()
  /** The highest ID of each context, even of a deleted one. IDs are not reused, because records still carry them. */
  readonly #lastIds = new Map<string, number>()
  /** The highest ID of each context that a `lastIdRecord` protects from compaction. */
  readonly #savedLastIds = new Map<string, number>()
  /** Schema records that compaction keeps although they were cleared or lost their ID to another schema, by key. */
  readonly #overruled = new Map<string, Pick<SchemaVersion, 'subject' | 'version' | 'id'>>()
  readonly #settings = {
    CONFIG: new Map<string | null, StoredSettings>(),
    MODE: new Map<string | null, StoredSettings>(),
  }

  /** Applies a record. An invalid record changes nothing, and the reason is returned. */
  apply({ key, value, timestampMs }: TopicRecord): string | undefined {
    this.revision += 1
    const keyFields = parseFields(key)
    const valueFields = value === null ? null : parseFields(value)
    if (keyFields === undefined || valueFields === undefined) return 'it is not a registry record in JSON'
    const { keytype, subject = null } = keyFields
    switch (keytype) {
      case 'SCHEMA':
        return this.#applySchema(keyFields, valueFields, timestampMs)
      case 'DELETE_SUBJECT':
        return valueFields === null ? undefined : this.#deleteUpTo(valueFields)
      case 'CLEAR_SUBJECT':
        if (valueFields === null || typeof subject !== 'string') return undefined
        for (const version of this.versionsOf(subject)) {
          this.#remove(version)
          this.#overruled.set(schemaKey(subject, version.version), version)
        }
        return undefined
      case 'CONFIG':
      case 'MODE':
        if (subject !== null && typeof subject !== 'string') return 'its subject is not a string'
        if (valueFields === null) this.#settings[keytype].delete(subject)
        else this.#settings[keytype].set(subject, withoutSubject(valueFields))
        return undefined
      case 'CONTEXT':
        if (typeof keyFields.context !== 'string') return 'it names no context'
        if (valueFields === null) this.#removeContext(keyFields.context)
        else this.#context(keyFields.context)
        return undefined
      case 'ASSOC':
        return this.associations.apply(keyFields, valueFields, timestampMs)
      case 'NOOP':
        if (typeof subject !== 'string' || !isNumber(valueFields?.lastId)) return undefined
        this.#savedLastIds.set(contextOf(subject), valueFields.lastId)
        this.#raiseLastId(contextOf(subject), valueFields.lastId)
        return undefined
      default:
        return `${String(keytype)} is not a kind of record that this registry knows`
    }
  }

  /**
   * Returns the records that must precede a change, so that the compacted topic builds the same state as the whole one.
   * They also make up for the deletions of other registries.
   */
  findSafeguards(change: readonly TopicRecord[]): TopicRecord[] {
    const scoped = (subject: string, id: unknown) => `${contextOf(subject)} ${id}`
    const [removedIds, writtenIds, subjects] = [new Set<string>(), new Set<string>(), new Set<string>()]
    for (const { key, value } of change) {
      const { keytype, subject, version } = parseFields(key)!
      if (keytype !== 'SCHEMA' || typeof subject !== 'string') continue
      subjects.add(subject)
      const old = this.version(subject, version as number)
      if (value === null) removedIds.add(scoped(subject, old?.id))
      else writtenIds.add(scoped(subject, parseFields(value)!.id))
    }
    const records: TopicRecord[] = []
    for (const [context, id] of this.#lastIds) {
      const mayVanish = !this.#contexts.get(context)?.byId.has(id) || removedIds.has(`${context} ${id}`)
      if (mayVanish && this.#savedLastIds.get(context) !== id) records.push(lastIdRecord(context, id))
    }
    // An overruled record takes effect again once compaction has removed the record that overruled it.
    for (const one of this.#overruled.values()) {
      const id = scoped(one.subject, one.id)
      if (!subjects.has(one.subject) && !removedIds.has(id) && !writtenIds.has(id)) continue
      const current = this.version(one.subject, one.version)
      records.push(current === undefined ? schemaTombstone(one) : schemaRecord(current))
    }
    return records
  }

  /** Returns a subject's versions in ascending order, including soft-deleted ones. */
  versionsOf(subject: string): readonly SchemaVersion[] {
    return [...(this.#subjects.get(subject)?.values() ?? [])].sort((one, other) => one.version - other.version)
  }

  version(subject: string, version: number): SchemaVersion | undefined {
    return this.#subjects.get(subject)?.get(version)
  }

  subjects({ deleted }: { readonly deleted: boolean }): readonly string[] {
    const names: string[] = []
    for (const [subject, versions] of this.#subjects) {
      if (deleted || [...versions.values()].some(({ isDeleted }) => !isDeleted)) names.push(subject)
    }
    return names.sort()
  }

  contexts(): readonly string[] {
    return ['.', ...[...this.#contexts.keys()].filter((name) => name !== '.').sort()]
  }

  /** Returns all versions that have this schema ID, or an empty list. */
  byId(context: string, id: number): readonly SchemaVersion[] {
    return [...(this.#contexts.get(context)?.byId.get(id) ?? [])]
  }

  byGuid(guid: string): readonly { readonly context: string; readonly id: number }[] {
    const found: { context: string; id: number }[] = []
    for (const context of this.contexts()) {
      const id = this.#findId(context, guid)
      if (id !== undefined) found.push({ context, id })
    }
    return found
  }

  /** Returns the highest ID assigned in a context, or 0 if it has had no schema. */
  lastId(context: string): number {
    return this.#lastIds.get(context) ?? 0
  }

  /** Returns the existing ID of a schema in this context, or else the next free ID. */
  idFor(context: string, guid: string): number {
    return this.#findId(context, guid) ?? (this.#lastIds.get(context) ?? this.lastId(NEW_CONTEXTS)) + 1
  }

  /**
   * Returns the non-deleted versions that reference the given version, or any version of the subject if none is given.
   */
  referencesTo(subject: string, version?: number): readonly SchemaVersion[] {
    const isMeant = (one: SchemaVersion) =>
      one.references.some(
        (reference) =>
          inContextOf(reference.subject, one.subject) === subject &&
          (version === undefined || reference.version === version),
      )
    return [...(this.#referrers.get(subject) ?? [])].filter((one) => !one.isDeleted && isMeant(one))
  }

  /** Returns the subjects and contexts that have their own settings. Null is the default context. */
  settingsOwners(kind: 'CONFIG' | 'MODE'): readonly (string | null)[] {
    return [...this.#settings[kind].keys()]
  }

  settings(kind: 'CONFIG' | 'MODE', subject: string | null): StoredSettings | undefined {
    return this.#settings[kind].get(subject)
  }

  /** Returns the lowest ID of a schema, because the order of its records can change with compaction. */
  #findId(context: string, guid: string): number | undefined {
    const ids = this.#contexts.get(context)?.idsByGuid.get(guid)
    return ids && [...ids].reduce((one, other) => Math.min(one, other))
  }

  #raiseLastId(context: string, id: number): void {
    this.#lastIds.set(context, Math.max(this.lastId(context), id))
  }

  #applySchema(key: Fields, value: Fields | null, timestampMs: number | undefined): string | undefined {
    const { subject, version } = key
    if (typeof subject !== 'string' || !isNumber(version)) return 'its key has no subject or version'
    const old = this.version(subject, version)
    this.#overruled.delete(schemaKey(subject, version))
    if (value === null) {
      if (old !== undefined) this.#remove(old)
      return undefined
    }
    const { id, schema, schemaType = 'AVRO', deleted = false } = value
    if (!isNumber(id) || typeof schema !== 'string' || typeof schemaType !== 'string')
      return 'its id or schema is missing'
    const references = (Array.isArray(value.references) ? value.references : []) as readonly SchemaReference[]
    // Keep metadata and rules as stored, without validation: rules that this registry would reject may already be in
    // use.
    const { metadata, ruleSet } = value as SchemaExtras
    const extras = { ...(metadata && { metadata }), ...(ruleSet && { ruleSet }) }
    const guid = typeof value.md5 === 'string' ? guidFromBase64(value.md5) : guidOf(schema, references, extras)
    const context = this.#context(contextOf(subject))
    const [same] = context.byId.get(id) ?? []
    // Two different schemas can have the same ID if two nodes both acted as leader. The first schema wins, because data
    // has been written with it.
    if (same !== undefined && same.guid !== guid && same !== old) {
      this.#overruled.set(schemaKey(subject, version), { subject, version, id })
      return `id ${id} belongs to another schema already`
    }
    if (old !== undefined) this.#remove(old)
    const isDeleted = deleted === true
    const written = timestampMs === undefined ? {} : { timestampMs }
    this.#add({ subject, version, id, guid, schemaType, references, ...extras, schema, isDeleted, ...written }, context)
    return undefined
  }

  #deleteUpTo({ subject, version }: Fields): string | undefined {
    if (typeof subject !== 'string' || !isNumber(version)) return 'it has no subject or version'
    for (const one of this.versionsOf(subject)) {
      if (one.version > version || one.isDeleted) continue
      this.#remove(one)
      this.#add({ ...one, isDeleted: true }, this.#context(contextOf(subject)))
    }
    return undefined
  }

  #add(version: SchemaVersion, context: Context): void {
    const versions = this.#subjects.get(version.subject)
    if (versions === undefined) this.#subjects.set(version.subject, new Map([[version.version, version]]))
    else versions.set(version.version, version)
    for (const { subject } of version.references) {
      const name = inContextOf(subject, version.subject)
      this.#referrers.set(name, (this.#referrers.get(name) ?? new Set()).add(version))
    }
    const same = context.byId.get(version.id)
    if (same === undefined) context.byId.set(version.id, new Set([version]))
    else same.add(version)
    context.idsByGuid.set(version.guid, (context.idsByGuid.get(version.guid) ?? new Set<number>()).add(version.id))
    this.#raiseLastId(contextOf(version.subject), version.id)
    if (version.subject === RESERVED_IDS) this.#raiseLastId(NEW_CONTEXTS, version.id)
  }

  #remove(version: SchemaVersion): void {
    const { subject, id, guid } = version
    const versions = this.#subjects.get(subject)
    versions?.delete(version.version)
    if (versions?.size === 0) this.#subjects.delete(subject)
    for (const reference of version.references) {
      const name = inContextOf(reference.subject, subject)
      const referrers = this.#referrers.get(name)
      referrers?.delete(version)
      if (referrers?.size === 0) this.#referrers.delete(name)
    }
    const context = this.#context(contextOf(subject))
    const same = context.byId.get(id)
    same?.delete(version)
    if (same?.size !== 0) return
    context.byId.delete(id)
    const ids = context.idsByGuid.get(guid)
    if (ids?.delete(id) && ids.size === 0) context.idsByGuid.delete(guid)
  }

  /** Removes a context, unless it still has schemas. In that case the context's tombstone is ignored. */
  #removeContext(name: string): void {
    if (this.#contexts.get(name)?.byId.size === 0) this.#contexts.delete(name)
  }

  #context(name: string): Context {
    let context = this.#contexts.get(name)
    if (context === undefined) {
      context = { byId: new Map(), idsByGuid: new Map() }
      this.#contexts.set(name, context)
    }
    return context
  }
}

type Fields = Readonly<Record<string, unknown>>

function withoutSubject({ subject: _subject, ...settings }: Fields): StoredSettings {
  return settings
}

function isNumber(value: unknown): value is number {
  return Number.isSafeInteger(value)
}
