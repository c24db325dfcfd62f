/** Finds the converters and transforms that a connector's config names, and their settings. */

import { splitList } from '@ottla/platform'
import type { Properties } from '../config/config-def.ts'
import { withPrefix } from '../config/properties.ts'
import type { PipelineSettings, StepSettings } from '../define/connector.ts'
import type { ConverterPlugin } from '../plugin.ts'
import { findPlugin } from '../plugin-name.ts'
import { stepDefaultsOf, withDefaults } from '../settings/defaults.ts'
import { workerSettings } from '../settings/worker-settings.ts'
import type { Plugins } from './plugins.ts'
import { inheritRegistryLogin } from './registry-login.ts'

export type Owners = Record<'connector' | 'worker', Properties>

/** Kafka does not have this setting, so a connector may set it for the worker's converter. */
export const OVERRIDABLE_SETTING = 'exact.values'

/** Returns a converter's class, its tables of defaults, and its settings with the defaults that the connector selects. */
export function converterSettings(
  owners: Owners,
  setting: string,
  known: ReadonlyMap<string, Pick<ConverterPlugin, 'className' | 'config'>>,
) {
  const { name, properties } = explicitSettings(owners, setting)
  const tables = stepDefaultsOf(findPlugin(known, name?.trim() ?? ''))
  return { name, tables, properties: withDefaults(tables, owners.connector, properties) }
}

/** As in Kafka, the worker's converter ignores the connector's settings. */
function explicitSettings({ connector, worker }: Owners, setting: string) {
  const prefix = `${setting}.`
  const [own, shared] = [withPrefix(connector, prefix), withPrefix(worker, prefix)]
  if (connector[setting] !== undefined)
    return { name: connector[setting], properties: inheritRegistryLogin(own, shared) }
  const inherited: Properties = { 'header.converter': workerSettings['header.converter'].default, ...worker }
  const overridden = own[OVERRIDABLE_SETTING]
  return {
    name: inherited[setting],
    properties: { ...shared, ...(overridden && { [OVERRIDABLE_SETTING]: overridden }) },
  }
}

/** Describes the pipeline for a connector's checks. A class that the worker lacks keeps the name that was given. */
export function describePipeline(plugins: Plugins, owners: Owners): PipelineSettings {
  const classOf = (known: ReadonlyMap<string, { className: string }>, name = '') =>
    findPlugin(known, name.trim())?.className ?? name
  const converter = (setting: string): StepSettings => {
    const { name, properties } = converterSettings(owners, setting, plugins.converters)
    return { prefix: `${setting}.`, className: classOf(plugins.converters, name), properties }
  }
  const transforms = splitList(owners.connector.transforms).map((alias) => {
    const prefix = `transforms.${alias}.`
    const { type, ...properties } = withPrefix(owners.connector, prefix)
    return { prefix, className: classOf(plugins.transformations, type), properties }
  })
  return { key: converter('key.converter'), value: converter('value.converter'), transforms }
}
