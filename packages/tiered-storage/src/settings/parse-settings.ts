import type { ConfigOf } from '@ottla/platform/config'
import { RemoteStorageError } from '../errors.ts'
import type { AivenSettings } from '../layouts/aiven/aiven-layout.ts'
import type { EncryptionSettings } from '../layouts/aiven/encryption.ts'
import type { CacheSettings } from '../objects/loading-cache.ts'
import type { BlockSettings } from '../reading/block-reader.ts'
import { SettingReader } from './setting-reader.ts'
import { parseStorageUrl, type StorageUrl, type StoreKind, URL_SETTING } from './storage-url.ts'
import {
  type AzureConfig,
  aivenSettings,
  azureSettings,
  directorySettings,
  localSettings,
  readSettings,
  type S3Config,
  s3Settings,
} from './tables.ts'

export const AIVEN_CLASS = 'io.aiven.kafka.tieredstorage.RemoteStorageManager'
export const LOCAL_CLASS = 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage'
const CLASS_SETTING = 'remote.log.storage.manager.class.name'

const BACKENDS = new Map<string, StoreKind>([
  ['io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage', 'directory'],
  ['io.aiven.kafka.tieredstorage.storage.s3.S3Storage', 's3'],
  ['io.aiven.kafka.tieredstorage.storage.azure.AzureBlobStorage', 'azure'],
])
const GCS_BACKEND = 'io.aiven.kafka.tieredstorage.storage.gcs.GcsStorage'

export type StoreSettings =
  | { readonly kind: 'directory'; readonly directory: string }
  | { readonly kind: 's3'; readonly bucket: string; readonly config: S3Config }
  | { readonly kind: 'azure'; readonly container: string; readonly config: AzureConfig }

export type LayoutSettings =
  | { readonly kind: 'local'; readonly prefix: string }
  | ({ readonly kind: 'aiven'; readonly encryption: EncryptionSettings | undefined } & AivenSettings)

export interface RemoteStorageSettings {
  readonly store: StoreSettings
  readonly layout: LayoutSettings
  readonly blocks: BlockSettings
  readonly indexes: CacheSettings
  readonly uploadBytesPerSecond: number | undefined
  /** The names of the configured settings that have no effect. */
  readonly ineffective: readonly string[]
}

/**
 * Reads the settings of remote storage from a broker's properties, without accessing the store. Throws a
 * `RemoteStorageError` of kind `settings` that lists the problems.
 */
export function parseRemoteStorageSettings(settings: ReadonlyMap<string, string>): RemoteStorageSettings {
  const textOf = (name: string) => settings.get(name)?.trim() || undefined
  const reader = new SettingReader(settings, textOf('remote.log.storage.manager.impl.prefix') ?? 'rsm.config.')
  const urlText = textOf(URL_SETTING)
  const url = urlText === undefined ? undefined : parseStorageUrl(urlText, (name) => reader.has(name))
  for (const [name, text] of Object.entries(url?.settings ?? {})) reader.imply(name, text, URL_SETTING)

  const className = textOf(CLASS_SETTING) ?? (url && AIVEN_CLASS)
  if (className !== AIVEN_CLASS && className !== LOCAL_CLASS) {
    const problem =
      className === undefined ? 'remote storage has no location' : `the Java class ${className} cannot be loaded`
    const remedy = `Set ${URL_SETTING}, for example to s3://bucket/prefix, or set ${CLASS_SETTING} to ${AIVEN_CLASS} or ${LOCAL_CLASS}`
    throw new RemoteStorageError('settings', `${problem}. ${remedy}`)
  }
  const { store, layout } = className === LOCAL_CLASS ? readLocal(reader, url) : readAiven(reader, url)

  const config = reader.read(readSettings)
  const isSizedForDisk = config.fetchChunkCacheClass?.endsWith('DiskChunkCache') === true
  if (isSizedForDisk && reader.has('fetch.chunk.cache.size'))
    reader.ineffective.push(`${reader.prefix}fetch.chunk.cache.size`)
  const blockBytes = isSizedForDisk
    ? readSettings['fetch.chunk.cache.size'].type.defaultValue()
    : config.fetchChunkCacheSize
  reader.finish()
  return {
    store,
    layout,
    blocks: {
      ...toCache(blockBytes, config.fetchChunkCacheRetentionMs, config.fetchChunkCacheGetTimeoutMs),
      prefetchBytes: config.fetchChunkCachePrefetchMaxSize,
    },
    indexes: toCache(
      config.fetchIndexesCacheSize,
      config.fetchIndexesCacheRetentionMs,
      config.fetchIndexesCacheGetTimeoutMs,
    ),
    uploadBytesPerSecond: config.uploadRateLimitBytesPerSecond,
    ineffective: reader.ineffective,
  }
}

/** Reads the `storage.*` settings of one store, for a program that keeps other objects than segments in it. */
export function parseStoreSettings(
  kind: StoreKind,
  settings: ReadonlyMap<string, string>,
  prefix: string,
): StoreSettings {
  const reader = new SettingReader(settings, prefix)
  const store = readStore(reader, kind)
  reader.finish()
  return store
}

