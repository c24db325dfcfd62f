import { expect, it } from 'vitest'
import type { Change } from './records.ts'
import { register } from './schemas.ts'
import { RegistryState } from './state.ts'
import { tagVersion } from './tag-version.ts'
import { tagsIn } from './tags.ts'

function apply<Answer>(state: RegistryState, { records, answer }: Change<Answer>): Answer {
  for (const record of records) expect(state.apply(record)).toBeUndefined()
  return answer
}

const schema = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'A', fields })
const b = { name: 'b', type: 'int' }
const c = { name: 'c', type: 'int', default: 0 }
const tags = (entityPath: string, ...names: string[]) => [
  { schemaEntity: { entityPath, entityType: 'sr_field' }, tags: names },
]
const rule = (name: string) => ({ name, type: 'CEL' })

it('creates a new version with changed tags and rules, and records its number in the metadata', () => {
  const state = new RegistryState()
  apply(state, register(state, 'a', { schema: schema(b) }))
  const change = (body: Readonly<Record<string, unknown>>) =>
    apply(state, tagVersion(state, 'a', { version: 'latest', body }))
  const tagged = change({ tagsToAdd: tags('A.b', 'PII', 'KEY'), rulesToMerge: { domainRules: [rule('r'), rule('s')] } })
  expect(tagged).toMatchObject({ version: 2, metadata: { properties: { 'confluent:version': '2' } } })
  expect(tagsIn(state, tagged)).toEqual(tags('A.b', 'PII', 'KEY'))
  const next = change({ newVersion: 3, tagsToRemove: tags('A.b', 'PII'), rulesToRemove: ['r'] })
  expect(tagsIn(state, next)).toEqual(tags('A.b', 'KEY'))
  expect(next).toMatchObject({ metadata: { properties: { 'confluent:version': '3' } } })
  expect(next.ruleSet?.domainRules?.map(({ name }) => name)).toEqual(['s'])
  expect(() => change({ newVersion: 3, tagsToAdd: tags('A.b', 'PII') })).toThrow('The next version of subject a is 4')
  expect(() => change({ tagsToAdd: tags('A.none', 'PII') })).toThrow('the schema has no field A.none')
  expect(() => change({ tagsToAdd: [{}] })).toThrow('needs a "schemaEntity"')
})

it('registers a schema with added tags only once', () => {
  const state = new RegistryState()
  const request = { schema: schema(b), schemaTagsToAdd: tags('A.b', 'PII') }
  const first = apply(state, register(state, 'a', request))
  expect(tagsIn(state, first)).toEqual(tags('A.b', 'PII'))
  expect(register(state, 'a', request)).toMatchObject({ records: [], answer: { version: 1 } })
  // A producer that fetched the tagged schema from the registry finds the same version.
  expect(register(state, 'a', { schema: first.schema })).toMatchObject({ records: [], answer: { version: 1 } })
})

it('propagates tags to the next version on request, and updates the version property', () => {
  const state = new RegistryState()
  apply(state, register(state, 'a', { schema: schema(b), schemaTagsToAdd: tags('A.b', 'PII') }))
  const next = apply(state, register(state, 'a', { schema: schema(b, c), propagateSchemaTags: true }))
  expect(tagsIn(state, next)).toEqual(tags('A.b', 'PII'))
  const plain = apply(state, register(state, 'a', { schema: schema(c) }))
  expect([tagsIn(state, plain), plain.metadata?.properties]).toEqual([[], { 'confluent:version': '3' }])
})
