/** Finds the settings of a connector that are unknown, have an older name, or have no effect. */
import { settingsByOwner } from '@ottla/client'
import { nearest } from '@ottla/client/parts'
import { shorten, splitList } from '@ottla/platform'
import type { ConfigDef, Properties } from '../../config/config-def.ts'
import { type Described, findOriginalSetting, findRejectedSettings } from '../../config/original-settings.ts'
import { definedEntries, withPrefix } from '../../config/properties.ts'
import { findPlugin, shortNames } from '../../plugin-name.ts'
import { registrySettings } from '../../registry/registry-settings.ts'
import { OVERRIDABLE_SETTING } from '../../runtime/pipeline-steps.ts'
import type { Plugins } from '../../runtime/plugins.ts'
import { isInheritedSetting } from '../../runtime/registry-login.ts'
import { conditionSettings, settingsOf, sinkSettings, sourceSettings } from '../../settings/connector-settings.ts'
import { taskSettings, workerSettings } from '../../settings/worker-settings.ts'

export interface UnusedSetting {
  readonly setting: string
  readonly message: string
}

/** A plug-in that reads the settings with a prefix. It is undefined if the worker lacks its class, which is an error. */
interface Reader {
  readonly prefix: string
  readonly plugin: (Described & { readonly className: string; readonly passedOn?: readonly string[] }) | undefined
  /** The settings with that prefix that the worker reads. */
  readonly others: readonly string[]
}

/** Each one causes a search for the nearest name. */
const FINDINGS_MAX = 100
const NAME_LENGTH_MAX = 200
const CONVERTER = /^((?:key|value|header)\.converter)\.(.*)/s
const CHAIN = /^(transforms|predicates)\.([^.]*)/
const CLIENT_OVERRIDE = /^(?:producer|consumer|admin)\.override\./
const WORKER_ONLY = /^((producer|consumer|admin|internal|offset|(config|status)\.storage)\.|bootstrap\.servers$)/

/** Checks the settings of a connector as the user gave them. An empty value counts as absent. */
export function findUnusedSettings(plugins: Plugins, properties: Properties): UnusedSetting[] {
  const plugin = plugins.connectorOf(properties)
  const others = ['task.class', 'defaults', ...Object.keys({ ...settingsOf(plugin), ...taskSettings })]
  const readers = [
    ...converterReaders(plugins, properties),
    ...chainReaders('transforms', plugins.transformations, properties, conditionSettings),
    ...chainReaders('predicates', plugins.predicates, properties, {}),
    { prefix: '', plugin, others },
  ]
  return findUnused(properties, readers, (name) => explainStray(name, plugin.kind, properties))
}

/** Checks the settings of a worker's converters. */
export function findUnusedConverterSettings(plugins: Plugins, worker: Properties): UnusedSetting[] {
  // Connectors inherit the registry's login even if the worker's own converter has no use for it.
  const inherited = Object.keys(registrySettings).filter(isInheritedSetting)
  const readers = converterReaders(plugins, worker).map((one) => ({ ...one, others: [...one.others, ...inherited] }))
  return findUnused(worker, readers, () => undefined)
}

function converterReaders(plugins: Plugins, properties: Properties): Reader[] {
  const { converters, headerConverters } = plugins
  const all = { 'key.converter': converters, 'value.converter': converters, 'header.converter': headerConverters }
  return Object.entries<ReadonlyMap<string, Reader['plugin'] & {}>>(all).flatMap(([setting, known]) => {
    const name = properties[setting]?.trim()
    if (name === undefined) return []
    const plugin = findPlugin(known, name)
    return [
      { prefix: `${setting}.`, plugin, others: ['plugin.version', 'converter.type', ...(plugin?.passedOn ?? [])] },
    ]
  })
}

function chainReaders(
  list: string,
  known: ReadonlyMap<string, Reader['plugin'] & {}>,
  properties: Properties,
  shared: ConfigDef,
): Reader[] {
  const others = ['type', 'plugin.version', ...Object.keys(shared)]
  // An alias may contain dots, so the longest one comes first.
  const aliases = splitList(properties[list]).sort((one, other) => other.length - one.length)
  return aliases.map((alias) => {
    const prefix = `${list}.${alias}.`
    return { prefix, plugin: findPlugin(known, properties[`${prefix}type`]?.trim() ?? ''), others }
  })
}

