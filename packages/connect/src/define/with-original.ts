import type { Properties } from '../config/config-def.ts'
import {
  checkOriginalSettings,
  type Original,
  rejectUnsupportedSettings,
  warnOfIgnoredSettings,
} from '../config/original-settings.ts'
import type { ConnectorContext, SinkPlugin, SourcePlugin } from './connector.ts'

/**
 * Makes a connector reject the settings of its original that it does not support, and log those that have no effect.
 * A config that a Java worker or an earlier release stored never passed this validation, and neither did a standalone
 * worker's connector file. A task that starts from such a config logs the unsupported settings and runs, unless
 * `original.failsTask` matches one of them.
 */
export function withOriginal<P extends SourcePlugin | SinkPlugin>(plugin: P, original: Original | undefined): P {
  if (original === undefined) return plugin
  const check = (properties: Properties) => checkOriginalSettings(original, plugin.config, properties)
  return {
    ...plugin,
    original,
    validate: async (properties: Properties, context?: ConnectorContext) => {
      const { problems } = check(properties)
      const own = Object.entries((await plugin.validate?.(properties, context)) ?? {})
      return { ...problems, ...Object.fromEntries(own.filter(([, problem]) => problem !== undefined)) }
    },
    startTask: async (properties: Properties, context: ConnectorContext) => {
      const { problems, withoutEffect, unknown } = check(properties)
      const fatal = Object.entries(problems).filter(([name]) => original.failsTask?.test(name))
      rejectUnsupportedSettings({ problems: Object.fromEntries(fatal) })
      warnOfIgnoredSettings(problems, context.logger)
      if (Object.keys(withoutEffect).length > 0)
        context.logger.warn({ settings: withoutEffect }, 'these settings have no effect in this connector')
      if (unknown.length > 0)
        context.logger.warn({ settings: unknown }, 'these settings are unknown and have no effect')
      return plugin.startTask(properties, context as never)
    },
  }
}
