import { type ConfigDef, converters, describeConfig, type Original, type OriginalSetting } from '@ottla/connect'
import { workerReference } from '@ottla/connect/worker'
import { mirrorReference } from '@ottla/connect-mirror'
import { builtInPlugins } from 'ottla-connect/built-in-plugins'

const code = (text: string | null | undefined) => (text ? `\`${text}\`` : '')

const escapeCell = (text: string) => text.replaceAll('|', '\\|').replaceAll('\n', '\\n')

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(escapeCell).join(' | ')} |`).join('\n')
}

/** Renders the reference page for the settings and metrics of a Connect worker. */
export function connectPage(): string {
  return page(workerReference, [
    '<!-- Generated from packages/connect/src/settings and worker/metric-tables.ts; do not edit. -->',
    '# Connect worker: settings and metrics',
    'A worker also takes the connection settings of [a client](client-config.md). [Run Connect](../connect/workers.md) shows how they fit together.',
  ])
}

export function mirrorPage(): string {
  return page(mirrorReference, [
    '<!-- Generated from settings.ts and metrics.ts in packages/connect-mirror/src; do not edit. -->',
    '# MirrorMaker 2: settings and metrics',
    '[Replicate between clusters](../connect/mirror-maker.md) shows how they fit together, and how to set up the clients.',
  ])
}

/** Renders the settings of each plug-in that replaces a Java plug-in, including those that it rejects. */
export function connectorPages(): { path: string; content: string }[] {
  const generated = '<!-- Generated from the `settings` and `original` of each built-in plug-in; do not edit. -->'
  const all: readonly { className: string; config: ConfigDef; original?: Original }[] = [
    ...builtInPlugins,
    ...converters.values(),
  ]
  const plugins = all.flatMap(({ original, ...plugin }) =>
    original === undefined ? [] : { ...plugin, original, file: fileOf(plugin.className) },
  )
  if (new Set(plugins.map(({ file }) => file)).size < plugins.length)
    throw new Error('two plug-ins would have the same page')
  const pages = plugins.map(({ className, config, original, file }) => {
    const others = Object.entries(original.settings)
      .filter(([name]) => !Object.hasOwn(config, name))
      .map(([name, setting]) => [code(name), statusOf(setting), setting.note])
    const parts = [
      generated,
      `# [Connectors](../connectors.md): ${className.split('.').at(-1)}`,
      `The class ${code(className)} replaces: ${original.name}.`,
      settingsTable(config),
      ...(others.length > 0 ? ['## Other settings of the original', table(['setting', 'status', 'note'], others)] : []),
    ]
    return { path: `docs/reference/${file}`, content: `${parts.join('\n\n')}\n` }
  })
  const index = [
    generated,
    '# Connectors: settings',
    'Each page lists the settings that work, and then the other settings of the Java plug-in that the built-in one replaces, where `*` matches any characters.',
    'A rejected setting fails validation. A task that starts with it from a stored configuration [runs with a warning or fails](../connect/workers.md#warnings). An empty value counts as absent. Unknown settings, older names and settings without effect cause [a warning](../connect/workers.md#warnings).',
    table(
      ['class', 'replaces'],
      plugins.map(({ className, original, file }) => [`[${code(className)}](${file})`, original.name]),
    ),
  ]
  return [{ path: 'docs/reference/connectors.md', content: `${index.join('\n\n')}\n` }, ...pages]
}

/** Several makers use the same class names, so a page's name has the maker too, as in `debezium-jdbc-sink-connector`. */
function fileOf(className: string): string {
  const parts = className.split('.')
  const words = parts
    .at(-1)!
    .replace(/(?<=[a-z\d])(?=[A-Z])/g, '-')
    .toLowerCase()
  return `connectors/${parts.length > 1 ? `${parts[parts[1] === 'github' ? 2 : 1]}-` : ''}${words}.md`
}

function statusOf(setting: OriginalSetting): string {
  if (setting.status === 'renamed') return `older name of ${code(setting.to)}`
  if (setting.status === 'fixed') return `only ${setting.values.map(code).join(' or ')}`
  return setting.status === 'unsupported' ? 'rejected' : setting.status
}

function settingsTable(def: ConfigDef): string {
  const rows = describeConfig(def).map(({ name, required, default_value, documentation }) => {
    const choices = def[name]?.recommended?.filter(Boolean).map(code).join(', ')
    return [
      code(name),
      required ? 'required' : code(default_value),
      choices ? `${documentation} One of ${choices}.` : documentation,
    ]
  })
  return table(['setting', 'default', 'meaning'], rows)
}

function page(reference: typeof workerReference, opening: readonly string[]): string {
  const settings = Object.entries(reference.settings).flatMap(([title, def]) => [`## ${title}`, settingsTable(def)])
  const metrics = reference.metrics.map(({ name, labels, text, kafkaName }) => [
    code(name),
    labels.join(', '),
    text,
    code(kafkaName),
  ])
  const parts = [
    ...opening,
    ...settings,
    '## Metrics',
    '`GET /metrics` serves these metrics in Prometheus format. Metrics that Kafka reports as rates are totals here. Averages and maxima cover the time since the task started.',
    table(['metric', 'labels', 'meaning', 'in Kafka'], metrics),
  ]
  return `${parts.join('\n\n')}\n`
}
