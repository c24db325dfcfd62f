import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import {
  type Properties,
  RetriableError,
  type SinkContext,
  type SourcePosition,
  type SourceRecordInput,
  sinkContext,
  sourceContext,
} from '@ottla/connect'
import { TestAuthority, temporaryDirectory } from '@ottla/platform/testing'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { httpEndpoint } from '../testing/http-endpoint.ts'
import { sinkRecord } from '../testing/sink-record.ts'
import { httpSink, httpSource } from './index.ts'
import { retryAfterMs } from './retry-after.ts'

/** Builds the placeholder `${name}`, which the linter would flag in a plain string. */
const slot = (name: string) => `\${${name}}`

async function api(...given: Parameters<typeof httpEndpoint>) {
  const endpoint = await httpEndpoint(...given)
  onTestFinished(endpoint.close)
  return {
    ...endpoint,
    seen: () => endpoint.requests.map(({ method, url, body }) => `${method} ${url} ${body}`.trim()),
  }
}

describe('the sink', () => {
  async function start(url: string, settings: Properties = {}, context: Partial<SinkContext> = {}) {
    const properties = { name: 'out', 'http.api.url': url, 'retry.backoff.ms': '0', ...settings }
    const task = await httpSink.startTask(properties, sinkContext({ properties, ...context }))
    onTestFinished(() => task.stop?.())
    return task
  }
  const texts = (...values: string[]) => values.map((value, offset) => sinkRecord(offset, { value }))

  test('batches consecutive records with the same URL in order, and escapes keys', async () => {
    const { url, seen, requests } = await api(() => ({}))
    const task = await start(`${url}/${slot('topic')}/${slot('key')}`, {
      'request.body.format': 'json',
      'batch.max.size': '2',
      'behavior.on.null.values': 'delete',
      headers: 'X-At:10:30|Accept: text/plain',
      'auth.type': 'BASIC',
      'connection.user': 'u',
      'connection.password': 'p',
    })
    const values = [{ id: 9007199254740993n }, '{"a": 1}', 'x', null]
    await task.put([
      ...values.map((value, offset) => sinkRecord(offset, { key: 'a', value })),
      sinkRecord(4, { key: '../b?', value: 1 }),
    ])
    expect(seen()).toEqual([
      'POST /orders/a [{"id":9007199254740993},{"a": 1}]',
      'POST /orders/a ["x"]',
      'DELETE /orders/a',
      'POST /orders/..%2Fb%3F [1]',
    ])
    expect(requests[0]!.headers).toMatchObject({
      'x-at': '10:30',
      accept: 'text/plain',
      authorization: 'Basic dTpw',
      'content-type': 'application/json',
    })
    await expect(task.put([sinkRecord(5, { key: '..', value: 1 })])).rejects.toThrow(
      'offset 5: ".." cannot be a part of a URL',
    )
  })

  test('frames strings, and replaces patterns', async () => {
    const { url, seen } = await api(() => ({}))
    const settings = { 'batch.max.size': '9', 'batch.prefix': '<', 'batch.suffix': '>', 'batch.separator': ';' }
    const task = await start(url, {
      ...settings,
      'regex.patterns': '^~(\\d)',
      'regex.replacements': `${slot('topic')}:~[$1]`,
    })
    await task.put(texts('1a2', 'b'))
    expect(seen()).toEqual(['POST / <orders:[1]a[2];orders:b>'])
  })

  test('retries after a connection reset and the listed statuses, and fails on other statuses', async () => {
    const answers = ['reset', { status: 503 }, {}, { status: 400, body: 'bad\n' }] as const
    const { url, requests } = await api(() => answers[requests.length - 1]!)
    const task = await start(`${url}/?key=secret`, { 'retry.on.status.codes': '429,500-' })
    await expect(task.put(texts('a', 'b'))).rejects.toThrow(
      `orders-0 at offset 1: POST ${url}/ failed: 400 Bad Request: "bad\\n"`,
    )
    expect(requests.map(({ body }) => String(body))).toEqual(['a', 'a', 'a', 'b'])
  })

  test('sends a rejected record to the dead letter queue, but not records that fail in an outage', async () => {
    const { url } = await api(({ body }) => ({ status: Number(body) }))
    const reported: number[] = []
    const task = await start(
      url,
      { 'max.retries': '0' },
      { reportError: async ({ offset }) => void reported.push(offset) },
    )
    await expect(task.put(texts('422', '200', '503'))).rejects.toThrow('offset 2')
    expect(reported).toEqual([0])
  })

  test('reports only the bad record of a batch, and repeats nothing after throttling', async () => {
    let isThrottled = true
    const { url, seen } = await api(({ body }) => ({
      status: body.includes('b') ? 422 : isThrottled && body.includes('d') ? 429 : 200,
    }))
    const reported: number[] = []
    const task = await start(
      url,
      { 'max.retries': '0', 'batch.max.size': '4' },
      { reportError: async ({ offset }) => void reported.push(offset) },
    )
    const records = texts('a', 'b', 'c', 'd')
    await expect(task.put(records)).rejects.toThrow(RetriableError)
    isThrottled = false
    await task.put(records)
    expect([reported, seen().map((line) => line.slice(7))]).toEqual([[1], ['a,b,c,d', 'a,b', 'a', 'b', 'c,d', 'c,d']])
  })

  test.each([401, 403, 404, 405, 503])('skips nothing while the API responds with %i', async (status) => {
    const { url } = await api(() => ({ status }))
    for (const behavior of ['fail', 'ignore']) {
      const task = await start(
        url,
        { 'max.retries': '0', 'behavior.on.error': behavior },
        { reportError: async () => {} },
      )
      await expect(task.put(texts('a'))).rejects.toThrow(`failed: ${status}`)
    }
  })

  test('does not delete a collection for a tombstone with an empty key', async () => {
    const { url, seen } = await api(() => ({}))
    const task = await start(`${url}/orders/${slot('key')}`, { 'behavior.on.null.values': 'delete' })
    await expect(task.put([sinkRecord(0, { key: '' })])).rejects.toThrow('key is empty')
    expect(seen()).toEqual([])
  })

  test('passes a repeated delete, and commits it once another request shows that the URL is right', async () => {
    const { url } = await api(({ method }) => ({ status: method === 'DELETE' ? 404 : 200 }))
    const task = await start(`${url}/${slot('key')}`, { 'behavior.on.null.values': 'delete', 'max.retries': '0' })
    const offsets = [{ topic: 'orders', partition: 0, offset: 1 }]
    await task.put([sinkRecord(0, { key: 'a' })])
    expect(await task.preCommit!(offsets)).toEqual([])
    await task.put([sinkRecord(1, { key: 'b', value: 'x' })])
    expect(await task.preCommit!(offsets)).toEqual(offsets)
  })

  test('warns once of deletes that find nothing, and commits them if other tasks wait for that', async () => {
    const { url } = await api(() => ({ status: 404 }))
    const [warn, reportGap, isAwaited] = [vi.fn(), vi.fn(), vi.fn(() => false)]
    const task = await start(
      `${url}/${slot('key')}`,
      { 'behavior.on.null.values': 'delete', 'max.retries': '0' },
      { logger: { ...sinkContext().logger, warn }, reportGap, isAwaited },
    )
    await task.put([sinkRecord(0, { key: 'a' }), sinkRecord(1, { key: 'b' })])
    expect(warn.mock.calls).toEqual([[{ status: 404 }, expect.stringContaining('check http.api.url')]])
    const offsets = [{ topic: 'orders', partition: 0, offset: 2 }]
    expect(await task.preCommit!(offsets)).toEqual([])
    isAwaited.mockReturnValue(true)
    expect(await task.preCommit!(offsets)).toEqual(offsets)
    expect(reportGap.mock.calls).toEqual([[expect.objectContaining({ code: 'CHANGE_MAYBE_NOT_APPLIED' })]])
  })

  test.for<[string, Properties, number]>([
    [slot('id'), { 'request.method': 'PUT' }, 1],
    [slot('id'), { 'behavior.on.null.values': 'delete' }, 1],
    [`${slot('key')}?refresh`, {}, 1],
    [`${slot('key')}/events`, {}, 0],
    [`events?user=${slot('key')}`, {}, 0],
  ])('reports the placeholder for a large value only if /%s with %j overwrites', async ([path, settings, count]) => {
    const { url } = await api(() => ({}))
    const reportGap = vi.fn()
    const task = await start(`${url}/${path}`, settings, { reportGap })
    for (const body of ['text', '__debezium_unavailable_value'])
      await task.put([sinkRecord(0, { key: 'a', value: { id: 1, body } })])
    expect(reportGap.mock.calls).toEqual(Array(count).fill([expect.objectContaining({ code: 'LARGE_VALUE_LOST' })]))
  })

  test('keeps binary keys apart, and reports those that a converter has decoded', async () => {
    const { url, seen } = await api(() => ({}))
    const gaps: unknown[] = []
    const task = await start(`${url}/${slot('key')}`, {}, { reportGap: (gap) => void gaps.push(gap) })
    const keys = [Buffer.of(0, 200), Buffer.of(0, 201), '\ufffd']
    await task.put(keys.map((key, offset) => sinkRecord(offset, { key, value: 'x' })))
    expect(seen()).toEqual(['POST /%00%c8 x', 'POST /%00%c9 x', 'POST /%EF%BF%BD x'])
    expect(gaps).toEqual([expect.objectContaining({ code: 'KEYS_COLLIDE' })])
  })

  test('times out if the API never responds, and keeps the records when the task stops', async () => {
    const stopping = new AbortController()
    const { url } = await api(({ body }) => new Promise(() => String(body) === 'stop' && stopping.abort()))
    const impatient = await start(url, { 'max.retries': '0', 'http.request.timeout.ms': '20' })
    await expect(impatient.put(texts('a'))).rejects.toThrow('no response within 20 ms')
    const task = await start(url, { 'behavior.on.error': 'ignore' }, { signal: stopping.signal })
    await expect(task.put(texts('stop'))).rejects.toThrow(RetriableError)
  })

  test('gets a new token when the API rejects the old one', async () => {
    let issued = 0
    const { url, seen } = await api(({ url: path, headers, body }) => {
      if (path === '/token') return { body: JSON.stringify({ access_token: `t${++issued}` }) }
      return { status: headers.authorization === `Bearer ${body}` ? 200 : 401 }
    })
    const oauth = { 'oauth2.token.url': `${url}/token`, 'oauth2.client.id': 'id', 'oauth2.client.secret': 's' }
    await (await start(url, { 'auth.type': 'OAUTH2', 'max.retries': '0', ...oauth })).put(texts('t1', 't1', 't2'))
    const token = 'POST /token grant_type=client_credentials&scope=any'
    expect(seen()).toEqual([token, 'POST / t1', 'POST / t1', 'POST / t2', token, 'POST / t2'])
  })

  test('form-encodes OAuth credentials, and sends them unencoded to a server that rejects that', async () => {
    const { url, requests } = await api((request) =>
      request.url === '/token' && requests.length === 1 ? { status: 401 } : { body: '{"access_token": "t"}' },
    )
    const oauth = { 'oauth2.token.url': `${url}/token`, 'oauth2.client.id': 'a:b', 'oauth2.client.secret': 'c+ %é' }
    await (await start(url, { 'auth.type': 'OAUTH2', 'max.retries': '0', ...oauth })).put(texts('a'))
    const credentials = requests
      .slice(0, 2)
      .map(({ headers }) => Buffer.from(headers.authorization!.slice(6), 'base64'))
    expect(credentials.map(String)).toEqual(['a%3Ab:c%2B+%25%C3%A9', 'a:b:c+ %é'])
  })

  test('rejects a trusted certificate for another host', async () => {
    const authority = new TestAuthority('authority')
    const { certificate: cert, key } = authority.issue({ name: 'api', hosts: ['localhost'] })
    const { url } = await api(() => ({}), { cert, key })
    const settings = { 'https.ssl.truststore.certificates': authority.certificate, 'max.retries': '0' }
    await expect((await start(url, settings)).put(texts('a'))).rejects.toThrow('altnames')
    await (await start(url, { ...settings, 'https.ssl.endpoint.identification.algorithm': '' })).put(texts('a'))
  })

  test('trusts a server only through the trust store', async () => {
    const authority = new TestAuthority('authority')
    const { certificate: cert, key } = authority.issue({ name: 'api', hosts: ['127.0.0.1'] })
    const { url, seen } = await api(() => ({}), { cert, key })
    const folder = temporaryDirectory(onTestFinished)
    writeFileSync(join(folder, 'trust.pem'), authority.certificate)
    await expect((await start(url, { 'max.retries': '0' })).put(texts('a'))).rejects.toThrow('certificate')
    await (await start(url, { 'https.ssl.truststore.location': join(folder, 'trust.pem') })).put(texts('b'))
    expect(seen()).toEqual(['POST / b'])
  })

  test('reports results and errors to topics', async () => {
    const broker = await startDiskBroker()
    onTestFinished(broker.stop)
    const { url } = await api(({ body }) => ({ status: Number(body), body: 'answer' }))
    const task = await start(url, {
      'max.retries': '0',
      'behavior.on.error': 'log',
      'reporter.bootstrap.servers': broker.bootstrap,
      'reporter.producer.acks': 'all',
      'reporter.result.topic.replication.factor': '1',
      'reporter.error.topic.replication.factor': '1',
    })
    await task.put(texts('200', '500'))
    const client = await connect({ bootstrapServers: broker.bootstrap })
    onTestFinished(() => client.close())
    const reports: string[] = []
    for (const topic of ['out-success', 'out-error']) {
      for await (const { value, headers } of client.read({ topic, partition: 0, from: 0, until: 'end' }))
        reports.push(`${headers[0]!.key}=${Buffer.from(headers[0]!.value!)} ${Buffer.from(value!)}`)
    }
    expect(reports).toEqual(['input_record_offset=0 "answer"', expect.stringMatching(/^input_record_offset=1 ".*500/)])
  })

  test.each<[Properties, string]>([
    [{ 'http.proxy.host': 'proxy.invalid' }, 'http.proxy.host is not supported'],
    [{ 'http.api.url': 'file:///a' }, 'http.api.url is not valid'],
    [{ headers: 'secret' }, 'headers is not valid: header 1 is not of the form Name:value'],
    [{ 'auth.type': 'oauth2' }, 'oauth2.token.url has to be set'],
  ])('rejects %j', async (settings, message) => {
    await expect(start('http://api.invalid', settings)).rejects.toThrow(message)
  })
})

describe('the source', () => {
  /** Polls until `count` records have arrived. */
  async function read(settings: Properties, count: number, stored: SourcePosition | null = null) {
    const properties = { 'topic.name.pattern': 'in', 'request.interval.ms': '1', ...settings }
    const task = await httpSource.startTask(properties, sourceContext({ properties, offsetOf: async () => stored }))
    onTestFinished(() => task.stop?.())
    const records: SourceRecordInput[] = []
    while (records.length < count) records.push(...(await task.poll()))
    return records
  }
  const json = (value: unknown) => ({ body: JSON.stringify(value) })
  const query = (url: string, name: string) => new URLSearchParams(url.split('?')[1]).get(name)

  test('rejects a data pointer that misses the records', async () => {
    const { url } = await api(() => json({ items: [{}] }))
    await expect(read({ url, 'http.response.data.json.pointer': '/data' }, 1)).rejects.toThrow(
      'is /data, but the response has only items',
    )
  })

  test('counts records for each entity', async () => {
    const { url, seen } = await api(() => json([{}, {}]))
    const settings = {
      url: `${url}/${slot('entityName')}/${slot('offset')}`,
      'topic.name.pattern': `in-${slot('entityName')}`,
      'entity.names': 'a,b',
    }
    const records = await read({ ...settings, 'http.initial.offset': '5' }, 8)
    expect(seen()).toEqual(['GET /a/5', 'GET /b/5', 'GET /a/7', 'GET /b/7'])
    expect(records.at(-1)).toMatchObject({
      topic: 'in-b',
      sourcePartition: { entityName: 'b' },
      sourceOffset: { offset: '9' },
    })
  })

  test('chains 64-bit IDs exactly, and resumes at the stored one', async () => {
    const { url } = await api((request) => ({
      body: `{"data": [{"id": ${BigInt(query(request.url, 'after')!) + 1n}}]}`,
    }))
    const settings = {
      url,
      'http.offset.mode': 'CHAINING',
      'http.request.parameters': `after=${slot('offset')}&limit=1`,
      'http.response.data.json.pointer': '/data',
      'http.offset.json.pointer': '/id',
    }
    const records = await read(settings, 2, { offset: '9007199254740992' })
    expect(records.map(({ value }) => value)).toEqual([{ id: 9007199254740993n }, { id: 9007199254740994n }])
  })

  test('follows cursors without repeating records of the last page, even after a restart', async () => {
    const last = [3]
    const { url } = await api((request) => {
      const page = query(request.url, 'page')
      if (page === '') return json({ items: [1, 2], next: 'a+b' })
      if (page === 'a+b') return json({ items: [], next: 'end' })
      const answer = json({ items: last })
      last.push(last.length + 3)
      return answer
    })
    const settings = {
      url,
      'http.offset.mode': 'CURSOR_PAGINATION',
      'http.request.parameters': `page=${slot('offset')}`,
      'http.response.data.json.pointer': '/items',
      'http.next.page.json.pointer': '/next',
    }
    const records = await read(settings, 4)
    expect(records.map(({ value }) => value)).toEqual([1, 2, 3, 4])
    expect((await read(settings, 1, records[0]!.sourceOffset))[0]!.value).toBe(2)
    expect((await read(settings, 1, records[3]!.sourceOffset))[0]!.value).toBe(5)
  })

  test.each([
    ['an empty page with a new cursor', [], {}],
    ['Retry-After', [1], { 'retry-after': '3600' }],
  ])('waits after %s', async (_name, items, headers) => {
    const { url, requests } = await api(() => ({ ...json({ items, next: `page-${requests.length}` }), headers }))
    const properties = {
      url,
      'topic.name.pattern': 'in',
      'request.interval.ms': '3600000',
      'http.offset.mode': 'CURSOR_PAGINATION',
      'http.response.data.json.pointer': '/items',
      'http.next.page.json.pointer': '/next',
    }
    const task = await httpSource.startTask(properties, sourceContext({ properties }))
    onTestFinished(() => task.stop?.())
    await task.poll()
    await task.poll()
    expect(requests).toHaveLength(1)
  })

  test('fails on a response that is not JSON', async () => {
    const { url } = await api(() => ({ body: '<html>' }))
    await expect(read({ url }, 1)).rejects.toThrow(`the response to GET ${url}/ is not valid`)
  })
})

test.each([
  [{ 'retry-after': '120' }, 120_000],
  [{ 'retry-after': 'Sun, 03 Nov 2024 08:49:37 GMT' }, 37_000],
  [{ 'retry-after': 'Sunday, 03-Nov-24 08:49:37 GMT' }, 37_000],
  [{ 'retry-after': 'Sun Nov  3 08:49:37 2024' }, 37_000],
  [{ 'retry-after': 'Sun, 03 Nov 2024 06:00:09 GMT', date: 'Sun, 03 Nov 2024 06:00:00 GMT' }, 9000],
  [{ 'retry-after': 'Sun, 03 Nov 2024 08:00:00 GMT' }, 0],
  [{ 'retry-after': '999999999' }, 3_600_000],
  [{ 'retry-after': '-5' }, 0],
])('reads the wait from %j', (headers, waitMs) => {
  expect(retryAfterMs(headers, Date.parse('2024-11-03T08:49:00Z'))).toBe(waitMs)
})

test('the source emits a new item of the last page after another one was removed', async () => {
  const pages = [[1, 2], [2], [], [2, 3], [4, 3], [4, 3]]
  const { url } = await api(() => ({ body: JSON.stringify({ items: pages.shift()!.map((id) => ({ id })) }) }))
  const properties = {
    url: `${url}/?cursor=${slot('offset')}`,
    'topic.name.pattern': 'tickets',
    'http.offset.mode': 'CURSOR_PAGINATION',
    'http.next.page.json.pointer': '/next',
    'http.response.data.json.pointer': '/items',
    'request.interval.ms': '1',
  }
  const task = await httpSource.startTask(properties, sourceContext({ properties }))
  onTestFinished(() => task.stop?.())
  const values: unknown[] = []
  while (pages.length > 0) for (const { value } of await task.poll()) values.push(value)
  expect(values).toEqual([1, 2, 3, 4].map((id) => ({ id })))
})
