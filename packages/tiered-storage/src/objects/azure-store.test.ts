// @ts-nocheck

import { Readable } from 'node:stream'
import { expect, it, vi } from 'vitest'
import { parseRemoteStorageSettings } from '../settings/parse-settings.ts'
import { testPlatform, toProperties } from '../testing/test-segments.ts'
import { AzureObjectStore } from './azure-store.ts'

const URL_OF_ACCOUNT = 'https://a.blob.core.windows.net'
/** Azure's SDK is not a dependency, so the store gets a stand-in that sends nothing. */
function setUp(settings = { 'account.name': 'a' }) {
  const blob = {
    upload: vi.fn(),
    stageBlock: vi.fn(),
    commitBlockList: vi.fn(),
    download: vi.fn(),
    deleteIfExists: vi.fn(),
  }
  const container = {
    url: `${URL_OF_ACCOUNT}/c?sig=secret`,
    getBlockBlobClient: vi.fn(() => blob),
    listBlobsFlat: vi.fn(),
  }
  const BlobServiceClient = vi.fn(
    class {
      getContainerClient = () => container
    },
  )
  BlobServiceClient.fromConnectionString = (text) => new BlobServiceClient(JSON.parse(text))
  const packages = {
    '@azure/storage-blob': { BlobServiceClient, StorageSharedKeyCredential: Array },
    '@azure/identity': { DefaultAzureCredential: Set },
  }
  const named = Object.entries(settings).map(([name, text]) => [`storage.azure.${name}`, text])
  const { config } = parseRemoteStorageSettings(
    toProperties({ 'remote.log.storage.url': 'azure://c', ...Object.fromEntries(named) }),
  ).store
  const store = new AzureObjectStore(
    testPlatform().clock,
    'c',
    { ...config, storageAzureUploadBlockSize: 2 },
    (name) => packages[name],
  )
  return { store, blob, container, BlobServiceClient }
}
const options = { abortSignal: expect.any(AbortSignal) }

it.each([
  [{ 'account.name': 'a' }, [URL_OF_ACCOUNT, new Set()]],
  [{ 'account.name': 'a', 'account.key': 'k' }, [URL_OF_ACCOUNT, ['a', 'k']]],
  [{ 'endpoint.url': 'http://h', 'sas.token': '?sig=s' }, ['http://h?sig=s']],
  [{ 'connection.string': '7' }, [7]],
])('connects with %j, and keeps tokens out of its location', (settings, expected) => {
  const { store, BlobServiceClient } = setUp(settings)
  expect([BlobServiceClient.mock.calls, store.location]).toEqual([[expected], `azure://c (${URL_OF_ACCOUNT})`])
})

it('reports an invalid connection string as a wrong setting', () => {
  expect(() => setUp({ 'connection.string': '{' })).toThrow(
    expect.objectContaining({ kind: 'settings', message: expect.stringContaining('connection string is invalid') }),
  )
})

it('uploads a small object whole, and a large one as blocks with ids of one length', async () => {
  const { store, blob } = setUp()
  const sent = []
  blob.upload.mockImplementation((body, length) => sent.push([String(body), length]))
  blob.stageBlock.mockImplementation((id, body, length) => sent.push([String(body), length, atob(id)]))
  for (const content of [
    Buffer.from('abc'),
    Readable.from([Buffer.from('d')]),
    Readable.from([Buffer.from('efg')]),
    Readable.from([Buffer.from('hi')]),
  ])
    await store.put('k', content)
  expect(sent).toEqual([
    ['abc', 3],
    ['d', 1],
    ['ef', 2, '000000'],
    ['g', 1, '000001'],
    ['hi', 2, '000000'],
  ])
  expect(blob.commitBlockList.mock.calls).toEqual([
    [['MDAwMDAw', 'MDAwMDAx'], options],
    [['MDAwMDAw'], options],
  ])
})

it('reads objects and ranges, deletes, and follows the pages of a listing', async () => {
  const { store, blob, container } = setUp()
  blob.download
    .mockImplementation((position, count) => ({
      readableStreamBody: Readable.from([Uint8Array.of(position)]),
      contentLength: count ? undefined : 1,
    }))
    .mockRejectedValueOnce({ statusCode: 416 })
  const target = new Uint8Array(2)
  expect(
    [
      await store.get('k'),
      await store.get('k'),
      await store.get('k', { position: 5, sizeBytes: 2, target }),
      target,
    ].map((bytes) => [...bytes]),
  ).toEqual([[], [0], [5], [5, 0]])
  await store.delete('k')
  expect(blob.deleteIfExists).toHaveBeenCalledWith(options)
  const pages = {
    first: { continuationToken: 'n', segment: { blobItems: [] } },
    n: {
      continuationToken: 'end',
      segment: { blobItems: [{ name: 'pk', properties: { contentLength: 3, lastModified: new Date(7) } }] },
    },
  }
  container.listBlobsFlat.mockReturnValue({
    byPage: ({ continuationToken = 'first' }) => [pages[continuationToken]].values(),
  })
  expect(await Readable.from(store.list('p')).toArray()).toEqual([{ key: 'pk', sizeBytes: 3, modifiedMs: 7 }])
})

it.each([
  [404, 'BlobNotFound', 'not-found'],
  [404, 'ContainerNotFound', 'settings'],
  [401, 'X', 'denied'],
  [403, 'X', 'denied'],
  ...[undefined, 408, 429, 500].map((status) => [status, 'X', 'unavailable']),
])('reports status %s with %s as %s', async (statusCode, code, kind) => {
  const { store, blob } = setUp()
  blob.download.mockRejectedValue({ statusCode, code })
  const reason = statusCode ? `the server responded with ${statusCode} ${code} (${code})` : code
  await expect(store.get('k')).rejects.toMatchObject({
    kind,
    message: kind === 'not-found' ? 'the remote object k does not exist' : `cannot read k: ${reason}`,
  })
})
