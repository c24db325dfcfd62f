import type { Uuid } from '@ottla/protocol'
import { ConfigResourceType, configKey, type MetadataImage } from './image.ts'

const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '-2' } as const

/**
 * The config resource that stores cluster links: the broker with the id -2. No node has that id, so Kafka's nodes keep
 * these records without acting on them, and no client can alter them. See `docs/formats/link-state.md`.
 */
export const LINK_STATE = {
  resource,
  key: configKey(resource.resourceType, resource.resourceName),
  linkPrefix: 'link.',
  topicPrefix: 'topic.',
  epochsPrefix: 'epochs.',
  /** Kafka cannot read a value of more than 32,767 bytes, so a topic's epochs are stored in several entries. */
  epochsPerEntry: 1000,
  producerIdFloor: 'producer.id.floor',
} as const

/** A link to a source cluster. It has no credentials: those are in each broker's files. */
export interface LinkImage {
  readonly name: string
  readonly bootstrapServers: string
  readonly sourceClusterId: string
  readonly topics: readonly string[]
  /** A regular expression that selects more topics by their whole names. */
  readonly topicPattern: string | null
  /** A regular expression that selects the groups whose offsets are copied. */
  readonly groupPattern: string
  readonly syncsAcls: boolean
  readonly syncsSchemas: boolean
  /** The limit for each broker, or 0 for none. */
  readonly throttleBytesPerSecond: number
  /** True once the whole link was promoted or failed over. It then takes no new topics. */
  readonly isClosed: boolean
}

/**
 * Records are copied only while `copying`, and clients can write only when `promoted`. The controller bumps the leader
 * epochs when a topic leaves `copying` or `failed` for `promoting` or `failing-over`, and again when it is `promoted`.
 */
export type LinkedTopicState = 'copying' | 'failed' | 'promoting' | 'failing-over' | 'promoted'

/** A topic that a link has created. Its entry remains after promotion, until the topic is deleted. */
export interface LinkedTopicImage {
  /** The link's name. It is empty for a promoted topic whose link was deleted. */
  readonly link: string
  /** Null if the source has no topic ids. */
  readonly sourceTopicId: Uuid | null
  readonly state: LinkedTopicState
  /** Why the topic has failed. */
  readonly cause: string | null
}

export interface LinkState {
  readonly links: ReadonlyMap<string, LinkImage>
  /** By the topic's id in this cluster. */
  readonly topics: ReadonlyMap<Uuid, LinkedTopicImage>
}

type Configs = Pick<MetadataImage, 'configs'>

const NO_LINKS: LinkState = { links: new Map(), topics: new Map() }
const parsedStates = new WeakMap<object, LinkState>()
const parsedEpochs = new WeakMap<object, Map<string, readonly number[]>>()

/** Returns the links of an image. The result is the same object until a link or a linked topic changes. */
export function linkStateOf({ configs }: Configs): LinkState {
  const entries = configs.get(LINK_STATE.key)
  if (entries === undefined) return NO_LINKS
  let state = parsedStates.get(entries)
  if (state === undefined) {
    state = { links: parseAll(entries, LINK_STATE.linkPrefix), topics: parseAll(entries, LINK_STATE.topicPrefix) }
    parsedStates.set(entries, state)
  }
  return state
}

function parseAll<Key extends string, Value>(entries: ReadonlyMap<string, string>, prefix: string): Map<Key, Value> {
  const values = new Map<Key, Value>()
  for (const [name, value] of entries) {
    if (name.startsWith(prefix)) values.set(name.slice(prefix.length) as Key, JSON.parse(value))
  }
  return values
}

/** Returns a topic's entry while it is read-only: from its creation by a link until it is promoted. */
export function linkedTopicOf(image: Configs, topicId: Uuid): LinkedTopicImage | undefined {
  const topic = linkStateOf(image).topics.get(topicId)
  return topic?.state === 'promoted' ? undefined : topic
}

/**
 * Returns the first leader epoch in which clients could write to a promoted partition. All batches of lower epochs
 * belong to the source's producers. Undefined if the partition was never linked, or is not promoted yet.
 */
export function promotionEpochOf({ configs }: Configs, topicId: Uuid, partition: number): number | undefined {
  const entries = configs.get(LINK_STATE.key)
  if (entries === undefined) return undefined
  const name = promotionEpochsName(topicId, partition)
  const value = entries.get(name)
  if (value === undefined) return undefined
  const parsed = parsedEpochs.get(entries) ?? new Map<string, readonly number[]>()
  const epochs: readonly number[] = parsed.get(name) ?? JSON.parse(value)
  parsedEpochs.set(entries, parsed.set(name, epochs))
  return epochs[partition % LINK_STATE.epochsPerEntry]
}

export function promotionEpochsName(topicId: Uuid, partition: number): string {
  return `${LINK_STATE.epochsPrefix}${topicId}.${Math.floor(partition / LINK_STATE.epochsPerEntry)}`
}

/** Producer ids below this one may be in a promoted topic, so brokers discard them from their blocks. */
export function producerIdFloorOf({ configs }: Configs): number {
  return Number(configs.get(LINK_STATE.key)?.get(LINK_STATE.producerIdFloor) ?? 0)
}
