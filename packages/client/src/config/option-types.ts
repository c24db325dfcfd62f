/** Writes each setting's description into the option types, where an editor shows it. */
import { type DefaultsTables, defaultsNames } from '@ottla/platform/internal/defaults'
import { camelCase } from './parse-settings.ts'
import type { ClientSetting, ClientSettingTable } from './setting.ts'

export interface OptionType {
  readonly name: string
  /** The constants that hold its settings, by their paths from `src/`. */
  readonly sources: Readonly<Record<string, string>>
  readonly settings: ClientSettingTable
  readonly defaults: DefaultsTables
}

const UNITS = [
  [/\.ms$/, 'In milliseconds.'],
  [/\.(bytes|size|memory)$/, 'In bytes.'],
] as const

/** Returns the source of a file in `src/generated`. `generator` is the package whose `generate` script writes it. */
export function formatOptionTypes(generator: string, optionsOfPath: string, types: readonly OptionType[]): string {
  const imports = types.flatMap(({ sources }) =>
    Object.entries(sources).map(([path, constant]) => `import type { ${constant} } from '../${path}'`),
  )
  return [
    `// generated, do not edit: \`pnpm --filter ${generator} generate\` writes it`,
    `import type { OptionsOf } from '${optionsOfPath}'`,
    ...imports,
    ...types.map(formatType),
    '',
  ].join('\n')
}

function formatType({ name, sources, settings, defaults }: OptionType): string {
  const tables = Object.values(sources).map((constant) => `typeof ${constant}`)
  const plain = `Plain${name}`
  const members = Object.entries(settings).flatMap(([dotted, setting]) => {
    const option = camelCase(dotted)
    const member = (key: string, text: string) =>
      `  /** ${text.replaceAll('*/', '*\\/')} */\n  readonly ${key.includes('.') ? `'${key}'` : key}?: ${plain}['${key}']`
    const own = member(option, describe(dotted, setting, defaults))
    // Only this tag makes an editor list a name last. Without it, all quoted names come first.
    const hint = `@deprecated In code, prefer \`${option}\`. Kafka's name stays supported.`
    return option === dotted ? [own] : [own, member(dotted, `${setting.text} ${hint}`)]
  })
  return `\ntype ${plain} = OptionsOf<${tables.join(' & ')}>\n\nexport type ${name} = {\n${members.join('\n')}\n}`
}

function describe(name: string, { text, defaultValue }: ClientSetting<unknown>, defaults: DefaultsTables): string {
  const unit = UNITS.find(([pattern]) => pattern.test(name))?.[1]
  const safe = defaultsNames.flatMap((table) => {
    const other = table === 'compatible' ? undefined : defaults[table]?.[name]
    return other === undefined ? [] : `With \`${table}\`: ${formatValue(other.value)}.`
  })
  const usual = formatValue(defaultValue)
  return [text, unit, usual && `Default: ${usual}.`, ...safe].filter(Boolean).join(' ')
}

/** Formats a default value as it is written in a configuration. Assignors are shown by name. */
export function formatValue(value: unknown): string {
  if (value === undefined || value === '') return ''
  if (Array.isArray(value)) return value.map(formatValue).join(', ')
  if (typeof value === 'object' && value !== null && 'name' in value) return `\`${String(value.name)}\``
  return `\`${String(value)}\``
}
