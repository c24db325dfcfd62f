import {
  Decimal,
  float64,
  type Properties,
  RetriableError,
  type SinkContext,
  schemas,
  sinkContext,
} from '@ottla/connect'
import { describe, expect, onTestFinished, test } from 'vitest'
import { httpEndpoint } from '../testing/http-endpoint.ts'
import { sinkRecord } from '../testing/sink-record.ts'
import { elasticsearchSink, openSearchSink } from './index.ts'

async function start(
  url: string,
  settings: Properties = {},
  context: Partial<SinkContext> = {},
  plugin = elasticsearchSink,
) {
  const properties = {
    'connection.url': url,
    'retry.backoff.ms': '0',
    'read.timeout.ms': '200000',
    'connection.timeout.ms': '200000',
    ...settings,
  }
  const task = await plugin.startTask(properties, sinkContext({ properties, ...context }))
  onTestFinished(() => task.stop?.())
  return task
}

const documents = (...ids: string[]) => ids.map((key, offset) => sinkRecord(offset, { key, value: { offset } }))

describe('with scripted responses', () => {
  /** Starts a server that responds to each bulk request with the next list of statuses. */
  async function scripted(...answers: (number | number[])[]) {
    const bulks: string[] = []
    const endpoint = await httpEndpoint(({ method, body }) => {
      if (method !== 'POST') return {}
      const answer = answers[bulks.push(String(body)) - 1]!
      if (typeof answer === 'number') return { status: answer, body: '<html>' }
      const items = answer.map((status) => ({
        index: { status, ...(status > 299 && { error: { type: 'some_exception', reason: 'why' } }) },
      }))
      return { body: JSON.stringify({ items }) }
    })
    onTestFinished(endpoint.close)
    return {
      url: endpoint.url,
      bulks,
      ids: () => bulks.map((body) => [...body.matchAll(/"_id":"(\w)"/g)].map(([, id]) => id).join('')),
    }
  }

  test('reports a placeholder that overwrites a large value', async () => {
    const { url } = await scripted([201, 200])
    const gaps: unknown[] = []
    const task = await start(url, {}, { reportGap: (gap) => void gaps.push(gap) })
    await task.put(
      ['text', '__debezium_unavailable_value'].map((body, offset) => sinkRecord(offset, { key: 'a', value: { body } })),
    )
    expect(gaps).toEqual([expect.objectContaining({ code: 'LARGE_VALUE_LOST' })])
  })

  test('does not report a placeholder in a topic whose documents are appended', async () => {
    const { url } = await scripted([201])
    const gaps: unknown[] = []
    const task = await start(url, { 'topic.key.ignore': 'orders' }, { reportGap: (gap) => void gaps.push(gap) })
    await task.put([sinkRecord(0, { key: 'a', value: { body: '__debezium_unavailable_value' } })])
    expect(gaps).toEqual([])
  })

  test('versions a document by its offset, and treats a conflict as a duplicate', async () => {
    const { url, bulks } = await scripted([409, 404])
    const task = await start(url, { 'behavior.on.null.values': 'delete' })
    const value = { day: new Date(86_400_000), total: Decimal.parse('1.50'), rate: float64(1) }
    await task.put([sinkRecord(7, { topic: 'Orders', key: 'a"\n', value }), sinkRecord(8, { key: 5 })])
    expect(bulks[0]!.split('\n')).toEqual([
      '{"index":{"_index":"orders","_id":"a\\"\\n","version_type":"external","version":7}}',
      '{"day":86400000,"total":1.50,"rate":1.0}',
      '{"delete":{"_index":"orders","_id":"5","version_type":"external","version":8}}',
      '',
    ])
  })

  test.each([
    [{}, 1],
    [{ 'behavior.on.malformed.documents': 'report', 'behavior.on.version.conflict': 'report' }, 2],
    [{ 'behavior.on.malformed.documents': 'warn', 'behavior.on.version.conflict': 'warn' }, 0],
  ])('reports conflicts and malformed documents to OpenSearch as %j says', async (settings, reportCount) => {
    const { url } = await scripted([409, 400, 201])
    const errors: Error[] = []
    const reportError = async (_record: unknown, error: unknown) => void errors.push(error as Error)
    await (await start(url, settings, { reportError }, openSearchSink)).put(documents('a', 'b', 'c'))
    expect(errors).toHaveLength(reportCount)
  })

  test("reads the trust store from the OpenSearch connector's own setting", async () => {
    const settings = { 'connection.ssl.truststore.location': '/absent/trust.pem' }
    await expect(start('https://127.0.0.1:1', settings, {}, openSearchSink)).rejects.toThrow('/absent/trust.pem')
  })

  test('retries from the first throttled action, and reports a malformed one once', async () => {
    const { url, ids } = await scripted(503, [400, 429, 201], [201, 201], [201])
    const errors: string[] = []
    const task = await start(
      url,
      { 'batch.size': '3' },
      { reportError: async (_record, { message }) => void errors.push(message) },
    )
    await task.put(documents('a', 'b', 'c', 'd'))
    expect(ids()).toEqual(['abc', 'abc', 'bc', 'd'])
    expect(errors).toEqual(['orders-0 at offset 0: the server answered 400 some_exception: why'])
  })

  test('writes a declared double with a fraction, and never turns NaN into null', async () => {
    const { url, bulks } = await scripted([201])
    const task = await start(url)
    const valueSchema = schemas.struct({ rates: schemas.array(schemas.float64()) })
    const put = (rate: number) => task.put([sinkRecord(0, { key: 'a', valueSchema, value: { rates: [rate] } })])
    await put(0)
    expect(bulks[0]).toContain('{"rates":[0.0]}')
    await expect(put(Number.NaN)).rejects.toThrow('cannot hold the number NaN')
  })

  test.each([429, [429]].map((answer) => ({ answer })))(
    'leaves long throttling to the worker: $answer',
    async ({ answer }) => {
      const task = await start((await scripted(answer)).url, { 'max.retries': '0' })
      await expect(task.put(documents('a'))).rejects.toThrow(RetriableError)
    },
  )

  test('fails over to the next node', async () => {
    const [down, up] = [await scripted(503), await scripted([201])]
    await (await start(`${down.url},${up.url}/`)).put(documents('a'))
    expect([down.ids(), up.ids()]).toEqual([['a'], ['a']])
  })

  test.each<[(number | number[])[], string]>([
    [[[429], [429]], 'after 1 of max.retries'],
    [[401], '401 Unauthorized'],
    [[[403]], 'offset 0: the server answered 403'],
    [[200], 'did not return an Elasticsearch response'],
  ])('fails on %j, even if malformed documents are ignored', async (answers, message) => {
    const task = await start((await scripted(...answers)).url, {
      'max.retries': '1',
      'behavior.on.malformed.documents': 'ignore',
    })
    await expect(task.put(documents('a'))).rejects.toThrow(message)
  })
})

