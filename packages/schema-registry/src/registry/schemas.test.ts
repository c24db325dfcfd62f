import { guidOf } from '@ottla/serdes/schemas'
import { expect, it } from 'vitest'
import { rejection } from '../testing/rejection.ts'
import type { SchemaRequest } from './candidate.ts'
import { changeConfig, effectiveConfig } from './config.ts'
import { changeMode } from './mode.ts'
import type { Change } from './records.ts'
import { checkCompatibility, deleteSubject, deleteVersion, findByMetadata, lookUp, register } from './schemas.ts'
import { RegistryState } from './state.ts'

/** Applies a change's records to the state, as if they were read back from the topic. */
function apply<Answer>(state: RegistryState, { records, answer }: Change<Answer>): Answer {
  for (const record of records) expect(state.apply(record)).toBeUndefined()
  return answer
}

const order = (...fields: unknown[]) => JSON.stringify({ type: 'record', name: 'Order', fields })
const id = { name: 'id', type: 'long' }
const note = { name: 'note', type: 'string' }

it.each([
  ['BACKWARD', order(id, note), order(id)],
  ['FORWARD', order(), order(id, note)],
  ['FULL', order(id, note), order(id, { ...note, default: '' })],
])('enforces the compatibility level %s', (level, rejected, taken) => {
  const state = new RegistryState()
  apply(state, changeConfig(state, 'a', { compatibility: level }))
  apply(state, register(state, 'a', { schema: order(id) }))
  expect(rejection(() => register(state, 'a', { schema: rejected }))).toBe('incompatible')
  expect(rejection(() => register(state, 'a', { schema: taken }))).toBe('none')
})

it('compares with all versions for a transitive level, and otherwise with the latest', () => {
  const state = new RegistryState()
  apply(state, register(state, 'a', { schema: order(note) }))
  apply(state, register(state, 'a', { schema: order() }))
  const back = { schema: order({ name: 'note', type: 'int', default: 0 }) }
  expect(checkCompatibility(state, 'a', { request: back })).toEqual([])
  apply(state, changeConfig(state, 'a', { compatibility: 'BACKWARD_TRANSITIVE' }))
  expect(checkCompatibility(state, 'a', { request: back })[0]).toMatch(
    "{errorType:'TYPE_MISMATCH', description:'The new schema cannot read data of the old one: at /fields/0/type, string",
  )
})

it('deletes in two steps, and reuses no version number until the last version is permanently deleted', () => {
  const state = new RegistryState()
  const put = (schema: string) => apply(state, register(state, 'a', { schema })).version
  put(order(id))
  put(order())
  expect(rejection(() => deleteVersion(state, 'a', { version: '2', permanent: true }))).toBe('versionNotSoftDeleted')
  expect(apply(state, deleteVersion(state, 'a', { version: 'latest', permanent: false }))).toBe(2)
  expect(rejection(() => deleteVersion(state, 'a', { version: '2', permanent: false }))).toBe('versionSoftDeleted')
  // A deleted schema that is registered again keeps its ID and gets a new version.
  expect(apply(state, register(state, 'a', { schema: order() }))).toMatchObject({ id: 2, version: 3 })
  expect(state.versionsOf('a').map(({ version }) => version)).toEqual([1, 3])
  expect(apply(state, deleteSubject(state, 'a', { permanent: false }))).toEqual([1, 3])
  expect(rejection(() => deleteSubject(state, 'a', { permanent: false }))).toBe('subjectSoftDeleted')
  expect(apply(state, deleteSubject(state, 'a', { permanent: true }))).toEqual([1, 3])
  expect(put(order(id))).toBe(1)
})

it('parses a schema with its references, and protects them from deletion', () => {
  const state = new RegistryState()
  const user = { schema: '{"type":"record","name":"shop.User","fields":[]}' }
  apply(state, register(state, 'user', user))
  const request: SchemaRequest = {
    schema: order({ name: 'by', type: 'shop.User' }),
    references: [{ name: 'shop.User', subject: 'user', version: 1 }],
  }
  expect(apply(state, register(state, 'a', request)).schema).toBe(request.schema)
  expect(rejection(() => register(state, 'b', { schema: request.schema }))).toBe('invalidSchema')
  expect(rejection(() => deleteSubject(state, 'user', { permanent: false }))).toBe('referenced')
  apply(state, deleteSubject(state, 'a', { permanent: false }))
  expect(rejection(() => deleteSubject(state, 'user', { permanent: false }))).toBe('none')
})

