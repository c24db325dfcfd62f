import { splitList } from '@ottla/platform'
import { type Properties, validateConfig } from '../../config/config-def.ts'
import { withPrefix } from '../../config/properties.ts'
import { findPlugin } from '../../plugin-name.ts'
import { ALIASES_MAX, type Plugins } from '../../runtime/plugins.ts'

/**
 * Returns the topics that a source can write, with `*` for any characters, or null if that is unknown. It resolves no
 * config provider and contacts no other system.
 */
export function listWrittenTopics(plugins: Plugins, given: Properties): readonly string[] | null {
  const plugin = plugins.connectorOf(given)
  if (plugin.kind === 'sink') return []
  const properties = plugins.complete(given)
  const aliases = splitList(properties.transforms)
  const keepsTopic = (alias: string) => {
    const own = withPrefix(properties, `transforms.${alias}.`)
    return findPlugin(plugins.transformations, own.type?.trim() ?? '')?.keepsTopic?.(own)
  }
  if (aliases.length > ALIASES_MAX || !aliases.every(keepsTopic)) return null
  if (validateConfig(plugin.config, properties).some(({ errors }) => errors.length > 0)) return null
  return plugin.listTopics?.(properties)?.map((topic) => topic.replace(/\$\{[^{}]*\}/g, '*')) ?? null
}
