import { readFileSync } from 'node:fs'
import { replaceContent } from '@ottla/platform'
import { NodeClock } from '@ottla/platform/node'
import { batches } from '@ottla/protocol/record'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { RemoteStorageError } from './errors.ts'
import { CUSTOM_FIELDS, encodeCustomMetadata } from './layouts/aiven/custom-metadata.ts'
import type { SegmentData } from './layouts/layout.ts'
import { decodeRemoteMetadata, encodeRemoteMetadata } from './metadata/events.ts'
import { RemoteMetadata } from './metadata/remote-metadata.ts'
import type { RemoteSegment } from './metadata/remote-segment.ts'
import { MemoryObjectStore } from './objects/memory-store.ts'
import { openRemoteStorage } from './open.ts'
import type { RemoteStorage } from './remote-storage.ts'
import { AIVEN_CLASS, LOCAL_CLASS, parseRemoteStorageSettings } from './settings/parse-settings.ts'
import {
  FIRST_TIMESTAMP_MS,
  openTestStorage,
  readerOf,
  readToEnd,
  testPlatform,
  testSegment,
  toProperties,
} from './testing/test-segments.ts'

interface Recorded {
  readonly name: string
  readonly settings: Record<string, string>
  readonly files?: Record<string, string>
  readonly metadata: string[]
  readonly objects: Record<string, string>
}

