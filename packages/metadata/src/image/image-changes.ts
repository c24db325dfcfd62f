import type { Uuid } from '@ottla/protocol'
import { ConfigResourceType, configKey, type MetadataImage, type TopicImage } from './image.ts'

/** The differences between an image and the previously published one, as passed to metadata listeners. */
export interface ImageChanges {
  /** The previous image. */
  readonly base: MetadataImage
  /** The new or changed partitions, by topic id. New topics are included. */
  readonly changedPartitions: ReadonlyMap<Uuid, ReadonlySet<number>>
  /** The topics of the base image that were removed. */
  readonly removedTopics: ReadonlyMap<Uuid, TopicImage>
  /** The `configKey` of each resource whose settings changed, including removed topics. */
  readonly changedConfigs: ReadonlySet<string>
}

/**
 * Computes the changes by comparing two images. Used after loading a snapshot, when the records between them are not
 * available.
 */
export function changesBetween(base: MetadataImage, image: MetadataImage): ImageChanges {
  const changedPartitions = new Map<Uuid, ReadonlySet<number>>()
  for (const topic of image.topicsById.values()) {
    const before = base.topicsById.get(topic.id)
    const numbers = changedIn(topic, before)
    if (numbers.size > 0 || before === undefined) changedPartitions.set(topic.id, numbers)
  }
  const removedTopics = new Map([...base.topicsById].filter(([id]) => !image.topicsById.has(id)))
  const keys = new Set([...base.configs.keys(), ...image.configs.keys()])
  const changedConfigs = new Set([...keys].filter((key) => !isSame(base.configs.get(key), image.configs.get(key))))
  return { base, changedPartitions, removedTopics, changedConfigs }
}

/** Whether a broker's dynamic settings changed, either its own or the cluster-wide defaults. */
export function hasOtherSettings({ changedConfigs }: ImageChanges, brokerId: number): boolean {
  return ['', String(brokerId)].some((name) => changedConfigs.has(configKey(ConfigResourceType.BROKER, name)))
}

/** Finds the changed partitions of a topic. Every change that a broker acts on bumps the partition epoch. */
function changedIn(topic: TopicImage, before: TopicImage | undefined): ReadonlySet<number> {
  const numbers = new Set<number>()
  for (const [number, { partitionEpoch }] of topic.partitions.entries()) {
    if (before?.partitions[number]?.partitionEpoch !== partitionEpoch) numbers.add(number)
  }
  return numbers
}

function isSame(left: ReadonlyMap<string, string> | undefined, right: ReadonlyMap<string, string> | undefined) {
  if (left === undefined || right === undefined || left.size !== right.size) return false
  return [...left].every(([name, text]) => right.get(name) === text)
}
