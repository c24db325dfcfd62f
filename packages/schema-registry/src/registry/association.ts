import { createHash } from 'node:crypto'
import { guidFromHex } from '@ottla/serdes/schemas'
import type { TopicRecord } from './records.ts'

/** That the keys or values of a topic have the schemas of a subject, whatever the subject is called. */
export interface Association {
  readonly subject: string
  readonly guid: string
  readonly resourceName: string
  /** The cluster that has the topic. */
  readonly resourceNamespace: string
  readonly resourceId: string
  readonly resourceType: string
  readonly associationType: string
  readonly lifecycle: Lifecycle
  /** Only one who says so may change it. */
  readonly frozen: boolean
  /** Of its first record and of its last one. */
  readonly createTs?: number
  readonly updateTs?: number
}

/** The subject of a strong association goes with the topic, and belongs to it alone. */
export type Lifecycle = 'STRONG' | 'WEAK'

/** Confluent's registry has room for several. */
const TENANT = 'default'

type Place = Pick<Association, 'subject' | 'resourceName' | 'resourceNamespace' | 'resourceType' | 'associationType'>

/** As with every record of the topic, the text of the key may never change. */
function keyOf({ subject, resourceName, resourceNamespace, resourceType, associationType }: Place): string {
  const resource = { resourceName, resourceNamespace, resourceType, associationType }
  return JSON.stringify({ keytype: 'ASSOC', tenant: TENANT, ...resource, subject, magic: 0 })
}

/** The same for the same association, so that a client may repeat its request. */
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

/** All associations, found by either side. */
export class Associations {
  readonly #byKey = new Map<string, Association>()
  readonly #bySubject = new Map<string, Set<string>>()
  readonly #byName = new Map<string, Set<string>>()

  /** Takes what a record says, or names what is wrong with it. */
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
