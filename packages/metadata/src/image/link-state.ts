import { minOf } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { LINKS_FEATURE } from '../records/features.ts'
import { type BrokerImage, ConfigResourceType, configKey, type MetadataImage, type TopicImage } from './image.ts'

const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '-2' } as const

/**
 * The config resource that stores cluster links: the broker with the id -2. No node has that id, so Kafka's nodes keep
 * these records without acting on them, and no client can alter them. See `docs/internals/links.md`.
 */
export const LINK_STATE = {
  resource,
  key: configKey(resource.resourceType, resource.resourceName),
  linkPrefix: 'link.',
  topicPrefix: 'topic.',
  aclPrefix: 'acl.',
  deletedPrefix: 'deleted.',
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
  /** A regular expression for the topics that `topicPattern` must not select. */
  readonly excludePattern?: string | null
  /** A regular expression that selects the groups whose offsets are copied. */
  readonly groupPattern: string
  readonly syncsAcls: boolean
  readonly syncsSchemas: boolean
  /** The limit for each broker, or 0 for none. */
  readonly throttleBytesPerSecond: number
  /** True once the whole link was promoted or failed over. It then takes no new topics. */
  readonly isClosed: boolean
}

/** Records are copied only while `copying`, and clients can write only when `promoted`. */
export type LinkedTopicState = 'copying' | 'failed' | 'promoting' | 'failing-over' | 'promoted'

/** A topic that a link has created. Its entry remains after promotion, until the topic or the link is deleted. */
export interface LinkedTopicImage {
  readonly link: string
  /** Null if the source has no topic ids. */
  readonly sourceTopicId: Uuid | null
  readonly state: LinkedTopicState
  /** Why the topic has failed, and which records it lacked at promotion. */
  readonly cause: string | null
  /** The first reason why the copy may differ from the source, although copying has continued. */
  readonly warning?: string
  readonly createdMs?: number
  /** How many of the source's offsets a promoted topic lacks, or -1 if that is unknown. */
  readonly missingCount?: number
  /** Whether a failover has made it writable. The source may then still be in use, as after a drill. */
  readonly isFailedOver?: boolean
}

export interface LinkState {
  readonly links: ReadonlyMap<string, LinkImage>
  /** By the topic's id in this cluster. */
  readonly topics: ReadonlyMap<Uuid, LinkedTopicImage>
  /** The name of the link that added an ACL, by the ACL's id. */
  readonly acls: ReadonlyMap<Uuid, string>
  /** The link of each topic that was deleted after its promotion, by the topic's name. That link no longer selects it. */
  readonly deleted: ReadonlyMap<string, string>
}

type Configs = Pick<MetadataImage, 'configs'>

const NO_LINKS: LinkState = { links: new Map(), topics: new Map(), acls: new Map(), deleted: new Map() }
const parsedStates = new WeakMap<object, LinkState>()

/** Returns the links of an image. The result is the same object until a link or a linked topic changes. */
export function linkStateOf({ configs }: Configs): LinkState {
  const entries = configs.get(LINK_STATE.key)
  if (entries === undefined) return NO_LINKS
  let state = parsedStates.get(entries)
  if (state === undefined) {
    state = {
      links: parseAll(entries, LINK_STATE.linkPrefix),
      topics: parseAll(entries, LINK_STATE.topicPrefix),
      acls: parseAll(entries, LINK_STATE.aclPrefix),
      deleted: parseAll(entries, LINK_STATE.deletedPrefix),
    }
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

/** Producer ids below this one may be in a promoted topic, so brokers discard them from their blocks. */
export function producerIdFloorOf({ configs }: Configs): number {
  return Number(configs.get(LINK_STATE.key)?.get(LINK_STATE.producerIdFloor) ?? 0)
}

/** Whether a registered broker or controller runs a release with cluster links. */
export function supportsLinks(node: Pick<BrokerImage, 'features'> | undefined): boolean {
  return node?.features.has(LINKS_FEATURE) ?? false
}

/** Returns the broker that coordinates all links, or -1: the live one with the lowest id that supports them. */
export function findLinkCoordinator({ brokers }: Pick<MetadataImage, 'brokers'>): number {
  const able = [...brokers.values()].filter(
    (each) => !each.isFenced && !each.inControlledShutdown && supportsLinks(each),
  )
  return able.length === 0 ? -1 : minOf(able.map(({ id }) => id))
}

/** Returns a number that grows with each election in a topic, and with each new partition. */
export function sumLeaderEpochs({ partitions }: TopicImage): number {
  return partitions.reduce((sum, { leaderEpoch }) => sum + leaderEpoch + 1, 0)
}
