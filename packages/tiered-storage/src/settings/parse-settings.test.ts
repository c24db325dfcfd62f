// @ts-nocheck

import { expect, it } from 'vitest'
import { toProperties } from '../testing/test-segments.ts'
import { AIVEN_CLASS, LOCAL_CLASS, parseRemoteStorageSettings } from './parse-settings.ts'

const MIB = 2 ** 20
const CLASS = 'remote.log.storage.manager.class.name'
const backend = (name) => ({
  [CLASS]: AIVEN_CLASS,
  'storage.backend.class': `io.aiven.kafka.tieredstorage.storage.${name}`,
})
const parse = (url, settings = {}) =>
  parseRemoteStorageSettings(toProperties({ 'remote.log.storage.url': url, ...settings }))
const pair = {
  'encryption.key.pairs': 'a',
  'encryption.key.pairs.a.public.key.file': '/p',
  'encryption.key.pairs.a.private.key.file': '/q',
  'encryption.key.pair.id': 'a',
}

it('has the documented defaults', () => {
  expect(parse(' s3://b//x%20y/z ')).toMatchObject({
    store: {
      kind: 's3',
      bucket: 'b',
      config: {
        storageS3MultipartUploadPartSize: 8 * MIB,
        storageS3ApiCallTimeout: 300_000,
        storageS3ApiCallAttemptTimeout: 60_000,
        storageAwsCertificateCheckEnabled: true,
      },
    },
    layout: {
      prefix: 'x y/z/',
      chunkBytes: 4 * MIB,
      compression: 'none',
      manifestCache: { capacity: 1_000, retentionMs: 3_600_000, timeoutMs: 30_000 },
    },
    blocks: { capacity: 64 * MIB, retentionMs: 60_000, prefetchBytes: 16 * MIB },
    indexes: { capacity: 32 * MIB, retentionMs: 600_000 },
    ineffective: [],
  })
})

it.each([
  [
    'file:///a%20b',
    { 'key.prefix': 'k', 'storage.root': ' /a b ' },
    { store: { kind: 'directory', directory: '/a b' }, layout: { prefix: 'k' } },
  ],
  ['', { ...backend('filesystem.FileSystemStorage'), 'storage.root': ' /a ' }, { store: { directory: '/a' } }],
  ['', { ...backend('s3.S3Storage'), 'storage.s3.bucket.name': 'b' }, { store: { kind: 's3' } }],
  [
    'gs://b',
    { 'storage.s3.region': 'eu' },
    { store: { config: { storageS3Region: 'eu', storageS3EndpointUrl: 'https://storage.googleapis.com' } } },
  ],
  ['gs://b', {}, { store: { config: { storageS3Region: 'auto' } } }],
  [
    's3://b/p?region=r',
    { [CLASS]: LOCAL_CLASS, 'delete.enable': ' TRUE ' },
    { store: { config: { storageS3Region: 'r' } }, layout: { kind: 'local', prefix: 'p/' } },
  ],
  [
    'azure://c?account=a',
    { ...backend('azure.AzureBlobStorage'), 'storage.azure.account.key': 'k' },
    {
      store: {
        kind: 'azure',
        container: 'c',
        config: { storageAzureAccountName: 'a', storageAzureUploadBlockSize: 8 * MIB },
      },
    },
  ],
  [
    'azure://c?endpoint=http://h',
    { 'storage.azure.sas.token': 't' },
    { store: { config: { storageAzureEndpointUrl: 'http://h' } } },
  ],
  ['azure://c', { 'storage.azure.connection.string': 's' }, { store: { kind: 'azure' } }],
  ['/a', { 'compression.enabled': 'true' }, { layout: { compression: 'all' } }],
  [
    '/a',
    { 'compression.enabled': 'true', 'compression.heuristic.enabled': 'true' },
    { layout: { compression: 'uncompressed' } },
  ],
  [
    '/a',
    { 'fetch.chunk.cache.size': '-1', 'fetch.chunk.cache.retention.ms': '-1' },
    { blocks: { capacity: Infinity, retentionMs: Infinity }, ineffective: [] },
  ],
  [
    '/a',
    { 'remote.log.storage.manager.impl.prefix': 'remote.own.', 'remote.own.chunk.size': '5' },
    { layout: { chunkBytes: 5 } },
  ],
  ['/a', pair, { ineffective: ['rsm.config.encryption.key.pairs', 'rsm.config.encryption.key.pair.id'] }],
  [
    's3://b',
    { 'storage.aws.credentials.provider.class': 'software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider ' },
    { ineffective: ['rsm.config.storage.aws.credentials.provider.class'] },
  ],
])('reads %s with %j', (url, settings, expected) => {
  expect(parse(url, settings)).toMatchObject(expected)
})

