import type { SchemaExtras } from '@ottla/serdes/schemas'
import { guidFromBase64, guidOf, type SchemaReference } from '@ottla/serdes/schemas'
import { Associations } from './association.ts'
import type { SchemaVersion, StoredSettings, TopicRecord } from './records.ts'
import { contextOf, inContextOf } from './subject.ts'

/** Schemas of one context by id, and the id of each content. */
interface Context {
  readonly byId: Map<number, Set<SchemaVersion>>
  readonly idByGuid: Map<string, number>
  /** Ids that were deleted are not given again. */
  lastId: number
}

/**
 * What the records of the `_schemas` topic add up to. It changes by `apply` alone, so every registry that reads the topic has the
 * same state at the same offset.
 */
export class RegistryState {
  /** Schemas of other hosts by their addresses, as `RemoteSchemas` has fetched them. Alone of all this, no record has them. */
  readonly remoteSchemas = new Map<string, string>()
  readonly associations = new Associations()
  /** Grows with each record. */
  revision = 0
  readonly #subjects = new Map<string, Map<number, SchemaVersion>>()
  /** Versions that refer to a subject, by its name. */
  readonly #referrers = new Map<string, Set<SchemaVersion>>()
  readonly #contexts = new Map<string, Context>()
  readonly #settings = {
    CONFIG: new Map<string | null, StoredSettings>(),
    MODE: new Map<string | null, StoredSettings>(),
  }

  /** Names what is wrong with a record that is not understood; such a one changes nothing. */
  apply({ key, value, timestampMs }: TopicRecord): string | undefined {
    this.revision += 1
    const keyFields = objectOf(key)
    const valueFields = value === null ? null : objectOf(value)
    if (keyFields === undefined || valueFields === undefined) return 'it is not JSON of a registry'
    const { keytype, subject = null } = keyFields
    switch (keytype) {
      case 'SCHEMA':
        return this.#applySchema(keyFields, valueFields, timestampMs)
      case 'DELETE_SUBJECT':
        return valueFields === null ? undefined : this.#deleteUpTo(valueFields)
      case 'CLEAR_SUBJECT':
        if (valueFields === null || typeof subject !== 'string') return undefined
        for (const version of this.versionsOf(subject)) this.#remove(version)
        return undefined
      case 'CONFIG':
      case 'MODE':
        if (subject !== null && typeof subject !== 'string') return 'its subject is not text'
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
        return undefined
      default:
        return `${String(keytype)} is not a kind of record that this registry knows`
    }
  }

  /** In order, those that were deleted but not for good among them. */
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

  /** All versions that have the id; none where there is no such schema. */
  byId(context: string, id: number): readonly SchemaVersion[] {
    return [...(this.#contexts.get(context)?.byId.get(id) ?? [])]
  }

  byGuid(guid: string): readonly { readonly context: string; readonly id: number }[] {
    const found: { context: string; id: number }[] = []
    for (const [context, { idByGuid }] of this.#contexts) {
      const id = idByGuid.get(guid)
      if (id !== undefined) found.push({ context, id })
    }
    return found
  }

  /** 0 where the context has had no schema. */
  lastId(context: string): number {
    return this.#contexts.get(context)?.lastId ?? 0
  }

  /** The id of the content in this context, or the next free one. */
  idFor(context: string, guid: string): number {
    const { idByGuid, lastId } = this.#contexts.get(context) ?? { idByGuid: new Map<string, number>(), lastId: 0 }
    return idByGuid.get(guid) ?? lastId + 1
  }

  /** Undeleted schemas that refer to a version, or to any version of the subject. */
  referencesTo(subject: string, version?: number): readonly SchemaVersion[] {
    const isMeant = (one: SchemaVersion) =>
      one.references.some(
        (reference) =>
          inContextOf(reference.subject, one.subject) === subject &&
          (version === undefined || reference.version === version),
      )
    return [...(this.#referrers.get(subject) ?? [])].filter((one) => !one.isDeleted && isMeant(one))
  }

  /** Subjects and contexts that have settings of their own; `null` is the default context. */
  settingsOwners(kind: 'CONFIG' | 'MODE'): readonly (string | null)[] {
    return [...this.#settings[kind].keys()]
  }

  settings(kind: 'CONFIG' | 'MODE', subject: string | null): StoredSettings | undefined {
    return this.#settings[kind].get(subject)
  }

  #applySchema(key: Fields, value: Fields | null, timestampMs: number | undefined): string | undefined {
    const { subject, version } = key
    if (typeof subject !== 'string' || !isNumber(version)) return 'its key has no subject or version'
    const old = this.version(subject, version)
    if (value === null) {
      if (old !== undefined) this.#remove(old)
      return undefined
    }
    const { id, schema, schemaType = 'AVRO', deleted = false } = value
    if (!isNumber(id) || typeof schema !== 'string' || typeof schemaType !== 'string')
      return 'its id or schema is missing'
    const references = (Array.isArray(value.references) ? value.references : []) as readonly SchemaReference[]
    // As they were written: what this registry would not take may be in use all the same.
    const { metadata, ruleSet } = value as SchemaExtras
    const extras = { ...(metadata && { metadata }), ...(ruleSet && { ruleSet }) }
    const guid = typeof value.md5 === 'string' ? guidFromBase64(value.md5) : guidOf(schema, references, extras)
    const context = this.#context(contextOf(subject))
    const [same] = context.byId.get(id) ?? []
    // Two registries that both took themselves for the leader. Data are written with what came first.
    if (same !== undefined && same.guid !== guid && same !== old) return `id ${id} belongs to another schema already`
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
    if (!context.idByGuid.has(version.guid)) context.idByGuid.set(version.guid, version.id)
    context.lastId = Math.max(context.lastId, version.id)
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
    if (context.idByGuid.get(guid) === id) context.idByGuid.delete(guid)
  }

  /** A context with schemas stays, whatever the record says. */
  #removeContext(name: string): void {
    if (this.#contexts.get(name)?.byId.size === 0) this.#contexts.delete(name)
  }

  #context(name: string): Context {
    let context = this.#contexts.get(name)
    if (context === undefined) {
      context = { byId: new Map(), idByGuid: new Map(), lastId: 0 }
      this.#contexts.set(name, context)
    }
    return context
  }
}

type Fields = Readonly<Record<string, unknown>>

function objectOf(text: string): Fields | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : undefined
  } catch {
    return undefined
  }
}

function withoutSubject({ subject: _subject, ...settings }: Fields): StoredSettings {
  return settings
}

function isNumber(value: unknown): value is number {
  return Number.isSafeInteger(value)
}
