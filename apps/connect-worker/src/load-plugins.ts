import type { Properties } from '@ottla/connect'
import { type AnyPlugin, PluginFiles } from '@ottla/connect/worker'
import type { Logger } from '@ottla/platform'
import { builtInPlugins } from './built-in-plugins.ts'

/** Loads the built-in plug-ins, those installed in the working directory, and those in `plugin.path`. */
export async function loadPlugins(properties: Properties, logger?: Logger) {
  const paths = (properties['plugin.path'] ?? '').split(',').map((path) => path.trim())
  const pluginFiles = new PluginFiles({ paths: paths.filter(Boolean), from: process.cwd(), logger })
  const plugins: AnyPlugin[] = [...builtInPlugins, ...(await pluginFiles.load())]
  return { plugins, pluginFiles }
}
