import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { CreateMultipartUploadCommand, ListMultipartUploadsCommand } from '@aws-sdk/client-s3'
import { MessageChannel, NodeDisk } from '@ottla/platform/node'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { openRemoteStorage } from '../open.ts'
import type { RemoteStorage } from '../remote-storage.ts'
import { hasMinio, type Minio, startMinio } from '../testing/minio.ts'
import { readToEnd, testPlatform, testSegment, toProperties } from '../testing/test-segments.ts'
import { serve } from '../thread/s3-thread.ts'
import { ThreadedObjectStore } from '../thread/threaded-store.ts'
import type { ObjectStore } from './object-store.ts'

const MIB = 1024 * 1024
const directory = mkdtempSync(join(tmpdir(), 'ottla-objects-'))
const platform = { ...testPlatform(), disk: new NodeDisk() }
const opened: RemoteStorage[] = []
const fakeKey = { 'storage.aws.access.key.id': 'fake', 'storage.aws.secret.access.key': 'fake-secret' }

async function open(url: string, settings: Record<string, string> = {}): Promise<RemoteStorage> {
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
  const storage = await openRemoteStorage({
    platform,
    settings: toProperties({ 'remote.log.storage.url': url, ...settings }),
  })
  opened.push(storage)
  return storage
}

async function keysIn(objects: ObjectStore, prefix: string): Promise<string[]> {
  const keys: string[] = []
  for await (const { key, sizeBytes } of objects.list(prefix)) keys.push(`${key} ${sizeBytes}`)
  return keys.sort()
}

afterEach(() => {
  for (const storage of opened.splice(0)) storage.close()
  vi.unstubAllEnvs()
})
afterAll(() => rmSync(directory, { recursive: true }))

function behavesAsAStore(openStorage: () => Promise<RemoteStorage>): void {
  it('puts, reads ranges of, lists and deletes objects', async () => {
    const { objects } = await openStorage()
    await objects.put('a/b/one', Buffer.from('replaced soon'))
    await objects.put('a/b/one', Buffer.from('0123456789'))
    await objects.put('a/bc', new Uint8Array(0))
    const read = async (position: number, sizeBytes: number) =>
      Buffer.from(await objects.get('a/b/one', { position, sizeBytes })).toString()
    expect([await read(2, 3), await read(8, 5), await read(10, 5)]).toEqual(['234', '89', ''])
    expect(await objects.get('a/bc')).toHaveLength(0)
    expect(await keysIn(objects, 'a/b')).toEqual(['a/b/one 10', 'a/bc 0'])
    expect(await keysIn(objects, 'a/b/o')).toEqual(['a/b/one 10'])
    for (const key of ['a/b/one', 'a/bc', 'a/never']) await objects.delete(key)
    await expect(objects.get('a/b/one')).rejects.toMatchObject({ kind: 'not-found' })
    expect(await keysIn(objects, '')).toEqual([])
  })

  it('lets exactly one of several concurrent calls create an object', async () => {
    const { objects } = await openStorage()
    const results = await Promise.all([0, 1, 2, 3].map((index) => objects.create!('c/d', Uint8Array.of(index))))
    expect(results.filter(Boolean)).toHaveLength(1)
    expect([...(await objects.get('c/d'))]).toEqual([results.indexOf(true)])
    expect(await keysIn(objects, 'c/')).toEqual(['c/d 1'])
    await objects.delete('c/d')
  })

  it('passes the check, copies a segment of several parts and leaves nothing after its deletion', async () => {
    const storage = await openStorage()
    await storage.check()
    const { segment, data, log } = testSegment(0, 109, { valueBytes: 100_000 })
    await storage.copySegment(segment, data)
    expect((await readToEnd(storage, segment)).equals(log)).toBe(true)
    await storage.deleteSegment(segment)
    expect(await keysIn(storage.objects, '')).toEqual([])
  })

  it('leaves no object if its content fails, and passes on that error', async () => {
    const { objects } = await openStorage()
    const failure = new Error('the local disk failed')
    async function* content() {
      yield new Uint8Array(6 * MIB)
      throw failure
    }
    await expect(objects.put('a/torn.log', content())).rejects.toBe(failure)
    expect(await keysIn(objects, '')).toEqual([])
  })
}

