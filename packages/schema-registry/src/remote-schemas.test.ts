import { expect, it } from 'vitest'
import { parseCandidate } from './registry/candidate.ts'
import { RegistryState } from './registry/state.ts'
import { type FetchSchema, RemoteSchemas } from './remote-schemas.ts'

const schema = (...addresses: string[]) => JSON.stringify({ allOf: addresses.map((address) => ({ $ref: address })) })

function registryWith(documents: Readonly<Record<string, string>>) {
  const state = new RegistryState()
  const asked: string[] = []
  const fetch: FetchSchema = async (address) => {
    asked.push(address)
    return documents[address]
  }
  const remote = new RemoteSchemas(state, fetch)
  const take = (text: string) =>
    remote.with(() => parseCandidate(state, 'a', { schemaType: 'JSON', schema: text }).schema)
  return { take, asked }
}

it('fetches direct and indirect remote references once', async () => {
  const { take, asked } = registryWith({
    'http://shop.test/a.json': '{"$ref":"b.json"}',
    'http://shop.test/b.json': '{"type":"string"}',
  })
  const text = schema('http://shop.test/a.json#')
  expect(await take(text)).toBe(text)
  await take(text)
  expect(asked).toEqual(['http://shop.test/a.json', 'http://shop.test/b.json'])
})

it('rejects a schema whose references cannot be fetched, and still accepts others', async () => {
  const { take } = registryWith({ 'http://shop.test/a.json': 'no JSON' })
  await expect(take(schema('http://shop.test/a.json'))).rejects.toThrow('http://shop.test/a.json, which it refers to,')
  await expect(take(schema('http://other.test/b.json'))).rejects.toThrow(
    'there is no schema "http://other.test/b.json"',
  )
  await expect(take('{"type":"string"}')).resolves.toBe('{"type":"string"}')
})

it('limits the number of remote references that it follows', async () => {
  const state = new RegistryState()
  let count = 0
  const remote = new RemoteSchemas(state, async () => `{"$ref":"http://shop.test/${++count}"}`)
  const run = () => parseCandidate(state, 'a', { schemaType: 'JSON', schema: schema('http://shop.test/0') })
  await expect(remote.with(run)).rejects.toThrow('there is no schema "http://shop.test/20"')
})
