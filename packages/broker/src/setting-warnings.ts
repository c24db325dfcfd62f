import { brokerNameWarnings, type ConfigScope, isUnderstood, settingOf, supportWarnings } from '@ottla/broker-config'
import { BALANCER_STATE, ConfigResourceType, LINK_STATE, type MetadataImage, parseConfigKey } from '@ottla/metadata'
import type { Logger } from '@ottla/platform'
import { describeResource, firstFew } from './log-metadata-changes.ts'

/**
 * Warns about dynamic settings that are unknown or have no effect, as startup does for static ones. Checks the given
 * resources' settings that differ from `base`. Logs one line per kind of problem, however many resources are affected.
 */
export function warnOfSettings(
  logger: Logger,
  image: MetadataImage,
  base: MetadataImage,
  keys: Iterable<string>,
): void {
  const lines = new Map<string, { settings: Set<string>; resources: string[] }>()
  for (const key of keys) {
    if (key === BALANCER_STATE.key || key === LINK_STATE.key) continue
    const before = base.configs.get(key)
    const set = [...(image.configs.get(key) ?? [])].filter(([name, text]) => before?.get(name) !== text)
    if (set.length === 0) continue
    for (const { message, settings } of warningsOf(parseConfigKey(key).resourceType, new Map(set))) {
      const line = lines.get(message) ?? { settings: new Set(), resources: [] }
      lines.set(message, line)
      for (const name of settings) line.settings.add(name)
      line.resources.push(describeResource(key))
    }
  }
  for (const [message, { settings, resources }] of lines) {
    logger.warn({ settings: [...settings], ...firstFew('resources', resources) }, message)
  }
}

function warningsOf(resourceType: number, texts: ReadonlyMap<string, string>) {
  const scope = scopes.get(resourceType)
  if (scope === undefined) return []
  const isBroker = scope === 'broker'
  // An unknown name of a broker setting may belong to a plug-in, and has its own warning.
  const checked = [...texts].filter(([name]) => !isBroker || settingOf(scope, name) !== undefined)
  const settings = checked.flatMap(([name, text]) => (isUnderstood(scope, name, text) ? [] : name))
  const message = 'these stored settings or their values are unknown and have no effect; upgrade Ottla, or delete them'
  return [
    ...(isBroker
      ? brokerNameWarnings(texts)
      : supportWarnings([...texts.keys()], (name) => settingOf(scope, name)?.support)),
    ...(settings.length > 0 ? [{ message, settings }] : []),
  ]
}

const scopes = new Map<number, ConfigScope>([
  [ConfigResourceType.BROKER, 'broker'],
  [ConfigResourceType.TOPIC, 'topic'],
  [ConfigResourceType.GROUP, 'group'],
  [ConfigResourceType.CLIENT_METRICS, 'client-metrics'],
])