describe('a directory', () => {
  const root = join(directory, 'store')
  behavesAsAStore(() => open(root))

  it('removes directories that become empty, and rejects a key that leaves it', async () => {
    const { objects } = await open(`file://${directory}/pruned`)
    await objects.put('x/y/z', Buffer.from('1'))
    await objects.delete('x/y/z')
    expect(readdirSync(join(directory, 'pruned'))).toEqual([])
    await expect(objects.delete('x/../../store')).rejects.toThrow('is not a path inside')
  })

  it('fails the check if the path is a file', async () => {
    writeFileSync(join(directory, 'file'), '')
    await expect((await open(join(directory, 'file'))).check()).rejects.toMatchObject({
      kind: 'settings',
      message: expect.stringMatching(/file failed the write check: cannot write .*EEXIST/),
    })
  })
})

describe.skipIf(!hasMinio)('S3 (needs MinIO)', { tags: 'databases' }, () => {
  let minio: Minio
  const url = (bucket = 'cold') => `s3://${bucket}/cluster a?endpoint=${minio.endpoint}`
  const key = (secret = minio.secretAccessKey) => ({
    'storage.aws.access.key.id': minio.accessKeyId,
    'storage.aws.secret.access.key': secret,
  })
  beforeAll(async () => {
    minio = await startMinio()
    await minio.createBucket('cold')
  })
  afterAll(() => minio.stop())

  behavesAsAStore(() => open(url(), { ...key(), 'storage.s3.multipart.upload.part.size': String(5 * MIB) }))

  describe('through the channels of its thread', () => {
    behavesAsAStore(async () => {
      const partSize = { 'storage.s3.multipart.upload.part.size': String(5 * MIB) }
      const settings = toProperties({ 'remote.log.storage.url': url(), ...key(), ...partSize })
      const { port1, port2 } = new MessageChannel()
      const served = serve(port2, settings)
      const [location] = await once(port1, 'message')
      const terminate = () => {
        port1.close()
        return served.then(() => 0)
      }
      const objects = new ThreadedObjectStore({ postMessage: port1.postMessage.bind(port1), terminate }, location)
      opened.push(await openRemoteStorage({ platform, settings, objects }))
      return opened.at(-1)!
    })
  })

  it('aborts the upload of a killed broker when its segment is deleted', async () => {
    const storage = await open(url(), key())
    const { segment } = testSegment(0, 1)
    const Key = storage.layout.keysOf(segment).at(-1)!
    const uploads = async () =>
      (await minio.client.send(new ListMultipartUploadsCommand({ Bucket: 'cold', Prefix: Key }))).Uploads ?? []
    await minio.client.send(new CreateMultipartUploadCommand({ Bucket: 'cold', Key }))
    expect(await uploads()).toHaveLength(1)
    await storage.deleteSegment(segment)
    expect(await uploads()).toEqual([])
  })

  it('takes credentials from the environment or from a file', async () => {
    const file = join(directory, 'credentials.properties')
    writeFileSync(file, `aws.access.key.id=${minio.accessKeyId}\naws.secret.access.key=${minio.secretAccessKey}\n`)
    await expect((await open(url(), { 'storage.aws.credentials.file': file })).check()).resolves.toBeUndefined()
    vi.stubEnv('AWS_PROFILE', undefined)
    vi.stubEnv('AWS_SESSION_TOKEN', undefined)
    vi.stubEnv('AWS_ACCESS_KEY_ID', minio.accessKeyId)
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', minio.secretAccessKey)
    await expect((await open(url())).check()).resolves.toBeUndefined()
  })

  it('names the cause of a failed check', async () => {
    const failureOf = async (storage: RemoteStorage) =>
      storage.check().catch(({ kind, message }) => `${kind}: ${message}`)
    expect(await failureOf(await open(url('absent'), key()))).toMatch(
      /^settings: .*write check: .*the bucket absent does not exist/,
    )
    expect(await failureOf(await open(url(), key('wrong')))).toMatch(
      /^denied: .*403 SignatureDoesNotMatch.*Check the secret access key/,
    )
  })
})

