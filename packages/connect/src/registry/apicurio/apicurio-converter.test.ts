import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { RetriableError, schemas } from '@ottla/connect-data'
import { listenLocally } from '@ottla/platform/testing'
import type { RecordHeader } from '@ottla/protocol/record'
import { expect, it, onTestFinished } from 'vitest'
import { converters } from '../../converters/index.ts'
import { JsonConverter } from '../../converters/json/json-converter.ts'
import { findPlugin } from '../../plugin-name.ts'

/** What a converter of Apicurio 2.6.13 did with one value, and its requests to a mock registry. */
interface Recording {
  readonly name: string
  readonly converter: string
  readonly settings: Record<string, string>
  readonly isKey?: boolean
  /** The value that was written, and the value that was read back, in JsonConverter's format. */
  readonly input: string | null
  /** Missing for a primitive, which Apicurio fails to read or reads without its schema. */
  readonly output?: string
  readonly bytes: string | null
  readonly headers: Record<string, string>
  readonly requests?: { method: string; path: string; headers: object; body: string; response: string }[]
}

const recordings = readFileSync(new URL('../../../recordings/apicurio.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line): Recording => JSON.parse(line))
const json = new JsonConverter({ 'replace.null.with.default': 'false' })
const hex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex')

/** Creates a converter whose registry responds only to the recorded requests. */
async function replay({ converter, settings, isKey, requests = [] }: Partial<Recording>) {
  const posts: object[] = []
  const server = createServer(async (request, response) => {
    const found = requests.find(
      ({ method, path }) =>
        method === request.method && `/apis/registry/v2${path.replace('?dereference=false', '')}` === request.url,
    )
    if (request.method === 'POST') posts.push({ headers: request.headers, body: await text(request) })
    response.writeHead(found ? 200 : 503).end(found?.response)
  })
  const port = await listenLocally(server)
  onTestFinished(() => void server.close())
  const url = `http://127.0.0.1:${port}/apis/registry/v2`
  const properties = { 'apicurio.registry.url': url, 'apicurio.registry.retry-count': '0', ...settings }
  const instance = converters.get(`io.apicurio.registry.utils.converter.${converter}`)!.create(properties, isKey)
  onTestFinished(() => instance.close?.())
  return { instance, posts }
}

it.each(recordings)('agrees with $converter on $name', async (recording) => {
  const { instance, posts } = await replay(recording)
  const { input, output = input, requests = [] } = recording
  const { schema, value } = json.toConnectData('', input === null ? null : Buffer.from(input))
  const headers: RecordHeader[] = []
  const bytes = await instance.fromConnectData('orders', schema, value, headers)
  expect(hex(bytes)).toBe(recording.bytes)
  expect(headers.map((one) => [one.key, hex(one.value)])).toEqual(Object.entries(recording.headers))
  expect(instance.fromConnectData('orders', schema && { ...schema }, value)).toEqual(bytes)
  expect(posts).toMatchObject(
    requests.filter(({ method }) => method === 'POST').map((one) => ({ headers: one.headers, body: one.body })),
  )
  const read = await instance.toConnectData('orders', bytes, headers)
  const shown = json.fromConnectData('', read.schema, read.value)
  expect(shown && JSON.parse(String(shown))).toEqual(bytes && JSON.parse(output!))
})

it.each(['AvroConverter', 'ExtJsonConverter'])('tells bad data from an outage with %s', async (converter) => {
  const { instance } = await replay({ converter })
  expect(() => instance.toConnectData('orders', Buffer.from('{}'))).toThrow(/schema ?ID/i)
  await expect(instance.fromConnectData('orders', schemas.string(), 'a')).rejects.toThrow(RetriableError)
})

it("rejects Apicurio 3's API with the settings to use instead", async () => {
  const settings = { 'apicurio.registry.url': 'http://127.0.0.1/apis/registry/v3' }
  await expect(replay({ converter: 'AvroConverter', settings })).rejects.toThrow('use-id=contentId')
})

it("leaves the short name to Confluent's converter", () => {
  expect(findPlugin(converters, 'AvroConverter')?.className).toBe('io.confluent.connect.avro.AvroConverter')
})
