import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { type Client, type ClientMetric, settingsByOwner } from '@ottla/client'
import { maxOf } from '@ottla/platform'
import { withClient } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/user-errors.ts'
import { printNotice } from '../../output/status-line.ts'

export interface PerfSettings {
  readonly bootstrapServer: string | undefined
  readonly file: string | undefined
  readonly properties?: readonly string[] | undefined
  /** The tool's default settings, which the user's settings override. */
  readonly defaults: Readonly<Record<string, string>>
  /** Settings from the tool's own flags, which override all others. */
  readonly overrides?: Readonly<Record<string, string>>
}

/**
 * Runs `work` with a client, and with the producer and consumer settings from the properties file and `name=value`
 * flags.
 */
export function withPerfClient<T>(
  { bootstrapServer, file, properties = [], defaults, overrides = {} }: PerfSettings,
  work: (client: Client, settings: ReturnType<typeof settingsByOwner>) => Promise<T>,
): Promise<T> {
  const pairs = properties.map((text) => {
    const separator = text.indexOf('=')
    if (separator < 1) throw new UsageError(`'${text}' is not name=value`)
    return [text.slice(0, separator), text.slice(separator + 1)] as const
  })
  const inFile = file === undefined ? [] : readSettingsFile(file).entries
  const settings = settingsByOwner(
    new Map([...Object.entries(defaults), ...inFile, ...pairs, ...Object.entries(overrides)]),
  )
  for (const { name } of settings.unknown) printNotice(`${name} is not a setting, and is ignored`)
  const { 'bootstrap.servers': servers, ...connection } = settings.client
  const address = bootstrapServer ?? servers
  if (address === undefined) throw new UsageError('--bootstrap-server is missing')
  return withClient({ bootstrapServer: address }, (client) => work(client, settings), connection)
}

/** Formats the table that `--print-metrics` prints. */
export function metricsText(metrics: readonly ClientMetric[], clientId: unknown): string {
  const rows = metrics.map(({ group, name, tags, value }) => {
    const labels = Object.entries({ 'client-id': clientId, ...tags }).map((tag) => tag.join('='))
    return { name: `${group}:${name}:{${labels.join(', ')}}`, value: value.toFixed(3) }
  })
  rows.sort((one, other) => (one.name < other.name ? -1 : 1))
  const width = Math.max(0, maxOf(rows.map(({ name }) => name.length)))
  const lines = rows.map(({ name, value }) => `${name.padEnd(width)} : ${value}\n`)
  return `\n${'Metric Name'.padEnd(width)}   Value\n${lines.join('')}`
}

export const MEGABYTE = 1024 * 1024
