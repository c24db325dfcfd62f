import { expect, it } from 'vitest'
import { noop, settingsRecord, subjectDeletion } from './records.ts'
import { register } from './schemas.ts'
import { RegistryState } from './state.ts'

function stateOf(...records: [key: string, value: string | null][]): RegistryState {
  const state = new RegistryState()
  for (const [key, value] of records) expect(state.apply({ key, value })).toBeUndefined()
  return state
}

const key = (version: number, subject = 'a') =>
  `{"keytype":"SCHEMA","subject":"${subject}","version":${version},"magic":1}`

it('writes the same key and value bytes as Confluent, because compaction depends on them', () => {
  const { records } = register(new RegistryState(), 'a', { schema: ' "int" ' })
  expect(records).toEqual([
    {
      key: key(1),
      value:
        '{"subject":"a","version":1,"id":1,"md5":"71JOobkecxc9k4reNsHbMg==","schemaType":"AVRO","schema":"\\"int\\"","deleted":false}',
    },
  ])
  expect(settingsRecord('CONFIG', null, { compatibilityLevel: 'FULL' })).toEqual({
    key: '{"keytype":"CONFIG","subject":null,"magic":0}',
    value: '{"compatibilityLevel":"FULL"}',
  })
  expect(subjectDeletion('a', 3)).toEqual({
    key: '{"keytype":"DELETE_SUBJECT","subject":"a","magic":0}',
    value: '{"subject":"a","version":3}',
  })
  expect(noop.key).toBe('{"keytype":"NOOP","magic":0}')
})

it('reads records of older registries, which lack the type and MD5 and have magic 0', () => {
  const state = stateOf([
    '{"keytype":"SCHEMA","subject":"a","version":1,"magic":0}',
    '{"subject":"a","version":1,"id":7,"schema":"\\"int\\"","deleted":false}',
  ])
  expect(register(state, 'b', { schema: '"int"' }).answer).toMatchObject({ id: 7, version: 1 })
  expect(register(state, 'b', { schema: '"long"' }).answer).toMatchObject({ id: 8, version: 1 })
})

it('keeps an ID for the first schema that had it', () => {
  const state = stateOf([key(1), '{"id":1,"schema":"\\"int\\""}'])
  const problem = state.apply({ key: key(1, 'b'), value: '{"id":1,"schema":"\\"long\\""}' })
  expect(problem).toBe('id 1 belongs to another schema already')
  expect(state.subjects({ deleted: true })).toEqual(['a'])
})

it('reports records that it cannot parse, and continues', () => {
  const state = new RegistryState()
  expect(state.apply({ key: 'x', value: '{}' })).toBe('it is not a registry record in JSON')
  expect(state.apply({ key: key(1), value: '{"id":"1"}' })).toBe('its id or schema is missing')
  expect(state.apply({ key: '{"keytype":"OTHER"}', value: '{}' })).toMatch('OTHER')
})

it('assigns IDs per context', () => {
  const state = stateOf([key(1), '{"id":4,"schema":"\\"int\\""}'])
  expect(register(state, ':.west:a', { schema: '"int"' }).answer.id).toBe(1)
  expect(register(state, 'b', { schema: '"long"' }).answer.id).toBe(5)
})
