/** Tests the failures of a store against MinIO, which checks signatures and request times as S3 does. */
import { once } from 'node:events'
import { type IncomingMessage, request as sendRequest } from 'node:http'
import { devNull } from 'node:os'
import { buffer, text } from 'node:stream/consumers'
import { GetObjectCommand } from '@aws-sdk/client-s3'
import { type PartitionOffset, type Properties, RetriableError, sinkContext } from '@ottla/connect'
import { hasMinio, type Minio, startMinio } from '@ottla/tiered-storage/testing'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { type Answer, httpEndpoint, type SeenRequest } from '../testing/http-endpoint.ts'
import { sinkRecord } from '../testing/sink-record.ts'
import { s3Sink } from './index.ts'
import { BYTES } from './settings.ts'

describe.skipIf(!hasMinio)('the S3 sink (needs MinIO)', { tags: 'databases' }, () => {
  let minio: Minio
  let count = 0

  beforeAll(async () => {
    minio = await startMinio()
    await minio.createBucket('lake')
  })
  afterEach(() => {
    vi.useRealTimers()
    vi.unstubAllEnvs()
  })
  afterAll(() => minio?.stop())

  async function forward({ method, url, headers, body }: SeenRequest): Promise<Answer> {
    const { expect: _expect, ...kept } = headers
    const sent = sendRequest(minio.endpoint + url, { method, headers: kept }).end(body)
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    return {
      status: response.statusCode!,
      headers: response.headers as Record<string, string>,
      body: await buffer(response),
    }
  }

  async function start(settings: Properties = {}) {
    const directory = `run-${++count}`
    const properties = {
      'store.url': minio.endpoint,
      's3.region': minio.region,
      'aws.access.key.id': minio.accessKeyId,
      'aws.secret.access.key': minio.secretAccessKey,
      's3.bucket.name': 'lake',
      's3.part.size': String(5 * 2 ** 20),
      's3.retry.backoff.ms': '0',
      'topics.dir': directory,
      'format.class': BYTES,
      'flush.size': '2',
      ...settings,
    }
    const seeks: PartitionOffset[] = []
    const context = sinkContext({ properties, seek: (offsets) => seeks.push(...offsets) })
    const task = await s3Sink.startTask(properties, context)
    onTestFinished(() => task.stop?.())
    const Key = `${directory}/orders/partition=0/orders+0+0000000007.bin`
    const stored = async () =>
      text((await minio.client.send(new GetObjectCommand({ Bucket: 'lake', Key }))).Body as never)
    return { task, seeks, stored }
  }

  const recordsOf = (...values: string[]) =>
    values.map((value, index) => sinkRecord(7 + index, { value: Buffer.from(value) }))
  const large = 'x'.repeat(5 * 2 ** 20)
  const upTo = (offset: number) => [{ topic: 'orders', partition: 0, offset }]

  test.each([true, false])('survives a lost response to a completion; may read objects: %s', async (mayRead) => {
    let isLost = true
    const proxy = await httpEndpoint(async (request) => {
      if (request.method === 'HEAD' && !mayRead) return { status: 403 }
      const response = await forward(request)
      if (!isLost || request.method !== 'POST' || !request.url.includes('uploadId')) return response
      isLost = false
      return 'reset'
    })
    onTestFinished(proxy.close)
    const { task, seeks, stored } = await start({ 'store.url': proxy.url })
    await task.put(recordsOf(large, 'b'))
    expect(seeks).toEqual(mayRead ? [] : upTo(7))
    if (!mayRead) {
      expect(await task.preCommit!(upTo(9))).toEqual([])
      await task.put(recordsOf(large, 'b'))
    }
    expect([isLost, (await stored()) === `${large}\nb\n`]).toEqual([false, true])
    expect(await task.preCommit!(upTo(9))).toEqual(upTo(9))
  })

  test("signs with the store's time after the worker's clock jumps", async () => {
    const { task, stored } = await start()
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - 3_600_000 })
    await task.put(recordsOf('a', 'b'))
    vi.useRealTimers()
    expect(await stored()).toBe('a\nb\n')
  })

  test('retries while the credential provider is down', async () => {
    let isDown = true
    const credentials = { AccessKeyId: minio.accessKeyId, SecretAccessKey: minio.secretAccessKey, Token: '' }
    const body = JSON.stringify({ ...credentials, Expiration: '2100-01-01T00:00:00Z' })
    const provider = await httpEndpoint(() => (isDown ? { status: 500 } : { body }))
    onTestFinished(provider.close)
    for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined)
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
    vi.stubEnv('AWS_CONFIG_FILE', devNull)
    vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', devNull)
    vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', provider.url)
    const { task, stored } = await start({
      'aws.access.key.id': '',
      'aws.secret.access.key': '',
      's3.part.retries': '0',
    })
    await expect(task.put(recordsOf('a', 'b'))).rejects.toThrow(RetriableError)
    isDown = false
    await task.put(recordsOf('a', 'b'))
    expect(await stored()).toBe('a\nb\n')
  })
})
