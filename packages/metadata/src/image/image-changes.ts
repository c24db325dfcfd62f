import type { Uuid } from '@ottla/protocol'
import { ConfigResourceType, configKey, type MetadataImage, type TopicImage } from './image.ts'

/** What differs between an image and the one that was published before, for those who act on it. */
export interface ImageChanges {
  /** The image before. */
  readonly base: MetadataImage
  /** Topics that are new or have a new or changed partition, with the numbers of those partitions. */
  readonly changedPartitions: ReadonlyMap<Uuid, ReadonlySet<number>>
  /** Topics of the base image that are gone. */
  readonly removedTopics: ReadonlyMap<Uuid, TopicImage>
  /** Keys (`configKey`) of resources with changed settings; of a removed topic too. */
  readonly changedConfigs: ReadonlySet<string>
}

/** The same where no records tell: a snapshot has taken the place of those between the two images. */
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

/** Whether this broker has other settings than before: its own, or those that all brokers have. */
export function hasOtherSettings({ changedConfigs }: ImageChanges, brokerId: number): boolean {
  return ['', String(brokerId)].some((name) => changedConfigs.has(configKey(ConfigResourceType.BROKER, name)))
}

/** Each change that a broker acts on has raised the epoch of its partition. */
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