it.each([
  ['', {}, 'has no location'],
  ['', { [CLASS]: 'a.B' }, 'a.B cannot be loaded'],
  ['', backend('gcs.GcsStorage'), 'gs://BUCKET'],
  ['', backend('Other'), 'FileSystemStorage, io.aiven'],
  ['/a', backend('s3.S3Storage'), 'backend.class contradicts'],
  ['/a', { 'storage.root': '/b' }, 'root contradicts'],
  ['/a', { [CLASS]: LOCAL_CLASS, dir: '/a' }, 'dir contradicts'],
  ['s3://b/%', {}, 'not a valid URL'],
  ...['file://h/a', 'file:///a?b', 'file:///a#b'].map((url) => [url, {}, 'expected file:///']),
  ...['s3:///p', 's3://b:1', 's3://b#c'].map((url) => [url, {}, 'for another server']),
  ['ftp://b', {}, 'or a directory'],
  ['s3://u@b', {}, 'credentials belong'],
  ['s3://:secret@b', {}, 'credentials belong'],
  ['s3://b?key=secret', {}, '=s3://b: unknown parameter key; expected endpoint or region'],
  ['s3://b?endpoint=ftp://h', {}, 'http or https'],
  ['s3://b?endpoint=http://', {}, 'http or https'],
  ['/a', { x: '1', y: '1' }, 'storage; rsm.config.y is not'],
  ['/a', { 'key.prefix.mask': 'true' }, 'cannot be true'],
  ['/a', { 'compression.heuristic.enabled': 'true' }, 'needs rsm.config.compression.enabled'],
  ['/a', { ...pair, 'encryption.enabled': 'true', 'encryption.key.pair.id': 'b' }, 'does not list b'],
  ['/a', { 'custom.metadata.fields.include': 'X' }, 'fields.include'],
  ['/a', { 'fetch.chunk.cache.class': 'a.B' }, 'cache.class'],
  ['/a', { 'chunk.size': String(2 ** 30) }, 'chunk.size'],
  ...['GLACIER', 'cold'].map((name) => ['s3://b', { 'storage.s3.storage.class': name }, 'without a restore']),
  ['s3://b', { 'storage.aws.credentials.provider.class': 'a.B' }, 'cannot be loaded'],
  ['s3://b', { 'storage.aws.session.token': 'secret' }, 'key.id is missing'],
  ['s3://b', { 'storage.aws.access.key.id': 'i' }, 'access.key is missing'],
  ['s3://b', { 'storage.aws.secret.access.key': 'k', 'storage.aws.credentials.file': '/f' }, 'with a static key'],
  ['azure://c', {}, 'account.name is missing'],
  ['azure://c?endpoint=http://h', { 'storage.azure.account.key': 'secret' }, 'account.name is missing'],
  ['azure://c?account=a', { 'storage.azure.connection.string': 'secret' }, 'with a connection string'],
  ['azure://c?account=a', { 'storage.azure.account.key': 'k', 'storage.azure.sas.token': 't' }, 'with an account key'],
])('rejects %s with %j, without showing a secret', (url, settings, text) => {
  expect(() => parse(url, settings)).toThrow(text)
  expect(() => parse(url, settings)).toThrow(
    expect.objectContaining({
      name: 'RemoteStorageError',
      kind: 'settings',
      message: expect.not.stringMatching(/secret(?!\.)/),
    }),
  )
})

it.each(
  Object.entries({
    'fetch.chunk.cache.size': -1,
    'fetch.chunk.cache.prefetch.max.size': 0,
    'fetch.chunk.cache.get.timeout.ms': 1,
    'fetch.chunk.cache.thread.pool.size': 0,
    'upload.rate.limit.bytes.per.second': MIB,
    'chunk.size': 1,
    'storage.s3.multipart.upload.part.size': 5 * MIB,
    'storage.s3.api.call.timeout': 1,
    'storage.s3.api.call.attempt.timeout': 1,
    'storage.azure.upload.block.size': 102_400,
  }),
)('accepts %s from %i', (name, min) => {
  const url = name.includes('azure') ? 'azure://c?account=a' : 's3://b'
  expect(() => parse(url, { [name]: String(min) })).not.toThrow()
  expect(() => parse(url, { [name]: String(min - 1) })).toThrow(name)
})
