import { maskUrlPasswords, measureEditDistance, pushAll } from '@ottla/platform'
import type { ConfigProblem, Setting, SettingTexts, Support } from '@ottla/platform/config'
import type { ConfigWarning } from './broker-config.ts'
import { brokerDefinition, brokerSettingOf, topicDefinition } from './definitions.ts'

/** Prefixes of keys that plugins, metrics reporters and config providers read from the broker's properties file. */
const KNOWN_PREFIXES = [
  'listener.name.',
  'config.providers.',
  'metrics.context.',
  'metrics.jmx.',
  'kafka.csv.metrics.',
] as const

/** Settings whose value is the prefix of a plugin's keys. */
const PREFIX_SETTINGS = ['remote.log.storage.manager.impl.prefix', 'remote.log.metadata.manager.impl.prefix'] as const

/**
 * Checks the names of the configured settings. An unknown name causes only a warning, because it may belong to a
 * plugin. A setting that has no effect also causes a warning. A value with a `listener.name.` prefix is validated
 * against the setting without the prefix.
 */
export function findKnownNames(texts: SettingTexts): { warnings: ConfigWarning[]; problems: ConfigProblem[] } {
  const problems: ConfigProblem[] = []
  for (const [name, text] of texts) {
    const known = brokerSettingOf(name)
    if (known !== undefined && known.baseName !== name) pushAll(problems, checkValue(name, text, known.setting))
  }
  return { warnings: brokerNameWarnings(texts), problems }
}

/** Returns warnings for broker settings that are unknown or have no effect. */
export function brokerNameWarnings(texts: SettingTexts): ConfigWarning[] {
  const prefixes = [...KNOWN_PREFIXES, ...pluginPrefixes(texts)]
  const unknown = [...texts.keys()].filter(
    (name) => brokerSettingOf(name) === undefined && !prefixes.some((prefix) => name.startsWith(prefix)),
  )
  return nonEmpty([
    { message: 'unknown settings are ignored', settings: unknown.map(withHint) },
    ...supportWarnings([...texts.keys()], brokerSupportOf),
  ])
}

/** The settings that take effect with a listener prefix. */
const PER_LISTENER = [
  /^max\.connections$/,
  /^max\.connection\.creation\.rate$/,
  /^(ssl|sasl|principal)\./,
  /^connections\.max\.reauth\.ms$/,
  /^connection\.(failed\.)?authentication\./,
  /^max\.unauthenticated\./,
]

function brokerSupportOf(name: string): Support | undefined {
  const known = brokerSettingOf(name)
  if (known === undefined) return undefined
  const { baseName, setting } = known
  const isForListener = baseName !== name && !PER_LISTENER.some((pattern) => pattern.test(baseName))
  return isForListener && setting.support === 'acted-on' ? 'not-yet' : setting.support
}

/** Returns warnings for settings that are not implemented yet or have no effect in Ottla. */
export function supportWarnings(
  names: readonly string[],
  supportOf: (name: string) => Support | undefined,
): ConfigWarning[] {
  return nonEmpty([
    {
      message: 'settings are not supported yet and have no effect',
      settings: names.filter((name) => supportOf(name) === 'not-yet'),
    },
    { message: 'settings have no effect here', settings: names.filter((name) => supportOf(name) === 'no-effect') },
  ])
}

function nonEmpty(warnings: readonly ConfigWarning[]): ConfigWarning[] {
  return warnings.filter(({ settings }) => settings.length > 0)
}

function pluginPrefixes(texts: SettingTexts): string[] {
  return PREFIX_SETTINGS.map(
    (name) => texts.get(name) ?? brokerDefinition.settings.get(name)?.type.defaultText ?? '',
  ).filter((prefix) => prefix !== '')
}

function checkValue(name: string, text: string, { type }: Setting): ConfigProblem[] {
  const outcome = type.parse(text)
  if ('value' in outcome) return []
  return [{ name, value: type.type === 'password' ? '[redacted]' : maskUrlPasswords(text), expected: outcome.expected }]
}

function withHint(name: string): string {
  const nearest = nearestName(name)
  return nearest === undefined ? name : `${name} (nearest known: ${nearest})`
}

/**
 * Suggests the setting that the user may have meant: the broker's synonym of a topic setting, or else the name with the
 * smallest edit distance. A name that differs in more than a quarter of its characters is not suggested.
 */
export function nearestName(name: string): string | undefined {
  return topicDefinition.settings.get(name)?.synonym ?? nearestOf(name, brokerDefinition.settings.keys())
}

/** Returns the candidate closest to `name`, if it differs in at most a quarter of the characters. */
export function nearestOf(name: string, names: Iterable<string>): string | undefined {
  let nearest: string | undefined
  let fewest = Math.floor(name.length / 4) + 1
  for (const candidate of names) {
    const edits = measureEditDistance(name, candidate, fewest)
    if (edits < fewest) {
      fewest = edits
      nearest = candidate
    }
  }
  return nearest
}
