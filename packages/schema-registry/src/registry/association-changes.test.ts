import { expect, it } from 'vitest'
import { rejection } from '../testing/rejection.ts'
import { associate, dissociate, parseAssociations } from './association-changes.ts'
import type { Change } from './records.ts'
import { deleteSubject, deleteVersion, register } from './schemas.ts'
import { RegistryState } from './state.ts'

function apply<Answer>(state: RegistryState, { records, answer }: Change<Answer>): Answer {
  for (const record of records) expect(state.apply({ ...record, timestampMs: 7 })).toBeUndefined()
  return answer
}

const topic = (name: string, ...associations: object[]) =>
  parseAssociations(
    { resourceName: name, resourceNamespace: 'cluster', resourceId: `id of ${name}`, associations },
    { context: '.', dryRun: false },
  )

function stateWith(...subjects: string[]): RegistryState {
  const state = new RegistryState()
  for (const subject of subjects) apply(state, register(state, subject, { schema: '"int"' }))
  return state
}

const put = (state: RegistryState, request: ReturnType<typeof topic>, mayUpdate = false) =>
  apply(state, associate(state, request, { mayUpdate, isRegistered: true }))

it('writes records with stable key bytes', () => {
  const state = stateWith('a')
  const { records } = associate(state, topic('orders', { subject: 'a' }), { mayUpdate: false, isRegistered: true })
  expect(records).toEqual([
    {
      key: '{"keytype":"ASSOC","tenant":"default","resourceName":"orders","resourceNamespace":"cluster","resourceType":"topic","associationType":"value","subject":"a","magic":0}',
      value: expect.stringMatching(
        /^\{"subject":"a","guid":"[-\da-f]{36}","tenant":"default","resourceName":"orders",.*"lifecycle":"WEAK","frozen":false\}$/,
      ),
    },
  ])
})

it('finds associations by subject, topic and ID, with their timestamps', () => {
  const state = stateWith('a', 'b')
  put(state, topic('orders', { subject: 'a' }, { subject: 'b', associationType: 'key' }))
  expect(state.associations.ofResourceName('orders')).toHaveLength(2)
  expect(state.associations.ofResourceId('id of orders')).toHaveLength(2)
  expect(state.associations.ofSubject('a')).toMatchObject([{ associationType: 'value', createTs: 7, updateTs: 7 }])
})

it('does not share a strongly associated subject with another topic', () => {
  const state = stateWith('a', 'b')
  put(state, topic('orders', { subject: 'a' }))
  put(state, topic('copies', { subject: 'a' }))
  const strong = { subject: 'a', lifecycle: 'STRONG' }
  expect(rejection(() => put(state, topic('others', strong)))).toBe('subjectAssociated')
  put(state, topic('others', { ...strong, subject: 'b' }))
  expect(rejection(() => put(state, topic('more', { subject: 'b' })))).toBe('subjectStronglyAssociated')
})

it('updates an association only on request, never its subject, and a frozen one only by unfreezing it', () => {
  const state = stateWith('a', 'b')
  put(state, topic('orders', { subject: 'a' }))
  expect(put(state, topic('orders', { subject: 'a' }))).toHaveLength(1)
  const frozen = topic('orders', { subject: 'a', lifecycle: 'STRONG', frozen: true })
  expect(rejection(() => put(state, frozen))).toBe('resourceAssociated')
  put(state, frozen, true)
  expect(rejection(() => put(state, topic('orders', { subject: 'b' }), true))).toBe('invalidAssociation')
  expect(rejection(() => put(state, topic('orders', { subject: 'a', lifecycle: 'WEAK' }), true))).toBe(
    'associationFrozen',
  )
  put(state, topic('orders', { subject: 'a', lifecycle: 'WEAK', frozen: false }), true)
  expect(state.associations.ofSubject('a')).toMatchObject([{ lifecycle: 'WEAK', frozen: false }])
})

it('protects an associated subject from deletion, and deletes it with the association on cascade', () => {
  const state = stateWith('a')
  put(state, topic('orders', { subject: 'a', lifecycle: 'STRONG' }))
  expect(rejection(() => deleteSubject(state, 'a', { permanent: false }))).toBe('subjectAssociated')
  expect(rejection(() => deleteVersion(state, 'a', { version: '1', permanent: false }))).toBe('subjectAssociated')
  const all = { resourceType: 'topic', associationTypes: [], authorize() {} }
  expect(rejection(() => dissociate(state, 'none', { ...all, cascade: false }))).toBe('associationNotFound')
  apply(state, dissociate(state, 'id of orders', { ...all, cascade: true }))
  expect([state.associations.ofSubject('a'), state.subjects({ deleted: true })]).toEqual([[], []])
})

it.each([
  [{ associationType: 'header' }, '"associationType" has to be key or value'],
  [{ lifecycle: 'LONG' }, '"lifecycle" has to be STRONG or WEAK'],
  [{ lifecycle: 'WEAK', frozen: true }, '"frozen" requires the lifecycle STRONG'],
])('rejects an association with %j', (fields, problem) => {
  expect(() => topic('orders', { subject: 'a', ...fields })).toThrow(problem)
})

it('requires the subject to have a schema, or the request to include one', () => {
  const state = new RegistryState()
  expect(rejection(() => put(state, topic('orders', { subject: 'a' })))).toBe('noActiveVersion')
  const [named] = put(stateWith(':.cluster:orders-value'), topic('orders', {}))
  expect(named?.subject).toBe(':.cluster:orders-value')
})