/** `explain` handles the names that no plug-in knows. It returns null for one that is in use, and undefined if it has no idea. */
function findUnused(
  properties: Properties,
  readers: readonly Reader[],
  explain: (name: string) => string | null | undefined,
): UnusedSetting[] {
  const found: UnusedSetting[] = []
  for (const [name, value] of definedEntries(properties)) {
    const reader = readers.find(({ prefix }) => name.startsWith(prefix))
    if (reader?.plugin === undefined || value.trim() === '') continue
    const { prefix, plugin, others } = reader
    const own = name.slice(prefix.length)
    if (others.includes(own) || Object.hasOwn(plugin.config, own)) continue
    let remark = describeKnown(plugin, prefix, own, properties)
    if (remark === undefined && prefix === '') remark = explain(name)
    if (remark === undefined) {
      const meant = nearest(own, [...Object.keys(plugin.config), ...others])
      remark = `is not a known setting of ${shortNames(plugin.className)[0]}.${suggest(meant && prefix + meant)}`
    }
    const setting = shorten(name, NAME_LENGTH_MAX)
    if (remark !== null && found.push({ setting, message: `${setting} ${remark}` }) === FINDINGS_MAX) break
  }
  return found
}

function describeKnown(plugin: Described, prefix: string, name: string, properties: Properties) {
  const setting = findOriginalSetting(plugin, name)
  if (setting === undefined) return undefined
  if (setting.status === 'no effect') return `has no effect. ${setting.note}`
  if (setting.status !== 'renamed')
    return findRejectedSettings(plugin, { [name]: properties[prefix + name] })[name]?.slice(name.length + 1) ?? null
  const to = shorten(prefix + setting.to, NAME_LENGTH_MAX)
  if (withPrefix(properties, prefix)[setting.to]?.trim()) return `has no effect, because ${to} is set.`
  const target = findOriginalSetting(plugin, setting.to)
  if (target?.status === 'no effect') return `has no effect. ${target.note}`
  return `is an older name, which still works. Rename it to ${to}. ${setting.note}`.trim()
}

function explainStray(name: string, kind: 'source' | 'sink', properties: Properties): string | null | undefined {
  const [, converter, rest] = CONVERTER.exec(name) ?? []
  if (rest === OVERRIDABLE_SETTING) return null
  if (converter) return `has no effect, because the connector uses the worker's converter. Set ${converter} too.`
  const [, list, alias] = CHAIN.exec(name) ?? []
  if (list) return `has no effect, because ${list} does not list ${shorten(alias!, NAME_LENGTH_MAX)}.`
  const [override] = CLIENT_OVERRIDE.exec(name) ?? []
  if (override) {
    const [unknown] = settingsByOwner([[name.slice(override.length), properties[name]!]]).unknown
    return unknown ? `is not a known client setting.${suggest(unknown.nearest && override + unknown.nearest)}` : null
  }
  if (name.startsWith('topic.creation.') && kind === 'source') {
    const groups = ['default', ...splitList(properties['topic.creation.groups'])]
    if (groups.some((group) => name.startsWith(`topic.creation.${group}.`))) return null
  }
  if (Object.hasOwn(kind === 'sink' ? sourceSettings : sinkSettings, name)) return `has no effect in a ${kind}.`
  if (name.startsWith('confluent.')) return 'has no effect, because the connector needs no license.'
  if (!Object.hasOwn(workerSettings, name) && !WORKER_ONLY.test(name)) return undefined
  const overriding = name.replace(/^(producer|consumer|admin)\./, '$1.override.')
  return `has no effect, because it is a setting of the worker.${suggest(overriding === name ? undefined : overriding)}`
}

function suggest(name: string | undefined): string {
  return name ? ` Did you mean ${shorten(name, NAME_LENGTH_MAX)}?` : ''
}
