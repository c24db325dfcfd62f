import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { ConfigProviderError } from '@ottla/platform'
import { createLogger, NodeClock, NodeDisk, NodeRandom, nodeConfigProviders } from '@ottla/platform/node'
import { openRemoteStorage, type RemoteStorage, RemoteStorageError } from '@ottla/tiered-storage'
import { InputError, UsageError } from '../errors/report.ts'

/** The flags that name a remote store. */
export interface StoreAccess {
  readonly url?: string
  readonly serverConfig?: string
  readonly override?: Readonly<Record<string, string>>
}

/** Opens the store, runs `use` and closes the store. A failure of the store is reported without a stack. */
export async function withStore<T>(access: StoreAccess, use: (storage: RemoteStorage) => Promise<T>): Promise<T> {
  const logger = createLogger({ level: 'warn', format: 'plain' })
  const platform = { clock: new NodeClock(), random: new NodeRandom(), disk: new NodeDisk(), logger }
  let storage: RemoteStorage | undefined
  try {
    storage = await openRemoteStorage({ platform, settings: readSettings(access) })
    return await use(storage)
  } catch (error) {
    if (!(error instanceof RemoteStorageError || error instanceof ConfigProviderError)) throw error
    throw new InputError(storage === undefined ? error.message : `${storage.objects.location}: ${error.message}`, {
      cause: error,
    })
  } finally {
    storage?.close()
  }
}

function readSettings({ url, serverConfig, override = {} }: StoreAccess): Map<string, string> {
  if (url === undefined && serverConfig === undefined && Object.keys(override).length === 0) {
    throw new UsageError("name the store with --url, or give a broker's properties file with --server-config")
  }
  const entries = new Map([
    ...(serverConfig === undefined ? [] : readSettingsFile(serverConfig).entries),
    ...Object.entries(override),
  ])
  if (url !== undefined) entries.set('remote.log.storage.url', url)
  // Other settings may refer to secrets, such as TLS keys, that exist only on the broker's machine.
  const prefix = entries.get('remote.log.storage.manager.impl.prefix') ?? 'rsm.config.'
  const needed = [...entries].filter(([name]) => name.startsWith(prefix) || name.startsWith('remote.log.storage.'))
  if (!needed.some(([, text]) => text.includes('${'))) return new Map(needed)
  return new Map([...needed, ...nodeConfigProviders(entries).resolve(needed, 'operator').texts])
}
