import { setTimeout } from 'node:timers/promises'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { type Client, connect, parseBootstrapServers, type SettingsByOwner, settingsByOwner } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { UsageError } from '../../errors/report.ts'
import { warn } from './flag-tool.ts'
import { type Flags, integerOf } from './flags.ts'

export const ACCESS_FLAGS = {
  'bootstrap-server <host:port>': 'the brokers to connect to, separated by commas; required',
  'command-config <file>': 'a Java client properties file, for example with TLS and SASL settings',
}

export interface ToolAccess {
  readonly servers: string
  readonly settings: ReadonlyMap<string, string>
  /** How long to wait for a broker. Defaults to `default.api.timeout.ms`. */
  readonly waitMs?: number | undefined
  readonly stop?: AbortSignal
}

const RETRY_MS = 250

export function fileSettings(path: string | undefined): Map<string, string> {
  return new Map(path === undefined ? [] : readSettingsFile(path).entries)
}

export function serversOf(flags: Flags, name = 'bootstrap-server'): string {
  const servers = flags.required(name)
  try {
    if (servers.split(',').every((server) => /:\d+\s*$/.test(server))) parseBootstrapServers(servers)
    else throw new Error(`'${servers}' is not a list of host:port`)
  } catch (cause) {
    throw new UsageError(`--${name}: ${(cause as Error).message}`, { cause })
  }
  return servers
}

export function accessOf(flags: Flags): ToolAccess {
  return { servers: serversOf(flags), settings: fileSettings(flags.text('command-config')) }
}

/**
 * Runs `work` with a client. Like Kafka's tools, it waits for a broker that is not up yet, which startup scripts rely
 * on.
 */
export async function withToolClient<Result>(
  { servers, settings, waitMs, stop }: ToolAccess,
  work: (client: Client, sorted: SettingsByOwner) => Promise<Result>,
): Promise<Result> {
  const sorted = settingsByOwner(settings)
  for (const { name, nearest } of sorted.unknown) {
    if (nearest !== undefined) warn(`${name} is not a client setting; did you mean ${nearest}?`)
  }
  const { 'bootstrap.servers': _ignored, ...own } = sorted.client
  const retryTimeoutMs = integerOf(settings.get('default.api.timeout.ms') ?? '60000', 'default.api.timeout.ms')
  const deadlineMs = performance.now() + (waitMs ?? retryTimeoutMs)
  let client: Client | undefined
  for (let attempt = 0; client === undefined; attempt++) {
    try {
      client = await connect({
        'client.id': 'adminclient',
        logger: false,
        ...own,
        bootstrapServers: servers,
        retryTimeoutMs,
      })
    } catch (error) {
      const mayPass = error instanceof ConnectionError && error.kind !== 'login' && error.kind !== 'tls'
      if (!mayPass || stop?.aborted || performance.now() >= deadlineMs) throw error
      if (attempt === 0) warn(`Waiting for a broker at ${servers}: ${error.message}`)
      await setTimeout(RETRY_MS)
    }
  }
  try {
    return await work(client, sorted)
  } finally {
    await client.close()
  }
}