type Storage = Pick<RemoteStorageSettings, 'store' | 'layout'>

function readLocal(reader: SettingReader, url: StorageUrl | undefined): Storage {
  const { dir } = reader.read(localSettings)
  if (url !== undefined && dir !== undefined) reader.reject('dir', `contradicts ${URL_SETTING}; remove one of them`)
  const store: StoreSettings =
    url === undefined ? { kind: 'directory', directory: reader.require('dir') } : readStore(reader, url.kind)
  return { store, layout: { kind: 'local', prefix: url?.prefix ?? '' } }
}

function readAiven(reader: SettingReader, url: StorageUrl | undefined): Storage {
  const config = reader.read(aivenSettings)
  const backend = config.storageBackendClass
  const kind = backend === undefined ? url?.kind : BACKENDS.get(backend)
  if (kind === undefined) {
    const name = `${reader.prefix}storage.backend.class`
    const message =
      backend === GCS_BACKEND
        ? `Google Cloud Storage is accessed through its S3 interface. Replace ${name} and ${reader.prefix}storage.gcs.* ` +
          `with ${URL_SETTING}=gs://BUCKET, and put an HMAC key into AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`
        : `${name} must be one of ${[...BACKENDS.keys()].join(', ')}. Alternatively, set ${URL_SETTING}`
    throw new RemoteStorageError('settings', message)
  }
  if (url !== undefined && url.kind !== kind)
    reader.reject('storage.backend.class', `contradicts ${URL_SETTING}; remove one of them`)
  if (config.compressionHeuristicEnabled && !config.compressionEnabled) {
    reader.reject('compression.heuristic.enabled', `needs ${reader.prefix}compression.enabled=true`)
  }
  const layout: LayoutSettings = {
    kind: 'aiven',
    prefix: (url?.prefix ?? '') + config.keyPrefix,
    chunkBytes: config.chunkSize,
    compression: config.compressionHeuristicEnabled ? 'uncompressed' : config.compressionEnabled ? 'all' : 'none',
    customFields: config.customMetadataFieldsInclude,
    manifestCache: toCache(
      config.fetchManifestCacheSize,
      config.fetchManifestCacheRetentionMs,
      config.fetchManifestCacheGetTimeoutMs,
    ),
    encryption: readEncryption(reader, config),
  }
  return { store: readStore(reader, kind), layout }
}

function readEncryption(reader: SettingReader, config: ConfigOf<typeof aivenSettings>): EncryptionSettings | undefined {
  const pairs = new Map(
    config.encryptionKeyPairs.map((id) => {
      const fileOf = (kind: string) => reader.require(`encryption.key.pairs.${id}.${kind}.key.file`)
      return [id, { publicKeyFile: fileOf('public'), privateKeyFile: fileOf('private') }]
    }),
  )
  if (!config.encryptionEnabled) {
    if (pairs.size > 0) reader.ineffective.push(`${reader.prefix}encryption.key.pairs`)
    if (config.encryptionKeyPairId !== undefined) reader.ineffective.push(`${reader.prefix}encryption.key.pair.id`)
    return undefined
  }
  const activeId = reader.require('encryption.key.pair.id')
  if (activeId !== '' && !pairs.has(activeId)) reader.reject('encryption.key.pairs', `does not list ${activeId}`)
  return { activeId, pairs }
}

function readStore(reader: SettingReader, kind: StoreKind): StoreSettings {
  if (kind === 'directory') {
    reader.read(directorySettings)
    return { kind, directory: reader.require('storage.root') }
  }
  if (kind === 'azure') {
    const config = reader.read(azureSettings)
    if (config.storageAzureConnectionString !== undefined) {
      for (const name of ['account.name', 'account.key', 'sas.token', 'endpoint.url'].map(
        (each) => `storage.azure.${each}`,
      )) {
        if (reader.has(name)) reader.reject(name, 'cannot be combined with a connection string')
      }
    } else if (config.storageAzureEndpointUrl === undefined || config.storageAzureAccountKey !== undefined) {
      reader.require('storage.azure.account.name')
    }
    if (config.storageAzureAccountKey !== undefined && config.storageAzureSasToken !== undefined) {
      reader.reject('storage.azure.sas.token', 'cannot be combined with an account key')
    }
    return { kind, container: reader.require('storage.azure.container.name'), config }
  }
  const config = reader.read(s3Settings)
  if (
    (config.storageAwsAccessKeyId ?? config.storageAwsSecretAccessKey ?? config.storageAwsSessionToken) !== undefined
  ) {
    reader.require('storage.aws.access.key.id')
    reader.require('storage.aws.secret.access.key')
    if (config.storageAwsCredentialsFile !== undefined)
      reader.reject('storage.aws.credentials.file', 'cannot be combined with a static key')
  }
  return { kind, bucket: reader.require('storage.s3.bucket.name'), config }
}

function toCache(capacity: number, retentionMs: number, timeoutMs: number): CacheSettings {
  const orUnlimited = (value: number) => (value === -1 ? Number.POSITIVE_INFINITY : value)
  return { capacity: orUnlimited(capacity), retentionMs: orUnlimited(retentionMs), timeoutMs }
}