const serverUrl = process.env.OTTLA_TEST_OPENSEARCH_URL ?? ''
if (serverUrl === '')
  console.warn('skipped: the tests against a real OpenSearch or Elasticsearch need OTTLA_TEST_OPENSEARCH_URL')

describe.skipIf(serverUrl === '')('with a real server', { tags: 'databases' }, () => {
  let indexCount = 0
  function newIndex() {
    const topic = `ottla-test-${process.pid}-${++indexCount}`
    onTestFinished(async () => void (await fetch(`${serverUrl}/${topic}`, { method: 'DELETE' })))
    const get = async (path: string) =>
      (await (await fetch(`${serverUrl}/${topic}/${path}`)).json()) as Record<string, unknown>
    return { topic, get }
  }

  test('maps a schema, and ends with the newest documents after a replay', async () => {
    const { topic, get } = newIndex()
    const valueSchema = schemas.struct({
      note: schemas.string(),
      total: schemas.decimal(2),
      day: schemas.date(),
      raw: schemas.bytes(),
    })
    const order = (note: string) => ({
      note,
      total: Decimal.parse('1.50'),
      day: new Date(86_400_000),
      raw: Buffer.from('x'),
    })
    const changes = [
      ['a', order('old')],
      ['b', order('gone')],
      ['a', order('new')],
      ['b', null],
      ['c', null],
    ] as const
    const records = changes.map(([key, value], offset) => sinkRecord(offset, { topic, key, value, valueSchema }))
    const task = await start(serverUrl, { 'behavior.on.null.values': 'delete', 'connection.compression': 'true' })
    await task.put(records)
    await task.put(records.slice(0, 2))
    expect(await get('_source/a')).toEqual({ note: 'new', total: 1.5, day: 86_400_000, raw: 'eA==' })
    expect(await get('_doc/b')).toMatchObject({ found: false })
    expect((await get('_mapping'))[topic]).toMatchObject({
      mappings: { properties: { total: { type: 'double' }, day: { type: 'date' } } },
    })
  })

  async function putTemplate(name: string, template: object) {
    const body = JSON.stringify({ index_patterns: [name], ...template })
    const response = await fetch(`${serverUrl}/_index_template/${name}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body,
    })
    expect(response.status).toBe(200)
    onTestFinished(async () => {
      for (const kind of ['_data_stream', '_index_template'])
        await fetch(`${serverUrl}/${kind}/${name}`, { method: 'DELETE' })
    })
  }

  test("keeps a template's types, maps the fields of a later schema, and stops before fractions are cut", async () => {
    const { topic, get } = newIndex()
    await putTemplate(topic, {
      template: { mappings: { properties: { sku: { type: 'keyword' }, n: { type: 'long' } } } },
    })
    const task = await start(serverUrl)
    const put = (fields: Parameters<typeof schemas.struct>[0]) =>
      task.put([sinkRecord(0, { topic, key: 'a', value: {}, valueSchema: schemas.struct(fields) })])
    await put({ sku: schemas.string() })
    await put({ sku: schemas.string(), at: schemas.timestamp() })
    expect((await get('_mapping'))[topic]).toMatchObject({
      mappings: { properties: { sku: { type: 'keyword' }, at: { type: 'date' } } },
    })
    await expect(put({ n: schemas.float64() })).rejects.toThrow('maps n as an integer')
  })

  test('appends each record once to a new and to an existing data stream', async () => {
    const { topic, get } = newIndex()
    await putTemplate(topic, { data_stream: {} })
    for (const offsets of [
      [0, 1],
      [1, 2],
    ])
      await (await start(serverUrl)).put(
        offsets.map((offset) => sinkRecord(offset, { topic, key: 'a', value: { '@timestamp': new Date() } })),
      )
    await get('_refresh')
    expect(await get('_count')).toMatchObject({ count: 3 })
  })

  test('tells a redelivered record from one whose key has moved', async () => {
    const { topic, get } = newIndex()
    const log = [
      [0, 3],
      [0, 9],
      [1, 0],
      [1, 1],
    ].map(([partition, offset], n) => sinkRecord(offset!, { topic, partition: partition!, key: 'a', value: { n } }))
    const task = await start(
      serverUrl,
      {},
      {
        async *readAt({ partition }, offsets) {
          yield* log.filter((one) => one.partition === partition && offsets.includes(one.offset))
        },
      },
    )
    const seen = []
    for (const n of [1, 0, 2, 3]) {
      await task.put([log[n]!])
      seen.push((await get('_source/a')).n)
    }
    expect(seen).toEqual([1, 1, 2, 3])
  })

  test('merges upserts, and reports a document that does not fit the mapping', async () => {
    const { topic, get } = newIndex()
    const errors: string[] = []
    const reportError = async (_record: unknown, { message }: Error) => void errors.push(message)
    const task = await start(serverUrl, { 'index.write.method': 'upsert' }, { reportError }, openSearchSink)
    await task.put(
      [{ a: 1 }, { a: 'x' }, { b: 2 }, null].map((value, offset) => sinkRecord(offset, { topic, key: 'k', value })),
    )
    expect(await get('_source/k')).toEqual({ a: 1, b: 2 })
    expect(errors).toEqual([expect.stringMatching(/offset 1: the server answered 400 \w+_parsing_exception/)])
  })
})