describe('an S3 server that misbehaves', () => {
  async function withServer(
    listener: RequestListener,
    settings: Record<string, string>,
    use: (storage: RemoteStorage) => Promise<void>,
  ) {
    const server = createServer(listener).listen(0, '127.0.0.1')
    await once(server, 'listening')
    try {
      await use(
        await open(`s3://cold?endpoint=http://127.0.0.1:${(server.address() as AddressInfo).port}`, {
          ...fakeKey,
          ...settings,
        }),
      )
    } finally {
      server.close().closeAllConnections()
    }
  }

  it('times out if a body stalls', () =>
    withServer(
      (_request, response) => response.writeHead(200, { 'content-length': 10 }).write('half'),
      { 'storage.s3.api.call.timeout': '200' },
      ({ objects }) =>
        expect(objects.get('key')).rejects.toMatchObject({
          kind: 'unavailable',
          message: 'cannot read key: no response within 200 ms',
        }),
    ))

  it('gets the Content-MD5 that Object Lock requires', () =>
    withServer(
      async (request, response) => {
        const digest = createHash('md5').update(Buffer.concat(await request.toArray()))
        response.writeHead(request.headers['content-md5'] === digest.digest('base64') ? 200 : 400).end()
      },
      { 'storage.aws.checksum.check.enabled': 'true' },
      ({ objects }) => expect(objects.put('key', randomBytes(MIB))).resolves.toBeUndefined(),
    ))

  it('counts as unavailable while the service of its credentials is down', async () => {
    const server = createServer((_request, response) => response.writeHead(503).end()).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    for (const name of ['ACCESS_KEY_ID', 'PROFILE', 'WEB_IDENTITY_TOKEN_FILE', 'CONTAINER_CREDENTIALS_RELATIVE_URI']) {
      vi.stubEnv(`AWS_${name}`, undefined)
    }
    for (const name of ['SHARED_CREDENTIALS_FILE', 'CONFIG_FILE']) vi.stubEnv(`AWS_${name}`, join(directory, 'none'))
    vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', `${url}/credentials`)
    try {
      const { objects } = await open(`s3://cold?endpoint=${url}`)
      const message = expect.stringContaining('no AWS credentials')
      await expect(objects.get('key')).rejects.toMatchObject({ kind: 'unavailable', message })
    } finally {
      server.close().closeAllConnections()
    }
  })

  it('is asked again if it cuts a body', () => {
    let requestCount = 0
    return withServer(
      (_request, response) => {
        requestCount += 1
        if (requestCount > 1) response.end('0123456789')
        else response.writeHead(200, { 'content-length': 10 }).write('half', () => response.socket?.end())
      },
      {},
      async ({ objects }) => expect(Buffer.from(await objects.get('key')).toString()).toBe('0123456789'),
    )
  })

  it('gets the whole body again after it has throttled an upload', () => {
    const content = randomBytes(MIB + 7)
    const received: boolean[] = []
    return withServer(
      async (request, response) => {
        const body = await buffer(request)
        const hash = createHash('sha256').update(body).digest('hex')
        received.push(body.equals(content) && request.headers['x-amz-content-sha256'] === hash)
        response.writeHead(received.length === 1 ? 503 : 200).end()
      },
      {},
      async ({ objects }) => {
        await objects.put('key', content)
        expect(received).toEqual([true, true])
      },
    )
  })

  it('is unavailable if it no longer knows an upload at its completion', () =>
    withServer(
      (request, response) =>
        request.resume().on('end', () => {
          if (request.method === 'PUT') response.end()
          else if (request.url!.includes('?uploads')) response.end('<Result><UploadId>1</UploadId></Result>')
          else response.writeHead(404).end('<Error><Code>NoSuchUpload</Code></Error>')
        }),
      { 'storage.s3.multipart.upload.part.size': String(5 * MIB) },
      ({ objects }) =>
        expect(objects.put('key', Readable.from([new Uint8Array(5 * MIB)]))).rejects.toMatchObject({
          kind: 'unavailable',
          message: expect.stringContaining('the response to its completion was lost'),
        }),
    ))

  it('is not believed if it ignores a range', () =>
    withServer(
      (_request, response) => response.end('the whole object'),
      {},
      ({ objects }) =>
        expect(objects.get('key', { position: 4, sizeBytes: 5 })).rejects.toThrow('ignored the requested range'),
    ))

  it('is unavailable while it throttles', () =>
    withServer(
      (_request, response) =>
        response.writeHead(503).end('<Error><Code>SlowDown</Code><Message>Reduce your rate</Message></Error>'),
      {},
      ({ objects }) => expect(objects.delete('key')).rejects.toMatchObject({ kind: 'unavailable' }),
    ))
})