const MIB = 1024 * 1024
const recordings: Recorded[] = readFileSync(new URL('../testdata/stores.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

async function openRecorded(name: string, changes: Record<string, string> = {}) {
  const recorded = recordings.find((each) => each.name === name)!
  const platform = testPlatform()
  for (const [path, text] of Object.entries(recorded.files ?? {}))
    await replaceContent(platform.disk, path, Buffer.from(text))
  const settings = new Map([...Object.entries(recorded.settings), ...toProperties(changes)])
  const open = (objects: MemoryObjectStore) => openRemoteStorage({ platform, settings, objects })
  const store = new MemoryObjectStore()
  for (const [key, text] of Object.entries(recorded.objects)) await store.put(key, Buffer.from(text, 'base64'))
  const metadata = new RemoteMetadata()
  for (const [offset, hex] of recorded.metadata.entries())
    metadata.apply(decodeRemoteMetadata(Buffer.from(hex, 'hex')), offset)
  const segments = [...metadata.partitions()].flatMap((each) => [...each.segments({ state: 'copy-finished' })])
  expect(segments.length).toBeGreaterThan(1)
  return { recorded, store, open, storage: await open(store), segments }
}

async function download(storage: RemoteStorage, segment: RemoteSegment) {
  const transactionIndex = Buffer.from(await storage.fetchIndex(segment, 'transaction'))
  return {
    log: await readToEnd(storage, segment, 700),
    offsetIndex: Buffer.from(await storage.fetchIndex(segment, 'offset')),
    timeIndex: Buffer.from(await storage.fetchIndex(segment, 'timestamp')),
    producerSnapshot: Buffer.from(await storage.fetchIndex(segment, 'producerSnapshot')),
    leaderEpochs: Buffer.from(await storage.fetchIndex(segment, 'leaderEpoch')),
    transactionIndex: transactionIndex.length > 0 ? transactionIndex : undefined,
  }
}

describe('stores that Kafka wrote', () => {
  it.each(recordings.map(({ name }) => name))('reads %s, and reads its own copy of it', async (name) => {
    const { recorded, storage, segments, open } = await openRecorded(name)
    const copy = await open(new MemoryObjectStore())
    for (const segment of segments) {
      const files = await download(storage, segment)
      expect(files.log).toHaveLength(segment.sizeBytes)
      expect(files.transactionIndex === undefined).toBe(segment.isTxnIndexEmpty)
      await copy.copySegment(segment, { ...files, log: readerOf(files.log) })
      expect(await download(copy, segment)).toEqual(files)
    }
    for (const hex of recorded.metadata) {
      expect(Buffer.from(encodeRemoteMetadata(decodeRemoteMetadata(Buffer.from(hex, 'hex')))).toString('hex')).toBe(hex)
    }
  })

  it.each(['local-store', 'aiven-plain'])('writes the objects of %s byte for byte', async (name) => {
    const { recorded, storage, open } = await openRecorded(name)
    const store = new MemoryObjectStore()
    for (const event of recorded.metadata.map((hex) => decodeRemoteMetadata(Buffer.from(hex, 'hex')))) {
      if (event.type !== 'segment') continue
      const files = await download(storage, event.segment)
      await (await open(store)).copySegment(event.segment, { ...files, log: readerOf(files.log) })
    }
    const written = [...store.objects].map(([key, { bytes }]) => [key, Buffer.from(bytes).toString('base64')])
    expect(Object.fromEntries(written)).toEqual(recorded.objects)
  })

  it("writes Aiven's custom metadata, and follows it after the prefix has changed", async () => {
    const { storage, store, segments } = await openRecorded('aiven-zstd', { 'key.prefix': 'elsewhere/' })
    const segment = segments[0]!
    const keys = storage.layout.keysOf(segment)
    const remoteBytes = keys.reduce((sum, key) => sum + store.objects.get(key)!.bytes.length, 0)
    const name = keys.at(-1)!.slice('cluster-a/'.length, -'.log'.length)
    expect([...encodeCustomMetadata(CUSTOM_FIELDS, { remoteBytes, prefix: 'cluster-a/', name })!]).toEqual([
      ...segment.customMetadata!,
    ])
    expect(await readToEnd(storage, segment)).toHaveLength(segment.sizeBytes)
  })

  it('names the missing key of an encrypted segment', async () => {
    const { storage, segments } = await openRecorded('aiven-encrypted', { 'encryption.enabled': 'false' })
    await expect(readToEnd(storage, segments[0]!)).rejects.toThrow(
      'is encrypted. Set rsm.config.encryption.enabled=true',
    )
  })

  const damages: [string, (bytes: Uint8Array) => Uint8Array][] = [
    ['a changed byte', (bytes) => bytes.map((byte, at) => (at === bytes.length - 30 ? byte ^ 0x55 : byte))],
    ['a missing end', (bytes) => bytes.subarray(0, -9)],
    ['zeros', (bytes) => new Uint8Array(bytes.length)],
  ]
  it.each(recordings.flatMap(({ name }) => damages.map(([what, damage]) => [what, name, damage] as const)))(
    'reports a log with %s in %s, and reads it again after a repair',
    async (_what, name, damage) => {
      const { storage, store, segments } = await openRecorded(name)
      const segment = segments[0]!
      const key = storage.layout.keysOf(segment).find((each) => each.endsWith('.log'))!
      const { bytes } = store.objects.get(key)!
      await store.put(key, damage(bytes))
      await expect(readToEnd(storage, segment)).rejects.toMatchObject({
        kind: 'corrupt',
        message: expect.stringContaining(key),
      })
      await store.put(key, bytes)
      expect(await readToEnd(storage, segment)).toHaveLength(segment.sizeBytes)
    },
  )
})

describe('reading', () => {
  async function stored(settings: Record<string, string> = {}, options = {}, change: Partial<SegmentData> = {}) {
    const store = new MemoryObjectStore()
    const storage = await openTestStorage(settings, store)
    const built = testSegment(1000, 1099, options)
    await storage.copySegment(built.segment, { ...built.data, ...change })
    return { ...built, store, storage }
  }
  const baseOffsets = (bytes: Uint8Array) => [...batches(bytes)].map(({ baseOffset }) => baseOffset)

  it.each([{}, { 'compression.enabled': 'true', 'chunk.size': '300' }, { 'fetch.chunk.cache.size': '0' }])(
    'finds each offset and timestamp with %j',
    async (settings) => {
      const { storage, segment } = await stored(settings)
      for (let offset = 1099; offset >= 1000; offset -= 1) {
        const first = offset - (offset % 2)
        const read = await storage.readBatches(segment, { offset, maxBytes: 400, minOneBatch: false })
        expect(baseOffsets(read.bytes)).toEqual([first, first + 2].filter((base) => base < 1100))
        expect(await storage.findTimestamp(segment, FIRST_TIMESTAMP_MS + offset, 0)).toMatchObject({ offset })
      }
      expect(await storage.findTimestamp(segment, 0, 1051)).toMatchObject({ offset: 1051 })
      expect(await storage.findTimestamp(segment, FIRST_TIMESTAMP_MS + 1100, 0)).toBeUndefined()
    },
  )

  it('exceeds the limit only for a required first batch, and reports a gap at the end', async () => {
    const { storage, segment } = await stored({}, { valueBytes: 20_000 })
    const read = (offset: number, minOneBatch: boolean) =>
      storage.readBatches({ ...segment, endOffset: 1200 }, { offset, maxBytes: 100, minOneBatch })
    expect(await read(1012, false)).toMatchObject({ bytes: { length: 0 }, nextOffset: 1012, isAtEnd: false })
    expect(baseOffsets((await read(1012, true)).bytes)).toEqual([1012])
    expect(await read(1150, true)).toMatchObject({ bytes: { length: 0 }, isAtEnd: true })
  })

  it('never skips records because of a wrong offset index', async () => {
    const { data } = testSegment(1000, 1099)
    const offsetIndex = Buffer.from(data.offsetIndex.slice(-8))
    offsetIndex.writeInt32BE(7)
    for (const damaged of [offsetIndex, offsetIndex.subarray(1), Buffer.alloc(8, 0x7f)]) {
      const { storage, segment } = await stored({}, {}, { offsetIndex: damaged })
      await expect(
        storage.readBatches(segment, { offset: 1010, maxBytes: MIB, minOneBatch: true }),
      ).rejects.toMatchObject({ kind: 'corrupt' })
    }
  })

  /** Stores a segment, and changes the header of its batch with the offsets 1020 and 1021. */
  async function damaged(valueBytes: number, damage: (batch: Buffer) => void) {
    const found = await stored({}, { valueBytes })
    const log = Buffer.from(found.log)
    damage(log.subarray((log.length / 50) * 10))
    await found.store.put(found.storage.layout.keysOf(found.segment).at(-1)!, log)
    return found
  }

  it.each([1004, 1084])('reports a batch whose base offset has changed to %i, which no checksum covers', async (to) => {
    const { storage, segment } = await damaged(50, (batch) => batch.writeInt32BE(to, 4))
    await expect(readToEnd(storage, segment)).rejects.toMatchObject({ kind: 'corrupt' })
  })

  it('does not download what a corrupt batch size claims, or anything for each retry of a consumer', async () => {
    const { storage, store, segment } = await damaged(100_000, (batch) => batch.writeInt32BE(7 * MIB, 8))
    const get = vi.spyOn(store, 'get')
    const read = () => storage.readBatches(segment, { offset: 1020, maxBytes: 1000, minOneBatch: true })
    for (const _attempt of [1, 2]) await expect(read()).rejects.toThrow('overlap the next batch')
    expect(get.mock.calls.filter(([, range]) => (range?.position ?? 0) >= 4 * MIB)).toEqual([])
    get.mockClear()
    vi.spyOn(NodeClock.prototype, 'monotonicMs').mockReturnValue(0)
    onTestFinished(() => void vi.restoreAllMocks())
    await expect(read()).rejects.toThrow('overlap the next batch')
    expect(get).not.toHaveBeenCalled()
    vi.spyOn(NodeClock.prototype, 'monotonicMs').mockReturnValue(Number.MAX_SAFE_INTEGER)
    await expect(read()).rejects.toThrow('overlap the next batch')
    expect(get).toHaveBeenCalled()
  })

  it('prefetches into the next segment, and downloads each byte once', async () => {
    const { storage, store, segment, log } = await stored({}, { valueBytes: 60_000 })
    const next = testSegment(1100, 1109)
    await storage.copySegment(next.segment, next.data)
    const get = vi.spyOn(store, 'get')
    const requestsFor = (each: RemoteSegment) =>
      get.mock.calls.filter(([key]) => key === storage.layout.keysOf(each).at(-1))
    const options = { maxBytes: 200_000, minOneBatch: true, following: () => next.segment }
    const { nextOffset } = await storage.readBatches(segment, { ...options, offset: 1000 })
    expect(requestsFor(segment)).toHaveLength(1)
    await storage.readBatches(segment, { ...options, offset: nextOffset })
    await vi.waitFor(() => expect(requestsFor(next.segment)).toHaveLength(1))
    expect(requestsFor(segment)).toHaveLength(3)
    expect((await readToEnd(storage, segment)).equals(log)).toBe(true)
    expect(requestsFor(segment)).toHaveLength(3)
  })

  it('stays within its cache size under many readers, without downloading much twice', async () => {
    const { storage, store, segment, data, log } = await stored(
      { 'fetch.chunk.cache.size': String(5 * MIB) },
      { valueBytes: 60_000 },
    )
    const segments = ['A', 'B', 'C', 'D', 'E'].map((letter) => ({ ...segment, id: letter + segment.id.slice(1) }))
    for (const each of segments) await storage.copySegment(each, data)
    const original = store.get.bind(store)
    let [downloadedBytes, cachedBytesMax] = [0, 0]
    store.get = (key, range) => {
      downloadedBytes += range?.sizeBytes ?? 0
      cachedBytesMax = Math.max(cachedBytesMax, storage.cachedBytes)
      return original(key, range)
    }
    const reads = await Promise.all(segments.map((each, index) => readToEnd(storage, each, (index + 1) * 300_000)))
    expect(reads.filter((bytes) => !bytes.equals(log))).toHaveLength(0)
    expect(cachedBytesMax).toBeLessThanOrEqual(5 * MIB)
    expect(downloadedBytes).toBeLessThan(segments.length * segment.sizeBytes * 1.3)
  })

  it('gives up on a store that does not respond, and recovers with it', async () => {
    const { storage, store, segment } = await stored({ 'fetch.manifest.cache.get.timeout.ms': '1' })
    vi.spyOn(store, 'get').mockReturnValueOnce(new Promise(() => {}))
    await expect(readToEnd(storage, segment)).rejects.toMatchObject({ kind: 'unavailable' })
    await vi.waitFor(async () => expect(await readToEnd(storage, segment)).toHaveLength(segment.sizeBytes))
  })
})

describe('the check at startup', () => {
  it.each([
    ['put', 'write'],
    ['get', 'read'],
    ['delete', 'delete'],
  ] as const)('names a failing %s', async (method, step) => {
    const store = new MemoryObjectStore()
    vi.spyOn(store, method).mockRejectedValue(new RemoteStorageError('denied', 'no permission'))
    const message = `remote storage at memory failed the ${step} check: no permission`
    await expect((await openTestStorage({}, store)).check()).rejects.toMatchObject({ kind: 'denied', message })
    expect(store.objects.size).toBe(method === 'delete' ? 1 : 0)
  })
})

describe('settings', () => {
  const URL_NAME = 'remote.log.storage.url'
  const CLASS_NAME = 'remote.log.storage.manager.class.name'
  const parse = (settings: Record<string, string>) => parseRemoteStorageSettings(toProperties(settings))

  it.each([
    ['s3://cold/a/b/', { store: { bucket: 'cold' }, layout: { kind: 'aiven', prefix: 'a/b/' } }],
    ['s3://cold?region=eu-north-1', { store: { config: { storageS3Region: 'eu-north-1' } }, layout: { prefix: '' } }],
    ['gs://cold/a', { store: { kind: 's3', config: { storageS3EndpointUrl: 'https://storage.googleapis.com' } } }],
    ['azure://cold/a?account=shop', { store: { container: 'cold', config: { storageAzureAccountName: 'shop' } } }],
    ['file:///mnt/cold%20data', { store: { directory: '/mnt/cold data' } }],
    ['./cold', { store: { directory: './cold' } }],
  ])('understands the URL %s', (url, expected) => expect(parse({ [URL_NAME]: url })).toMatchObject(expected))

  it.each([
    [{}, 'remote storage has no location'],
    [{ [CLASS_NAME]: 'com.example.Store' }, 'the Java class com.example.Store cannot be loaded'],
    [{ [CLASS_NAME]: LOCAL_CLASS }, 'rsm.config.dir is missing'],
    [
      { [CLASS_NAME]: AIVEN_CLASS, 'storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.gcs.GcsStorage' },
      'gs://BUCKET',
    ],
    [{ [URL_NAME]: 'ftp://cold' }, 'expected s3://bucket/prefix'],
    [{ [URL_NAME]: 's3://key:hunter2@cold' }, /^(?!.*hunter2).*credentials belong in the environment/],
    [{ [URL_NAME]: 's3://cold?secret=hunter2' }, /^(?!.*hunter2).*unknown parameter secret/],
    [{ [URL_NAME]: 's3://cold', 'storage.s3.bucket.name': 'warm' }, 'bucket.name contradicts remote.log.storage.url'],
    [{ [URL_NAME]: 's3://cold', 'storage.aws.access.key.id': 'id' }, 'secret.access.key is missing'],
    [{ [URL_NAME]: 's3://cold', 'storage.s3.storage.class': 'GLACIER' }, 'can be read without a restore'],
    [
      { [URL_NAME]: '/cold', 'storage.s3.region': 'x', 'chunk.size': '0' },
      /chunk.size=0: expected .*; .*s3.region is not a setting/,
    ],
    [{ [URL_NAME]: '/cold', 'segment.format': 'iceberg' }, 'segment.format cannot be iceberg'],
    [{ [URL_NAME]: '/cold', 'encryption.enabled': 'true', 'encryption.key.pair.id': 'k' }, 'key.pairs does not list k'],
  ])('rejects %j', (settings, message) => expect(() => parse(settings)).toThrow(message))

  it('reports the settings that have no effect', () => {
    const settings = { [URL_NAME]: '/cold', 'metrics.num.samples': '3', 'chunk.size': '9' }
    expect(parse(settings).ineffective).toEqual(['rsm.config.metrics.num.samples'])
  })
})
