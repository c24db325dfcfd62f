import { ConfigResourceType, configKey, type MetadataImage, type MetadataRecord, metadataRecord } from '@ottla/metadata'
import type { ControllerState } from '../operations/operation.ts'
import type { StartedMove } from './stored-state.ts'

const RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']
const LISTS = {
  throttledLeaders: 'leader.replication.throttled.replicas',
  throttledFollowers: 'follower.replication.throttled.replicas',
} as const

type Side = keyof typeof LISTS

/**
 * Edits the topics' lists of throttled replicas. An operator may have entries in the same lists, so each move records
 * the entries that were added for it, and only those are removed.
 */
export class ThrottledReplicas {
  readonly #image: MetadataImage
  /** The lists that were read so far, by topic name. */
  readonly #lists = new Map<string, Record<Side, Set<string>>>()
  readonly #changed = { throttledLeaders: new Set<string>(), throttledFollowers: new Set<string>() }

  constructor(image: MetadataImage) {
    this.#image = image
  }

  /** Adds the move's missing entries. Reassignment tools overwrite the lists, so this is repeated while it runs. */
  throttle(move: StartedMove): StartedMove {
    const adding = move.newReplicas.filter((id) => !move.replicas.includes(id))
    return {
      ...move,
      throttledLeaders: this.#add(move, 'throttledLeaders', move.replicas),
      throttledFollowers: this.#add(move, 'throttledFollowers', adding),
    }
  }

  release(move: StartedMove): StartedMove {
    const topic = this.#image.topicsById.get(move.topicId)?.name
    for (const side of ['throttledLeaders', 'throttledFollowers'] as const) {
      for (const id of move[side]) {
        if (topic !== undefined && this.#listsOf(topic)[side].delete(`${move.partition}:${id}`)) {
          this.#changed[side].add(topic)
        }
      }
    }
    return { ...move, throttledLeaders: [], throttledFollowers: [] }
  }

  get records(): MetadataRecord[] {
    return (['throttledLeaders', 'throttledFollowers'] as const).flatMap((side) =>
      [...this.#changed[side]].map((resourceName) => {
        const value = [...this.#listsOf(resourceName)[side]].join() || null
        const resourceType = ConfigResourceType.TOPIC
        return metadataRecord('config', 0, { resourceType, resourceName, name: LISTS[side], value })
      }),
    )
  }

  #add(move: StartedMove, side: Side, ids: readonly number[]): number[] {
    const topic = this.#image.topicsById.get(move.topicId)!.name
    const list = this.#listsOf(topic)[side]
    const missing = list.has('*') ? [] : ids.filter((id) => !list.has(`${move.partition}:${id}`))
    for (const id of missing) list.add(`${move.partition}:${id}`)
    if (missing.length > 0) this.#changed[side].add(topic)
    return [...new Set([...move[side], ...missing])]
  }

  #listsOf(topic: string): Record<Side, Set<string>> {
    const settings = this.#image.configs.get(configKey(ConfigResourceType.TOPIC, topic))
    const read = (side: Side) => new Set(settings?.get(LISTS[side])?.match(/[^,\s]+/g))
    const lists = this.#lists.get(topic) ?? {
      throttledLeaders: read('throttledLeaders'),
      throttledFollowers: read('throttledFollowers'),
    }
    this.#lists.set(topic, lists)
    return lists
  }
}

/**
 * Sets the cluster-wide throttle rates, or removes them if `rate` is `undefined`. A rate that an operator has set is
 * left alone. Kafka's reassignment tool sets and removes only the rates of single brokers, which take precedence, so
 * the two never overwrite each other.
 */
export function setRates(
  { image, config }: ControllerState,
  ownRates: readonly string[],
  rate: number | undefined,
): { readonly records: MetadataRecord[]; readonly ownRates: string[] } {
  const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '' }
  const defaults = image.configs.get(configKey(resource.resourceType, resource.resourceName))
  const free = RATES.filter(
    (name) => ownRates.includes(name) || !(defaults?.has(name) || config.layers.static.has(name)),
  )
  const value = rate === undefined ? null : String(rate)
  const records = free
    .filter((name) => (defaults?.get(name) ?? null) !== value)
    .map((name) => metadataRecord('config', 0, { ...resource, name, value }))
  return { records, ownRates: value === null ? [] : free }
}
