import { type Client, type ClientOptions, connect, settingsByOwner } from '@ottla/client'
import { isRegistrySetting } from './registry-settings.ts'
import { readSettingsFile } from './settings-file.ts'

/** The connection options of every command that talks to brokers. */
export interface ClusterAccess {
  /** `null` if the user gave no address. */
  readonly bootstrapServer: string | null
  readonly commandConfig?: string
  /** The name of the defaults, which only the commands that run a server take. */
  readonly defaults?: string
  /** The command's own client options, which the settings file overrides. */
  readonly clientDefaults?: ClientOptions
}

export const LOCAL_BROKER = '127.0.0.1:9092'

/** Runs `work` with a client, and always closes the client afterwards. */
export async function withClient<T>(
  access: ClusterAccess,
  work: (client: Client) => Promise<T>,
  options: ClientOptions = {},
): Promise<T> {
  const client = await connect({ ...clientOptionsOf(access), ...options })
  try {
    return await work(client)
  } finally {
    await client.close()
  }
}

export function clientOptionsOf(
  { bootstrapServer, commandConfig, clientDefaults }: ClusterAccess,
  clientId = 'ottla-cli',
): ClientOptions {
  const settings = commandConfig === undefined ? {} : connectionSettings(commandConfig)
  const { 'bootstrap.servers': servers = LOCAL_BROKER, ...others } = settings
  return {
    'client.id': clientId,
    logger: false,
    ...clientDefaults,
    ...others,
    bootstrapServers: bootstrapServer ?? servers,
  }
}

/** Whether a setting of a profile is for the schema registry or another HTTP server rather than the Kafka client. */
export function isServiceSetting(name: string): boolean {
  return isRegistrySetting(name) || /^(connect|sql|tables)\.(url|user\.info)$/.test(name)
}

/** Reads client options from a `--command-config` file, and warns about unknown settings. */
export function connectionSettings(file: string): ClientOptions & { readonly 'bootstrap.servers'?: string } {
  const entries = [...readSettingsFile(file).entries].filter(([name]) => !isServiceSetting(name))
  const { client, unknown } = settingsByOwner(entries)
  for (const { name, nearest } of unknown) {
    const hint = nearest === undefined ? '' : `; did you mean ${nearest}?`
    process.stderr.write(`ottla: ${file}: ${name} is not a setting${hint}\n`)
  }
  return client
}
