import { createHash } from 'node:crypto'
import { guidFromHex } from '@ottla/serdes/schemas'
import type { TopicRecord } from './records.ts'

/** Links a topic's keys or values to a subject, regardless of the subject's name. */
export interface Association {
  readonly subject: string
  readonly guid: string
  readonly resourceName: string
  /** The ID of the cluster that has the topic. */
  readonly resourceNamespace: string
  readonly resourceId: string
  readonly resourceType: string
  readonly associationType: string
  readonly lifecycle: Lifecycle
  /** Whether the association is protected from changes. Only a request that sets `frozen` to false can update it. */
  readonly frozen: boolean
  /** The timestamp of the association's first record. `updateTs` is that of its latest record. */
  readonly createTs?: number
  readonly updateTs?: number
}

/** A strongly associated subject belongs to one topic only, and is deleted with it. */
export type Lifecycle = 'STRONG' | 'WEAK'

/** Confluent's format supports several tenants. This registry has only the default one. */
const TENANT = 'default'

type Place = Pick<Association, 'subject' | 'resourceName' | 'resourceNamespace' | 'resourceType' | 'associationType'>

/** Builds the record key. Its bytes must never change, because the topic is compacted. */
function keyOf({ subject, resourceName, resourceNamespace, resourceType, associationType }: Place): string {
  const resource = { resourceName, resourceNamespace, resourceType, associationType }
  return JSON.stringify({ keytype: 'ASSOC', tenant: TENANT, ...resource, subject, magic: 0 })
}

/** Derives a deterministic GUID for an association, so that clients can safely repeat a request. */
export function guidOfAssociation(place: Place): string {
  return guidFromHex(createHash('md5').update(keyOf(place)).digest('hex'))
}

export function associationRecord(association: Association): TopicRecord {
  const { subject, guid, updateTs: _updateTs, ...fields } = association
  return { key: keyOf(association), value: JSON.stringify({ subject, guid, tenant: TENANT, ...fields }) }
}

export function associationTombstone(association: Association): TopicRecord {
  return { key: keyOf(association), value: null }
}

const resourceFields = ['resourceName', 'resourceNamespace', 'resourceType', 'associationType'] as const

/** All associations, indexed by subject and by resource name. */
export class Associations {
  readonly #byKey = new Map<string, Association>()
  readonly #bySubject = new Map<string, Set<string>>()
  readonly #byName = new Map<string, Set<string>>()

  /** Applies a record. Returns the reason if the record is invalid. */
  apply(
    key: Readonly<Record<string, unknown>>,
    value: Readonly<Record<string, unknown>> | null,
    timestampMs: number | undefined,
  ): string | undefined {
    const { subject } = key
    if (typeof subject !== 'string' || resourceFields.some((name) => typeof key[name] !== 'string')) {
      return 'it names no resource or subject'
    }
    const place = { ...(key as unknown as Place) }
    const id = keyOf(place)
    const old = this.#byKey.get(id)
    if (value === null) {
      this.#byKey.delete(id)
      remove(this.#bySubject, subject, id)
      remove(this.#byName, place.resourceName, id)
      return undefined
    }
    const { guid, resourceId, lifecycle, frozen, createTs } = value
    const createdMs = typeof createTs === 'number' ? createTs : (old?.createTs ?? timestampMs)
    this.#byKey.set(id, {
      subject,
      guid: typeof guid === 'string' ? guid : guidOfAssociation(place),
      resourceName: place.resourceName,
      resourceNamespace: place.resourceNamespace,
      resourceId: typeof resourceId === 'string' ? resourceId : '',
      resourceType: place.resourceType,
      associationType: place.associationType,
      lifecycle: lifecycle === 'STRONG' ? 'STRONG' : 'WEAK',
      frozen: frozen === true,
      ...(createdMs !== undefined && { createTs: createdMs }),
      ...(timestampMs !== undefined && { updateTs: timestampMs }),
    })
    add(this.#bySubject, subject, id)
    add(this.#byName, place.resourceName, id)
    return undefined
  }

  ofSubject(subject: string): readonly Association[] {
    return this.#all(this.#bySubject.get(subject))
  }

  ofResourceName(name: string): readonly Association[] {
    return this.#all(this.#byName.get(name))
  }

  ofResourceId(id: string): readonly Association[] {
    return [...this.#byKey.values()].filter(({ resourceId }) => resourceId === id)
  }

  #all(ids: ReadonlySet<string> = new Set()): readonly Association[] {
    return [...ids].map((id) => this.#byKey.get(id)!)
  }
}

function add(index: Map<string, Set<string>>, name: string, id: string): void {
  const ids = index.get(name)
  if (ids === undefined) index.set(name, new Set([id]))
  else ids.add(id)
}

function remove(index: Map<string, Set<string>>, name: string, id: string): void {
  const ids = index.get(name)
  if (ids?.delete(id) === true && ids.size === 0) index.delete(name)
}

/** The subject that the topic would use without the association. The permissions on it stand for those on the topic. */
export function topicSubjectOf(association: Pick<Association, 'resourceName' | 'associationType'>): string {
  return `${association.resourceName}-${association.associationType}`
}
