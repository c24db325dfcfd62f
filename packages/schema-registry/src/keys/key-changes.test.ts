import { expect, it } from 'vitest'
import type { Change } from '../registry/records.ts'
import { rejection } from '../testing/rejection.ts'
import { createDek, createKek, deleteDeks, deleteKek, undeleteDeks, undeleteKek, updateKek } from './key-changes.ts'
import { keysNoop } from './key-records.ts'
import { KeyState } from './key-state.ts'

function apply<Answer>(state: KeyState, { records, answer }: Change<Answer>): Answer {
  for (const record of records) expect(state.apply(record)).toBeUndefined()
  return answer
}

const kek = { name: 'main', kmsType: 'aws', kmsKeyId: 'arn', kmsProps: { b: '2', a: '1' } }
const place = { kekName: 'main', subject: 'orders-value', algorithm: 'AES256_GCM' } as const
const dek = (fields: object = {}) => ({
  body: { subject: place.subject, encryptedKeyMaterial: 'AAAA', ...fields },
  rewrap: false,
})

it('writes the same key and value bytes as Confluent, because compaction depends on them', () => {
  const state = new KeyState()
  const created = createKek(state, kek)
  expect(created.records).toEqual([
    {
      key: '{"tenant":"default","name":"main","type":"KEK"}',
      value:
        '{"name":"main","kmsType":"aws-kms","kmsKeyId":"arn","kmsProps":{"a":"1","b":"2"},"shared":false,"deleted":false,"type":"KEK"}',
    },
  ])
  apply(state, created)
  expect(createDek(state, 'main', dek()).records).toEqual([
    {
      key: '{"tenant":"default","kekName":"main","subject":"orders-value","algorithm":"AES256_GCM","version":1,"type":"DEK"}',
      value:
        '{"kekName":"main","subject":"orders-value","algorithm":"AES256_GCM","version":1,"encryptedKeyMaterial":"AAAA","deleted":false,"type":"DEK"}',
    },
  ])
})

it('deletes a KEK only after its DEKs, and undeletes both', () => {
  const state = new KeyState()
  apply(state, createKek(state, kek))
  apply(state, createDek(state, 'main', dek()))
  apply(state, createDek(state, 'main', dek({ version: 2 })))
  expect(rejection(() => deleteKek(state, 'main', { permanent: false }))).toBe('keyReferenced')
  expect(rejection(() => deleteDeks(state, place, { permanent: true }))).toBe('keyNotSoftDeleted')
  apply(state, deleteDeks(state, place, { permanent: false }))
  apply(state, deleteKek(state, 'main', { permanent: false }))
  expect(rejection(() => deleteKek(state, 'main', { permanent: true }))).toBe('keyReferenced')
  expect(rejection(() => undeleteDeks(state, place))).toBe('keySoftDeleted')
  apply(state, undeleteKek(state, 'main'))
  apply(state, undeleteDeks(state, place, 'latest'))
  expect(state.versionsOf(place).map(({ isDeleted }) => isDeleted)).toEqual([true, false])
  apply(state, deleteDeks(state, place, { permanent: false }))
  apply(state, deleteDeks(state, place, { permanent: true }))
  apply(state, deleteKek(state, 'main', { permanent: false }))
  apply(state, deleteKek(state, 'main', { permanent: true }))
  expect([state.keks(), state.deksOf('main')]).toEqual([[], []])
})

it('rejects duplicate names and versions, and restores a deleted key that is created again unchanged', () => {
  const state = new KeyState()
  apply(state, createKek(state, kek))
  apply(state, createDek(state, 'main', dek()))
  expect(rejection(() => createKek(state, kek))).toBe('keyExists')
  expect(rejection(() => createDek(state, 'main', dek({ encryptedKeyMaterial: 'BBBB' })))).toBe('keyExists')
  apply(state, deleteDeks(state, place, { permanent: false }))
  expect(rejection(() => createDek(state, 'main', dek({ encryptedKeyMaterial: 'BBBB' })))).toBe('keyExists')
  apply(state, createDek(state, 'main', dek()))
  expect(state.dek(place, 1)).toMatchObject({ encryptedKeyMaterial: 'AAAA', isDeleted: false })
})

it('updates only the requested fields of a KEK, and writes nothing if they are unchanged', () => {
  const state = new KeyState()
  apply(state, createKek(state, { ...kek, doc: 'for orders' }))
  expect(updateKek(state, 'main', { doc: 'for orders' }).records).toEqual([])
  apply(state, updateKek(state, 'main', { doc: null, shared: true }))
  expect(state.kek('main')).toEqual({
    name: 'main',
    kmsType: 'aws-kms',
    kmsKeyId: 'arn',
    kmsProps: { a: '1', b: '2' },
    shared: true,
    isDeleted: false,
  })
})

it.each([
  [{ name: '1st' }, '"1st" is not a valid "name"'],
  [{ name: 'a'.repeat(65) }, 'at most 64'],
  [{ kmsType: undefined }, '"kmsType"'],
  [{ kmsKeyId: '' }, '"kmsKeyId"'],
  [{ kmsProps: { a: 1 } }, '"a" in kmsProps has to be a string'],
])('rejects a KEK with %j', (fields, problem) => {
  expect(() => createKek(new KeyState(), { ...kek, ...fields })).toThrow(problem)
})

it.each([
  [{ subject: '' }, '"subject"'],
  [{ algorithm: 'DES' }, '"DES" is not an algorithm; use AES128_GCM, AES256_GCM, AES256_SIV'],
  [{ version: 0 }, '0 is not a valid "version"'],
  [{ encryptedKeyMaterial: 'a b' }, 'base64'],
  [{ encryptedKeyMaterial: undefined }, "key 'main' is not shared"],
])('rejects a DEK with %j', (fields, problem) => {
  const state = new KeyState()
  apply(state, createKek(state, kek))
  expect(() => createDek(state, 'main', dek(fields))).toThrow(problem)
})

it('reports records that it cannot parse, and accepts no-op records', () => {
  const state = new KeyState()
  expect(state.apply(keysNoop)).toBeUndefined()
  for (const key of ['x', '{}', '{"tenant":"default","name":"a","type":"KEY"}']) {
    expect(state.apply({ key, value: '{}' })).toBe('it is not a key that this registry knows')
  }
})
