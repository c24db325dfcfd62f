import { METADATA_VERSION, MetadataVersion, metadataRecord } from '@ottla/metadata'
import { asExtension, type ErrorName, errorCodes, errorNameOf } from '@ottla/protocol'
import { alterUserScramCredentialsRequest } from '@ottla/protocol/messages'
import { scramKeys } from '@ottla/protocol/records'
import { expect, it } from 'vitest'
import { featureRecords, TestState } from '../../testing/test-state.ts'
import { alterUserScramCredentials } from './scram-credentials.ts'

type Request = Parameters<typeof alterUserScramCredentialsRequest.create>[0]

const set = (name: string, mechanism = 1, iterations = 4096) => ({
  name,
  mechanism,
  iterations,
  salt: Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64'),
  saltedPassword: Buffer.from('xKSVEDI6tPlSysH6mUQZOeeOp01r6B3fcJbodRPcYV0=', 'base64'),
})

function alter(state: TestState, request: Request): Record<string, ErrorName> {
  const { results } = state.run((current) =>
    alterUserScramCredentials(current, alterUserScramCredentialsRequest.create(request)),
  )
  return Object.fromEntries(results.map(({ user, errorCode }) => [user, errorNameOf(errorCode)]))
}

it('stores the keys that verify a login, and not the password', () => {
  const state = new TestState(featureRecords())
  expect(alter(state, { upsertions: [set('al'), set('bo', 2, 8192)] })).toEqual({ al: 'NONE', bo: 'NONE' })
  const { iterations, storedKey, serverKey } = state.image.scramCredentials.get('1:al')!
  expect(iterations).toBe(4096)
  // The keys of the example in RFC 7677, whose password is "pencil".
  expect([storedKey, serverKey].map((key) => Buffer.from(key).toString('base64'))).toEqual([
    'WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=',
    'wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=',
  ])
  expect(alter(state, { deletions: [{ name: 'al', mechanism: 1 }], upsertions: [set('bo', 2, 4096)] })).toEqual({
    al: 'NONE',
    bo: 'NONE',
  })
  expect([...state.image.scramCredentials.values()].map(({ name, iterations }) => [name, iterations])).toEqual([
    ['bo', 4096],
  ])
})

const [shortKeys] = asExtension(scramKeys, { iterations: 4096, storedKey: new Uint8Array(32) })
const cutKeys = { ...shortKeys!, bytes: Uint8Array.of(0) }

it.each<[string, Request, ErrorName]>([
  [
    'a restored key that is too short',
    { upsertions: [{ ...set('al'), unknownTags: [shortKeys!] }] },
    'UNACCEPTABLE_CREDENTIAL',
  ],
  [
    'restored keys that are cut off',
    { upsertions: [{ ...set('al'), unknownTags: [cutKeys] }] },
    'UNACCEPTABLE_CREDENTIAL',
  ],
  ['an empty name', { upsertions: [set('')] }, 'UNACCEPTABLE_CREDENTIAL'],
  ['an unknown mechanism', { upsertions: [set('al', 3)] }, 'UNSUPPORTED_SASL_MECHANISM'],
  ['too few iterations', { upsertions: [set('al', 1, 4095)] }, 'UNACCEPTABLE_CREDENTIAL'],
  ['too many iterations', { upsertions: [set('al', 1, 16_385)] }, 'UNACCEPTABLE_CREDENTIAL'],
  ['no password', { upsertions: [{ ...set('al'), saltedPassword: Buffer.alloc(0) }] }, 'UNACCEPTABLE_CREDENTIAL'],
  ['to remove what is not there', { deletions: [{ name: 'al', mechanism: 1 }] }, 'RESOURCE_NOT_FOUND'],
  ['two changes of one user', { upsertions: [set('al', 1), set('al', 2)] }, 'DUPLICATE_RESOURCE'],
])('rejects %s, and applies the other changes', (_words, request, errorName) => {
  const state = new TestState(featureRecords())
  const upsertions = [...(request?.upsertions ?? []), set('good')]
  const { good, ...others } = alter(state, { ...request, upsertions })
  expect([good, Object.values(others)]).toEqual(['NONE', [errorName]])
  expect([...state.image.scramCredentials.values()].map(({ name }) => name)).toEqual(['good'])
})

it('rejects credentials if the metadata version does not support them', () => {
  const featureLevel = MetadataVersion.V3_4
  const state = new TestState([metadataRecord('featureLevel', 0, { name: METADATA_VERSION, featureLevel })])
  const request = alterUserScramCredentialsRequest.create({ upsertions: [set('al')] })
  const { records, response } = alterUserScramCredentials(state, request)
  expect(records).toEqual([])
  expect(response.results[0]!.errorCode).toBe(errorCodes.UNSUPPORTED_VERSION)
})