it('resolves a reference in the context of the referring schema', () => {
  const state = new RegistryState()
  const user = { schema: '{"type":"record","name":"shop.User","fields":[]}' }
  for (const subject of ['user', ':.west:user']) apply(state, register(state, subject, user))
  const references = [{ name: 'shop.User', subject: 'user', version: 1 }]
  apply(state, register(state, ':.west:a', { schema: order({ name: 'by', type: 'shop.User' }), references }))
  expect(rejection(() => deleteSubject(state, ':.west:user', { permanent: false }))).toBe('referenced')
  expect(rejection(() => deleteSubject(state, 'user', { permanent: false }))).toBe('none')
  apply(state, deleteSubject(state, ':.west:a', { permanent: false }))
  expect(rejection(() => deleteSubject(state, ':.west:user', { permanent: false }))).toBe('none')
})

it('rejects changes to a read-only subject', () => {
  const state = new RegistryState()
  apply(state, changeMode(state, 'a', { mode: 'READONLY', force: false }))
  expect(rejection(() => register(state, 'a', { schema: '"int"' }))).toBe('notPermitted')
  expect(rejection(() => changeConfig(state, 'a', { compatibility: 'FULL' }))).toBe('notPermitted')
  expect(rejection(() => register(state, 'b', { schema: '"int"' }))).toBe('none')
})

