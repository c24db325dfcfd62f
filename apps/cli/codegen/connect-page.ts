import { describeConfig } from '@ottla/connect'
import { workerReference } from '@ottla/connect/worker'
import { mirrorReference } from '@ottla/connect-mirror'

const code = (text: string | null | undefined) => (text ? `\`${text}\`` : '')

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}

/** Renders the reference page for the settings and metrics of a Connect worker. */
export function connectPage(): string {
  return page(workerReference, [
    '<!-- Generated from packages/connect/src/settings and worker/metric-tables.ts; do not edit. -->',
    '# Connect worker: settings and metrics',
    'A worker also takes the connection settings of [a client](client-config.md). [Run Connect](../operate/connect.md) shows how they fit together.',
  ])
}

export function mirrorPage(): string {
  return page(mirrorReference, [
    '<!-- Generated from settings.ts and metrics.ts in packages/connect-mirror/src; do not edit. -->',
    '# MirrorMaker 2: settings and metrics',
    '[Replicate between clusters](../operate/mirror-maker.md) shows how they fit together, and how to set up the clients.',
  ])
}

function page(reference: typeof workerReference, opening: readonly string[]): string {
  const settings = Object.entries(reference.settings).flatMap(([title, def]) => {
    const rows = describeConfig(def).map(({ name, required, default_value, documentation }) => {
      const choices = def[name]?.recommended?.map(code).join(', ')
      return [
        code(name),
        required ? 'required' : code(default_value),
        choices ? `${documentation} One of ${choices}.` : documentation,
      ]
    })
    return [`## ${title}`, table(['setting', 'default', 'meaning'], rows)]
  })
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
