import { AivenLayout } from './layouts/aiven/aiven-layout.ts'
import { KeyRing } from './layouts/aiven/encryption.ts'
import { LocalLayout } from './layouts/local-layout.ts'
import { DirectoryObjectStore } from './objects/directory-store.ts'
import type { ObjectStore } from './objects/object-store.ts'
import { RemoteStorage, type RemoteStoragePlatform } from './remote-storage.ts'
import { parseRemoteStorageSettings, type StoreSettings } from './settings/parse-settings.ts'

export interface OpenRemoteStorageOptions {
  readonly platform: RemoteStoragePlatform
  /** The broker's properties: `remote.log.storage.url`, `remote.log.storage.manager.*` and `rsm.config.*`. Others are ignored. */
  readonly settings: ReadonlyMap<string, string>
  /** A store to use instead of the one that the settings name, for example in a simulation. */
  readonly objects?: ObjectStore | undefined
  /** The CommonJS bundle of `thread/s3-thread.ts`. With it, an S3 store runs on a thread of its own. */
  readonly s3ThreadModule?: URL | undefined
}

/**
 * Opens remote storage as a broker's settings describe it. This sends no request: `check` does that. Invalid settings
 * cause a `RemoteStorageError` of kind `settings`.
 */
export async function openRemoteStorage({ platform, ...options }: OpenRemoteStorageOptions): Promise<RemoteStorage> {
  const settings = parseRemoteStorageSettings(options.settings)
  const { layout, ineffective } = settings
  if (ineffective.length > 0)
    platform.logger.info({ names: ineffective.join(', ') }, 'some settings of remote storage have no effect')
  const keyRing =
    layout.kind === 'aiven' && layout.encryption ? await KeyRing.load(platform.disk, layout.encryption) : undefined
  let { objects } = options
  if (settings.store.kind === 's3' && options.s3ThreadModule !== undefined) {
    const { ThreadedObjectStore } = await import('./thread/threaded-store.ts')
    objects ??= await ThreadedObjectStore.start(options.s3ThreadModule, options.settings, platform.logger)
  }
  objects ??= await openObjectStore(platform, settings.store)
  const opened =
    layout.kind === 'local'
      ? new LocalLayout(objects, layout.prefix)
      : new AivenLayout(platform, objects, layout, keyRing)
  return new RemoteStorage(platform, objects, opened, { ...settings, keyRing })
}

/** Opens a store without sending a request. */
export async function openObjectStore(
  platform: Pick<RemoteStoragePlatform, 'clock' | 'disk' | 'logger'>,
  store: StoreSettings,
): Promise<ObjectStore> {
  if (store.kind === 'directory') return new DirectoryObjectStore(platform.disk, store.directory)
  if (store.kind === 'azure') {
    const { AzureObjectStore } = await import('./objects/azure-store.ts')
    return new AzureObjectStore(platform.clock, store.container, store.config)
  }
  const { S3ObjectStore } = await import('./objects/s3-store.ts')
  return new S3ObjectStore(platform, store.bucket, store.config)
}
