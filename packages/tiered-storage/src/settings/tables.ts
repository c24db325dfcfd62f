import {
  boolean,
  type ConfigOf,
  className,
  int32,
  int64,
  list,
  password,
  type SettingOptions,
  type SettingType,
  setting,
  string,
} from '@ottla/platform/config'
import { CUSTOM_FIELDS } from '../layouts/aiven/custom-metadata.ts'

/** The settings of remote storage, without their prefix `rsm.config.`. The names are those of Aiven's plug-in and of Kafka. */
const MIB = 1024 * 1024
const NO_EFFECT = { support: 'no-effect' } as const

function declare<Value>(type: SettingType<Value>, text: string, options?: SettingOptions) {
  return setting(type, 'read-only', text, options)
}

function rejectUnless(allowed: string, because: string): SettingOptions {
  return { refusal: { when: (text) => text.trim().toLowerCase() !== allowed, because } }
}

const endpoint = () =>
  string()
    .refine('an http or https URL', (text) => /^https?:\/\//.test(text) && URL.canParse(text))
    .unset()
const size = (fallback: number) => int64().min(-1).default(String(fallback))
const timeout = () => int64().min(1).default('30000')
const threads = () => declare(int32().min(0).unset(), 'Loads are asynchronous and need no threads.', NO_EFFECT)
const metrics = () => declare(string().unset(), "The broker's own metrics cover remote storage.", NO_EFFECT)

export const readSettings = {
  'fetch.chunk.cache.size': declare(
    size(64 * MIB),
    'The memory for cached and prefetched log data, in bytes; -1 is unlimited.',
  ),
  'fetch.chunk.cache.prefetch.max.size': declare(
    int32()
      .min(0)
      .default(String(16 * MIB)),
    'How many bytes to read ahead of a consumer.',
  ),
  'fetch.chunk.cache.retention.ms': declare(size(60_000), 'How long unused log data stays cached; -1 is unlimited.'),
  'fetch.chunk.cache.get.timeout.ms': declare(timeout(), 'The time limit for one read of log data.'),
  'fetch.chunk.cache.class': declare(
    className()
      .oneOf([
        'io.aiven.kafka.tieredstorage.fetch.cache.MemoryChunkCache',
        'io.aiven.kafka.tieredstorage.fetch.cache.DiskChunkCache',
      ])
      .unset(),
    'The cache is always in memory. With `DiskChunkCache`, the configured size is meant for a disk and the default size applies.',
    NO_EFFECT,
  ),
  'fetch.chunk.cache.path': declare(string().unset(), 'The cache is always in memory.', NO_EFFECT),
  'fetch.chunk.cache.thread.pool.size': threads(),
  'fetch.indexes.cache.size': declare(size(32 * MIB), 'The memory for cached indexes, in bytes; -1 is unlimited.'),
  'fetch.indexes.cache.retention.ms': declare(size(600_000), 'How long an unused index stays cached; -1 is unlimited.'),
  'fetch.indexes.cache.get.timeout.ms': declare(timeout(), 'The time limit for one read of an index.'),
  'fetch.indexes.cache.thread.pool.size': threads(),
  'upload.rate.limit.bytes.per.second': declare(
    int32().min(MIB).unset(),
    'The limit on the rate at which segments are read for copying.',
  ),
}

export const aivenSettings = {
  'storage.backend.class': declare(
    className().unset(),
    "The kind of store, by the name of Aiven's class. A URL replaces it.",
  ),
  'key.prefix': declare(string().default(''), 'The prefix of all keys, after that of the URL. No slash is added.'),
  'key.prefix.mask': declare(
    boolean().default('false'),
    'Only `false` is supported.',
    rejectUnless('false', 'error messages name whole keys'),
  ),
  'chunk.size': declare(
    int32()
      .min(1)
      .max(2 ** 30 - 1)
      .default(String(4 * MIB)),
    'The size of the pieces that are compressed and encrypted.',
  ),
  'compression.enabled': declare(boolean().default('false'), 'Whether chunks are compressed with zstd.'),
  'compression.heuristic.enabled': declare(
    boolean().default('false'),
    'Whether to skip compression if the first batch is compressed.',
  ),
  'encryption.enabled': declare(
    boolean().default('false'),
    'Whether chunks and indexes are encrypted with AES-256-GCM.',
  ),
  'encryption.key.pair.id': declare(string().unset(), 'The RSA key pair that protects new segments.'),
  'encryption.key.pairs': declare(
    list().default(''),
    'The ids of all key pairs. Each needs `encryption.key.pairs.ID.public.key.file` and `.private.key.file`.',
  ),
  'custom.metadata.fields.include': declare(
    list().oneOf(CUSTOM_FIELDS).default(''),
    "The fields to record in a segment's metadata.",
  ),
  'segment.format': declare(
    string().default('kafka'),
    'Only `kafka` is supported.',
    rejectUnless('kafka', 'segments are stored only in the format of Kafka'),
  ),
  'fetch.manifest.cache.size': declare(size(1000), 'The number of cached manifests; -1 is unlimited.'),
  'fetch.manifest.cache.retention.ms': declare(
    size(3_600_000),
    'How long an unused manifest stays cached; -1 is unlimited.',
  ),
  'fetch.manifest.cache.get.timeout.ms': declare(timeout(), 'The time limit for one read of a manifest.'),
  'fetch.manifest.cache.thread.pool.size': threads(),
  'metrics.num.samples': metrics(),
  'metrics.sample.window.ms': metrics(),
  'metrics.recording.level': metrics(),
}

export const localSettings = {
  dir: declare(string().unset(), 'The directory of `LocalTieredStorage`.'),
  'delete.enable': declare(
    boolean().default('true'),
    'Only `true` is supported.',
    rejectUnless('true', 'expired segments are always deleted'),
  ),
  'delete.on.close': declare(
    boolean().default('false'),
    'Only `false` is supported.',
    rejectUnless('false', 'the store is never erased at shutdown'),
  ),
}

export const directorySettings = {
  'storage.root': declare(string().unset(), 'The directory of `FileSystemStorage`.'),
  'storage.overwrite.enabled': declare(
    boolean().unset(),
    'Each copy of a segment has new keys, so none is overwritten.',
    NO_EFFECT,
  ),
}

export const s3Settings = {
  'storage.s3.bucket.name': declare(string().unset(), 'The bucket of `S3Storage`.'),
  'storage.s3.region': declare(
    string().unset(),
    "The bucket's region. The default comes from the AWS environment, or is `us-east-1`.",
  ),
  'storage.s3.endpoint.url': declare(endpoint(), 'The address of an S3-compatible server.'),
  'storage.s3.path.style.access.enabled': declare(
    boolean().unset(),
    'Whether the bucket is in the path. The default is true with an endpoint.',
  ),
  'storage.s3.multipart.upload.part.size': declare(
    int32()
      .min(5 * MIB)
      .default(String(8 * MIB)),
    'The size of the parts of an upload.',
  ),
  'storage.s3.storage.class': declare(
    string()
      .refine(
        'a storage class that can be read without a restore',
        (name) => /^[A-Z_]+$/.test(name) && !['GLACIER', 'DEEP_ARCHIVE'].includes(name),
      )
      .unset(),
    'The storage class of new objects.',
  ),
  'storage.s3.api.call.timeout': declare(
    int64().min(1).default('300000'),
    'The time limit for a request with its retries, in milliseconds.',
  ),
  'storage.s3.api.call.attempt.timeout': declare(
    int64().min(1).default('60000'),
    'The time limit for one attempt, in milliseconds.',
  ),
  'storage.s3.legacy.md5.plugin.enabled': declare(boolean().unset(), 'The same as storage.aws.checksum.check.enabled.'),
  'storage.aws.access.key.id': declare(
    password().unset(),
    "A static access key. Without it, the SDK's credential chain applies.",
  ),
  'storage.aws.secret.access.key': declare(password().unset(), 'The secret of the static access key.'),
  'storage.aws.session.token': declare(password().unset(), 'The session token of the static access key.'),
  'storage.aws.credentials.file': declare(
    string().unset(),
    'A properties file with the three settings above, which is read again every minute.',
  ),
  'storage.aws.credentials.provider.class': declare(
    className().unset(),
    "The SDK's credential chain includes the standard providers.",
    {
      ...NO_EFFECT,
      refusal: {
        when: (text) => !/^software\.amazon\.awssdk\.auth\.credentials\.(?!Anonymous)\w+$/.test(text.trim()),
        because: "Java classes cannot be loaded; remove it to use the SDK's credential chain",
      },
    },
  ),
  'storage.aws.certificate.check.enabled': declare(
    boolean().default('true'),
    "Whether the server's certificate is verified.",
  ),
  'storage.aws.checksum.check.enabled': declare(
    boolean().unset(),
    'Whether uploads carry Content-MD5 besides their SHA-256. A bucket with Object Lock requires that.',
  ),
}

export const azureSettings = {
  'storage.azure.container.name': declare(string().unset(), 'The container of `AzureBlobStorage`.'),
  'storage.azure.account.name': declare(string().unset(), 'The storage account.'),
  'storage.azure.account.key': declare(
    password().unset(),
    "The account's key. Without a key or token, `@azure/identity` finds credentials.",
  ),
  'storage.azure.sas.token': declare(password().unset(), 'A shared access signature.'),
  'storage.azure.connection.string': declare(
    password().unset(),
    'A connection string, instead of the account, key and endpoint.',
  ),
  'storage.azure.endpoint.url': declare(endpoint(), "The address of the account's blob service."),
  'storage.azure.upload.block.size': declare(
    int32()
      .min(102_400)
      .default(String(8 * MIB)),
    'The size of the blocks of an upload.',
  ),
}

export const remoteStorageTables = {
  readSettings,
  aivenSettings,
  localSettings,
  directorySettings,
  s3Settings,
  azureSettings,
}

export type S3Config = ConfigOf<typeof s3Settings>
export type AzureConfig = ConfigOf<typeof azureSettings>
