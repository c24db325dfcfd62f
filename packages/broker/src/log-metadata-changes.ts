import {
  BALANCER_STATE,
  ConfigResourceType,
  type ImageChanges,
  LINK_STATE,
  type MetadataImage,
  parseConfigKey,
} from '@ottla/metadata'
import type { Logger } from '@ottla/platform'

/** The most names listed in one log line. */
const NAMES_MAX = 10

/**
 * Logs topic and config changes, which operators look for when a topic is missing or behaves differently. Writes one
 * line per kind of change, however many changes there are.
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
  const logTopics = (topics: ReadonlyMap<string, number>, message: string) => {
    if (topics.size === 0) return
    let partitions = 0
    for (const count of topics.values()) partitions += count
    logger.info({ ...firstFew('topics', [...topics.keys()]), partitions }, message)
  }
  logTopics(created, 'topics created')
  logTopics(grown, 'partitions added')
  logTopics(deleted, 'topics deleted')
  const altered = alteredSettings(image, delta)
  if (altered.length > 0) logger.info(firstFew('settings', altered), 'settings altered')
}

/** Lists the changed configs by name only, because values may be secrets. */
function alteredSettings(image: MetadataImage, { base, changedConfigs }: ImageChanges): string[] {
  return [...changedConfigs].flatMap((key) => {
    if (key === BALANCER_STATE.key || key === LINK_STATE.key) return []
    const { resourceType, resourceName } = parseConfigKey(key)
    const isOldTopic = (each: MetadataImage) => each.topicsByName.has(resourceName)
    if (resourceType === ConfigResourceType.TOPIC && !(isOldTopic(base) && isOldTopic(image))) return []
    const [before, after] = [base.configs.get(key), image.configs.get(key)]
    const names = new Set([...(before?.keys() ?? []), ...(after?.keys() ?? [])])
    const changed = [...names].filter((name) => before?.get(name) !== after?.get(name))
    return changed.length === 0 ? [] : [`${describeResource(key)}: ${changed.join(', ')}`]
  })
}

/** Returns log fields with the first few names, and `more` with the number of omitted names. */
export function firstFew(field: string, names: readonly string[]): Record<string, unknown> {
  const more = names.length - NAMES_MAX
  return { [field]: names.slice(0, NAMES_MAX), ...(more > 0 ? { more } : {}) }
}

/** Formats a config resource for the log, from its key in the metadata image. */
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
