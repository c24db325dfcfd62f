import { type ApiSpec, errorNameOf, type MessageInput } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { beforeAll, expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

let served: ServedBroker
beforeAll(async () => {
  served = await ServedBroker.start('admin requests')
})

const voter = { clusterId: null, voterId: 7, voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAABQ' }
const listeners = [{ name: 'CONTROLLER', host: 'other', port: 9093 }]
const hmac = Buffer.from('hmac')
const salted = { salt: Buffer.from('salt'), saltedPassword: Buffer.from('password') }

/** Builds a test case for an admin request to an unauthenticated single node. */
const asked = <Request, Response>(
  errorName: string,
  api: ApiSpec<Request, Response>,
  request: MessageInput<Request>,
): [string, string, ApiSpec<unknown, unknown>, object] => [api.name, errorName, api as never, request as object]

it.each([
  asked('ILLEGAL_SASL_STATE', messages.saslHandshakeApi, { mechanism: 'PLAIN' }),
  asked('ILLEGAL_SASL_STATE', messages.saslAuthenticateApi, { authBytes: Buffer.from('\0a\0b') }),
  asked('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED', messages.createDelegationTokenApi, { renewers: [], maxLifetimeMs: -1 }),
  asked('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED', messages.renewDelegationTokenApi, { hmac, renewPeriodMs: 1 }),
  asked('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED', messages.expireDelegationTokenApi, { hmac, expiryTimePeriodMs: 1 }),
  asked('BROKER_ID_NOT_REGISTERED', messages.unregisterBrokerApi, { brokerId: 7 }),
  asked('INVALID_REQUEST', messages.unregisterBrokerApi, { brokerId: 1 }),
  asked('UNSUPPORTED_VERSION', messages.addRaftVoterApi, { ...voter, timeoutMs: 1000, listeners }),
  asked('UNSUPPORTED_VERSION', messages.removeRaftVoterApi, voter),
  asked('INCONSISTENT_CLUSTER_ID', messages.removeRaftVoterApi, { ...voter, clusterId: 'other' }),
  asked('NONE', messages.alterPartitionReassignmentsApi, { topics: [], timeoutMs: 1000 }),
])('%s returns %s and keeps the connection open', async (_api, errorName, api, request) => {
  const answer = (await served.send(api, request)) as { errorCode: number }
  expect(errorNameOf(answer.errorCode)).toBe(errorName)
})

it('stores and describes user credentials', async () => {
  const upsertions = [{ name: 'al', mechanism: 1, iterations: 4096, ...salted }]
  const { results } = await served.send(messages.alterUserScramCredentialsApi, { upsertions, deletions: [] })
  expect(results).toMatchObject([{ user: 'al', errorCode: 0 }])
  const told = await served.send(messages.describeUserScramCredentialsApi, { users: [{ name: 'al' }] })
  expect(told.results[0]!.credentialInfos).toMatchObject([{ mechanism: 1, iterations: 4096 }])
})
