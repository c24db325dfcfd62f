import { ConfigResourceType, type ImageChanges, type MetadataImage, parseConfigKey } from '@ottla/metadata'
import type { Logger } from '@ottla/platform'

/** How many things a line names. */
const NAMES_MAX = 10

/**
 * Says what has become of topics and settings, which an operator looks for when something is gone or behaves otherwise:
 * one line for each kind of change, however many there are.
 */
export function logMetadataChanges(logger: Logger, image: MetadataImage, delta: ImageChanges): void {
  const created = new Map<string, number>()
  const grown = new Map<string, number>()
  for (const topicId of delta.changedPartitions.keys()) {
    const topic = image.topicsById.get(topicId)
    if (topic === undefined) continue
    const before = delta.base.topicsById.get(topicId)
    const added = topic.partitions.length - (before?.partitions.length ?? 0)
    if (before === undefined) created.set(topic.name, added)
    else if (added > 0) grown.set(topic.name, added)
  }
  const deleted = new Map([...delta.removedTopics.values()].map(({ name, partitions }) => [name, partitions.length]))
  const tell = (topics: ReadonlyMap<string, number>, message: string) => {
    if (topics.size === 0) return
    let partitions = 0
    for (const count of topics.values()) partitions += count
    logger.info({ ...firstFew('topics', [...topics.keys()]), partitions }, message)
  }
  tell(created, 'topics created')
  tell(grown, 'partitions added')
  tell(deleted, 'topics deleted')
  const altered = alteredSettings(image, delta)
  if (altered.length > 0) logger.info(firstFew('settings', altered), 'settings altered')
}

/** Names alone: a value may be a secret. */
function alteredSettings(image: MetadataImage, { base, changedConfigs }: ImageChanges): string[] {
  return [...changedConfigs].flatMap((key) => {
    const { resourceType, resourceName } = parseConfigKey(key)
    const isOldTopic = (each: MetadataImage) => each.topicsByName.has(resourceName)
    if (resourceType === ConfigResourceType.TOPIC && !(isOldTopic(base) && isOldTopic(image))) return []
    const [before, after] = [base.configs.get(key), image.configs.get(key)]
    const names = new Set([...(before?.keys() ?? []), ...(after?.keys() ?? [])])
    const changed = [...names].filter((name) => before?.get(name) !== after?.get(name))
    return changed.length === 0 ? [] : [`${describeResource(key)}: ${changed.join(', ')}`]
  })
}

/** A field with the first of many names, and another that says how many there are beside them. */
export function firstFew(field: string, names: readonly string[]): Record<string, unknown> {
  const more = names.length - NAMES_MAX
  return { [field]: names.slice(0, NAMES_MAX), ...(more > 0 ? { more } : {}) }
}

/** Whose settings they are, from the key under which an image has them. */
export function describeResource(key: string): string {
  const { resourceType, resourceName } = parseConfigKey(key)
  return `${kinds.get(resourceType) ?? resourceType} ${resourceName || '(all)'}`
}

const kinds: ReadonlyMap<number, string> = new Map([
  [ConfigResourceType.TOPIC, 'topic'],
  [ConfigResourceType.BROKER, 'broker'],
  [ConfigResourceType.GROUP, 'group'],
  [ConfigResourceType.CLIENT_METRICS, 'client metrics'],
])