it("accepts JSON Schemas with references of the same type, and applies the subject's policy", () => {
  const state = new RegistryState()
  const schemaType = 'JSON'
  const id = '{"type":"integer"}'
  apply(state, register(state, 'id', { schemaType, schema: id }))
  apply(state, register(state, 'avro', { schema: '"int"' }))
  const references = [{ name: 'id.json', subject: 'id', version: 1 }]
  const first = { schemaType, references, schema: '{"type":"object","properties":{"id":{"$ref":"id.json"}}}' }
  expect(apply(state, register(state, 'a', first))).toMatchObject({ schemaType, version: 1 })
  const others = [{ name: 'id.json', subject: 'avro', version: 1 }]
  expect(rejection(() => register(state, 'b', { ...first, references: others }))).toBe('invalidSchema')
  expect(rejection(() => register(state, 'a', { schema: '"int"' }))).toBe('incompatible')

  const more = { ...first, schema: '{"type":"object","properties":{"id":{"$ref":"id.json"},"note":{"type":"string"}}}' }
  expect(checkCompatibility(state, 'a', { request: more })[0]).toMatch(
    /^\{errorType:'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', description:'.* at #\/properties\/note, /,
  )
  apply(state, changeConfig(state, 'a', { compatibilityPolicy: 'lenient' }))
  expect(checkCompatibility(state, 'a', { request: more })).toEqual([])
})

it('gives one ID to schemas that differ only in order when normalizing', () => {
  const state = new RegistryState()
  const put = (subject: string, schemaType: string, schema: string) =>
    apply(state, register(state, subject, { schemaType, schema, normalize: true }))
  const { id, schema } = put('a', 'JSON', '{"type":"string","maxLength":5}')
  expect(put('a', 'JSON', '{"maxLength":5,"type":"string"}')).toMatchObject({ id, schema })
  const avro = put('b', 'AVRO', '{"type":"string","b":1,"a":2}')
  expect(put('b', 'AVRO', '{"type":"string","a":2,"b":1}')).toMatchObject({ id: avro.id, schema: avro.schema })
})

it('stores metadata and rules with a version, and the next version inherits what its request omits', () => {
  const state = new RegistryState()
  const put = (request: SchemaRequest) => apply(state, register(state, 'a', request))
  apply(state, changeConfig(state, null, { defaultMetadata: { properties: { team: 'all', tier: '3' } } }))
  apply(state, changeConfig(state, 'a', { overrideMetadata: { sensitive: ['ssn'] } }))
  const rule = { name: 'checkId', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'message.id > 0' }
  const first = put({
    schema: order(id),
    metadata: { properties: { team: 'shop' } },
    ruleSet: { domainRules: [rule] },
  })
  expect(first).toMatchObject({
    metadata: { properties: { team: 'shop', tier: '3' }, sensitive: ['ssn'] },
    ruleSet: { domainRules: [{ ...rule, disabled: false }] },
  })
  // A request without metadata and rules, or even without a schema, matches the same version.
  expect(put({ schema: order(id) })).toEqual(first)
  expect(put({})).toEqual(first)
  expect(lookUp(state, 'a', { schema: order(id), deleted: false })).toEqual(first)
  const next = put({ metadata: { properties: { team: 'web' } } })
  expect(next).toMatchObject({ id: 2, version: 2, schema: first.schema, ruleSet: first.ruleSet })
  expect(findByMetadata(state, 'a', { properties: [['team', 'shop']], deleted: false })).toEqual(first)
})

it.each([
  [{ domainRules: [{ name: '1st' }] }, '"1st" is not a valid name of a rule'],
  [{ domainRules: [{ name: 'a', mode: 'UPGRADE' }] }, 'rule a has mode UPGRADE, which is not allowed in domainRules'],
  [{ migrationRules: [{ name: 'a' }, { name: 'a' }] }, 'two rules with the name a'],
  [{ migrationRules: [{ name: 'a', kind: 'FILTER' }] }, '"FILTER" is not a valid kind of rule a'],
])('rejects the rules %j', (ruleSet, problem) => {
  expect(() => register(new RegistryState(), 'a', { schema: '"int"', ruleSet })).toThrow(problem)
})

it('compares only versions of one compatibility group', () => {
  const state = new RegistryState()
  const inGroup = (major: string, schema: string) => ({ schema, metadata: { properties: { major } } })
  apply(state, changeConfig(state, 'a', { compatibilityGroup: 'major' }))
  apply(state, register(state, 'a', inGroup('1', order(id))))
  expect(rejection(() => register(state, 'a', inGroup('1', order(id, note))))).toBe('incompatible')
  apply(state, register(state, 'a', inGroup('2', order(id, note))))
  expect(rejection(() => register(state, 'a', inGroup('1', order())))).toBe('none')
})

it.each([
  ['AVRO', order(id, note), 'FIELD_CONFLICTS_WITH_RESERVED_FIELD', 'RESERVED_FIELD_REMOVED'],
  [
    'JSON',
    '{"type":"object","properties":{"note":{}}}',
    'RESERVED_PROPERTY_CONFLICTS_WITH_PROPERTY',
    'RESERVED_PROPERTY_REMOVED',
  ],
  [
    'PROTOBUF',
    'message A { oneof b { string note = 1; } }',
    'FIELD_CONFLICTS_WITH_RESERVED_FIELD',
    'RESERVED_FIELD_REMOVED',
  ],
])('enforces reserved field names if the config enables it: %s', (schemaType, schema, taken, removed) => {
  const state = new RegistryState()
  const reserving = (names: string) => ({
    schemaType,
    schema,
    metadata: { properties: { 'confluent:reserved': names } },
  })
  apply(state, register(state, 'free', reserving('note')))
  apply(state, changeConfig(state, 'a', { validateFields: true, compatibility: 'NONE' }))
  expect(() => register(state, 'a', reserving('other, note'))).toThrow(`[{errorType:'${taken}', `)
  apply(state, register(state, 'a', reserving('other')))
  expect(checkCompatibility(state, 'a', { request: reserving('more,other') })).toEqual([])
  expect(checkCompatibility(state, 'a', { request: reserving('more') })).toEqual([
    expect.stringMatching(`^{errorType:'${removed}', .* reserved field other `),
    "{validateFields: 'true', compatibility: 'NONE'}",
  ])
})

it('accepts client IDs only in IMPORT mode, which requires an empty subject', () => {
  const state = new RegistryState()
  const setMode = (mode: string, force = false) => changeMode(state, 'a', { mode, force })
  const brought = { schema: order(id), id: 70, version: 4 }
  expect(rejection(() => register(state, 'a', brought))).toBe('notPermitted')
  apply(state, register(state, 'a', { schema: order() }))
  expect(rejection(() => setMode('IMPORT'))).toBe('notPermitted')
  apply(state, deleteSubject(state, 'a', { permanent: false }))
  apply(state, setMode('IMPORT'))
  expect(state.versionsOf('a')).toEqual([])

  expect(rejection(() => register(state, 'a', { schema: order(id) }))).toBe('notPermitted')
  expect(apply(state, register(state, 'a', brought))).toMatchObject({ id: 70, version: 4 })
  expect(register(state, 'a', brought).records).toEqual([])
  expect(rejection(() => register(state, 'a', { ...brought, schema: order() }))).toBe('notPermitted')
  expect(rejection(() => register(state, 'a', { ...brought, id: 71 }))).toBe('notPermitted')
  apply(state, setMode('READWRITE'))
  expect(apply(state, register(state, 'a', { schema: order(id, { ...note, default: '' }) }))).toMatchObject({
    id: 71,
    version: 5,
  })
})

it("prefers a context's settings to the global ones", () => {
  const state = new RegistryState()
  const level = (subject: string | null) => effectiveConfig(state, subject).compatibilityLevel
  const set = (subject: string | null, compatibility: string) =>
    apply(state, changeConfig(state, subject, { compatibility }))
  set(':.__GLOBAL:', 'NONE')
  set(null, 'FULL')
  set(':.west:', 'FORWARD')
  expect([level('a'), level(':.west:a'), level(':.east:a')]).toEqual(['FULL', 'FORWARD', 'NONE'])
  set(':.west:a', 'BACKWARD')
  expect(level(':.west:a')).toBe('BACKWARD')
  apply(state, changeConfig(state, ':.west:a', { compatibility: null }))
  expect(level(':.west:a')).toBe('FORWARD')
})

it('validates the types of defaults in new schemas if the config enables it', () => {
  const state = new RegistryState()
  const request = { schema: order({ ...note, default: 1 }) }
  apply(state, changeConfig(state, 'a', { validateNewSchemas: true }))
  expect(rejection(() => register(state, 'a', request))).toBe('invalidSchema')
  expect(rejection(() => register(state, 'b', request))).toBe('none')
})

it('gives one text its own ID and GUID for each schema type', () => {
  const state = new RegistryState()
  const schema = '{"type":"boolean","title":"Paid"}'
  const put = (subject: string, schemaType: string) => apply(state, register(state, subject, { schema, schemaType }))
  const [avro, json] = [put('a', 'AVRO'), put('b', 'JSON')]
  expect(json.schema).toBe(avro.schema)
  expect([avro.id, json.id, avro.guid]).toEqual([1, 2, guidOf(schema, [])])
  expect(state.byGuid(json.guid)).toEqual([{ context: '.', id: 2 }])
  expect([put('c', 'JSON').id, put('d', 'AVRO').id]).toEqual([2, 1])
  expect(rejection(() => put('a', 'JSON'))).toBe('incompatible')
  expect(rejection(() => lookUp(state, 'a', { schema, schemaType: 'JSON', deleted: false }))).toBe('schemaNotFound')
  for (const subject of ['a', 'd'])
    for (const permanent of [false, true]) apply(state, deleteSubject(state, subject, { permanent }))
  expect(put('e', 'JSON').id).toBe(2)
})

it('imports and keeps versions of two schema types that share an ID', () => {
  const state = new RegistryState()
  const schema = '{"type":"boolean","title":"Paid"}'
  apply(state, changeMode(state, null, { mode: 'IMPORT', force: false }))
  apply(state, register(state, 'a', { schema, id: 7 }))
  apply(state, register(state, 'b', { schema, schemaType: 'JSON', id: 7 }))
  apply(state, changeMode(state, null, { mode: 'READWRITE', force: false }))
  expect(register(state, 'b', { schema, schemaType: 'JSON' })).toMatchObject({ records: [], answer: { id: 7 } })
  expect(register(state, 'c', { schema, schemaType: 'JSON' }).answer.id).toBe(8)
})
