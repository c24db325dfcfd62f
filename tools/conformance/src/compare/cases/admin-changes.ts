import {
  addRaftVoterApi,
  alterClientQuotasApi,
  alterPartitionReassignmentsApi,
  alterUserScramCredentialsApi,
  createDelegationTokenApi,
  deleteRecordsApi,
  describeClientQuotasApi,
  describeUserScramCredentialsApi,
  expireDelegationTokenApi,
  listPartitionReassignmentsApi,
  removeRaftVoterApi,
  renewDelegationTokenApi,
  saslAuthenticateApi,
  saslHandshakeApi,
  unregisterBrokerApi,
} from '@ottla/protocol/messages'
import type { CompareCase } from '../comparison.ts'
import { madeUpId, type Probe, versionsOf } from '../probe.ts'

const RATE = 1_000_000_000
/** The ID of each compared node, and an ID that does not exist. */
const here = 1
const ELSEWHERE = 77

type Entity = Readonly<Record<string, string | null>>
type Change = readonly [key: string, value: number | 'remove']

const entry = (entity: Entity | readonly (readonly [string, string | null])[], ...changes: readonly Change[]) => ({
  entity: (Array.isArray(entity) ? entity : Object.entries(entity)).map(([entityType, entityName]) => ({
    entityType,
    entityName,
  })),
  ops: changes.map(([key, value]) =>
    value === 'remove' ? { key, value: 0, remove: true } : { key, value, remove: false },
  ),
})

type Entry = ReturnType<typeof entry>

async function alterQuotas(probe: Probe, step: string, entries: readonly Entry[], validateOnly = false): Promise<void> {
  await probe.ask(step, alterClientQuotasApi, 1, { entries: [...entries], validateOnly })
  // A change may become visible shortly after its response.
  await probe.settled(describeClientQuotasApi, 1, { components: [], strict: false })
  await probe.ask(`${step}: then`, describeClientQuotasApi, 1, { components: [], strict: false })
}

const values = [0, -1, 0.5, 1, 1.5, 1e-9, 0.9999999, 2 ** 31 - 1, 2 ** 31, 2 ** 53, 2 ** 63, 2 ** 64, 1e300]
const keys = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
  'connection_creation_rate',
]

const quotaQuestions: Readonly<Record<string, readonly Entry[]>> = {
  nothing: [],
  'an unknown key': [entry({ user: 'u' }, ['speed', 1])],
  'an unknown type': [entry({ planet: 'mars' }, ['producer_byte_rate', RATE])],
  'an empty type': [entry({ '': 'x' }, ['producer_byte_rate', RATE])],
  'no entity': [entry({}, ['producer_byte_rate', RATE])],
  'an empty name': [entry({ user: '' }, ['producer_byte_rate', RATE])],
  'a type twice': [
    entry(
      [
        ['user', 'a'],
        ['user', 'b'],
      ],
      ['producer_byte_rate', RATE],
    ),
  ],
  'no change': [entry({ user: 'u' })],
  'an unknown quota away': [entry({ user: 'u' }, ['speed', 'remove'])],
  'a quota away that is not there': [entry({ user: 'u' }, ['producer_byte_rate', 'remove'])],
  'a key twice': [entry({ user: 'u' }, ['producer_byte_rate', RATE], ['producer_byte_rate', 2 * RATE])],
  'set and away': [entry({ user: 'u' }, ['producer_byte_rate', RATE], ['producer_byte_rate', 'remove'])],
  'a good key and a bad one': [entry({ user: 'u' }, ['producer_byte_rate', RATE], ['speed', 1])],
  'a good entity and a bad one': [
    entry({ user: 'u' }, ['producer_byte_rate', RATE]),
    entry({ user: 'v' }, ['speed', 1]),
  ],
  'an address and a user': [entry({ ip: '10.1.2.3', user: 'u' }, ['connection_creation_rate', 5])],
  'what is not an address': [entry({ ip: 'hello world' }, ['connection_creation_rate', 5])],
  'a range': [entry({ ip: '10.0.0.0/8' }, ['connection_creation_rate', 5])],
  'an IPv6 address': [entry({ ip: '::1' }, ['connection_creation_rate', 5])],
  'an IPv6 address in brackets': [entry({ ip: '[::1]' }, ['connection_creation_rate', 5])],
  'an address as a number': [entry({ ip: '167772161' }, ['connection_creation_rate', 5])],
  'an address of three parts': [entry({ ip: '10.1.2' }, ['connection_creation_rate', 5])],
  'an address of four large parts': [entry({ ip: '10.1.2.300' }, ['connection_creation_rate', 5])],
}

const entities: readonly Entity[] = [
  { user: 'u' },
  { user: null },
  { 'client-id': 'c' },
  { 'client-id': null },
  { user: 'u', 'client-id': 'c' },
  { 'client-id': null, user: null },
  { ip: '10.1.2.3' },
  { ip: null },
]

const partition = (partitionIndex: number, replicas: number[] | null) => ({ partitionIndex, replicas })

export const adminChangeCases: readonly CompareCase[] = [
  {
    name: 'delete records: by cleanup.policy',
    async run(probe) {
      for (const policy of ['delete', 'compact', 'compact,delete', '']) {
        const topic = await probe.createTopic(`policy${policy.length}`, { configs: { 'cleanup.policy': policy } })
        const partitions = [{ partitionIndex: 0, offset: 0 }]
        const request = { topics: [{ name: topic.name, partitions }], timeoutMs: 10_000 }
        await probe.ask(`"${policy}"`, deleteRecordsApi, 2, request)
      }
    },
  },
  {
    name: 'alter client quotas: every entity, key and value',
    async run(probe) {
      for (const version of versionsOf(alterClientQuotasApi)) {
        for (const entity of entities) {
          const asked = keys.map((key) => entry(entity, [key, RATE]))
          for (const [index, one] of asked.entries()) {
            const step = `v${version} ${JSON.stringify(entity)} ${keys[index]}`
            await probe.ask(step, alterClientQuotasApi, version, { entries: [one], validateOnly: true })
          }
        }
      }
      for (const value of [...values, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, Number.NaN]) {
        for (const key of keys) {
          const entity = key === 'connection_creation_rate' ? { ip: '10.1.2.3' } : { user: 'u' }
          const entries = [entry(entity, [key, value])]
          await probe.ask(`${key} ${value}`, alterClientQuotasApi, 1, { entries, validateOnly: true })
        }
      }
    },
  },
  {
    name: 'alter client quotas: what is kept',
    async run(probe) {
      for (const [words, entries] of Object.entries(quotaQuestions)) {
        await alterQuotas(probe, `${words}, to validate`, entries, true)
        await alterQuotas(probe, words, entries)
      }
      const addresses = ['::1', '[::1]', '167772161', '10.1.2']
      const left: Entity[] = [{ user: 'u' }, { user: 'b' }, { user: 'w' }, ...addresses.map((ip) => ({ ip }))]
      const gone = left.map((entity) => entry(entity, ...keys.map((key): Change => [key, 'remove'])))
      await alterQuotas(probe, 'all away', gone)
      const twice = [
        entry({ user: 'w' }, ['producer_byte_rate', RATE]),
        entry({ user: 'w' }, ['consumer_byte_rate', RATE]),
      ]
      await alterQuotas(probe, 'an entity twice', twice)
      const name = [entry({ ip: 'localhost' }, ['connection_creation_rate', 5])]
      await alterQuotas(probe, 'an address by name', name, true)
      await alterQuotas(probe, 'the entity away', [entry({ user: 'w' }, ['producer_byte_rate', 'remove'])])
    },
  },
  {
    name: 'alter partition reassignments: on one node',
    async run(probe) {
      const { name } = await probe.createTopic('t', { partitions: 2 })
      const asked = {
        'no topic': [],
        'no partition': [{ name, partitions: [] }],
        'where it is': [{ name, partitions: [partition(0, [here]), partition(1, [here])] }],
        'a cancel without a move': [{ name, partitions: [partition(0, null)] }],
        'no replica': [{ name, partitions: [partition(0, [])] }],
        'a replica twice': [{ name, partitions: [partition(0, [here, here])] }],
        'an unknown broker': [{ name, partitions: [partition(0, [ELSEWHERE])] }],
        'here and on an unknown broker': [{ name, partitions: [partition(0, [here, ELSEWHERE])] }],
        'a negative broker': [{ name, partitions: [partition(0, [-1])] }],
        'unknown partitions': [{ name, partitions: [partition(7, [here]), partition(-1, [here]), partition(8, null)] }],
        'an unknown topic': [{ name: probe.nameOf('nope'), partitions: [partition(0, [here])] }],
        'an empty name': [{ name: '', partitions: [partition(0, [here])] }],
        'a partition twice': [{ name, partitions: [partition(0, [here]), partition(0, null)] }],
        'a topic twice': [
          { name, partitions: [partition(0, [here])] },
          { name, partitions: [partition(1, null)] },
        ],
      }
      for (const [words, topics] of Object.entries(asked)) {
        for (const version of versionsOf(alterPartitionReassignmentsApi)) {
          const request = { topics, timeoutMs: 10_000 }
          await probe.ask(`v${version} ${words}`, alterPartitionReassignmentsApi, version, request)
          if (version === 0) continue
          const kept = { ...request, allowReplicationFactorChange: false }
          await probe.ask(`${words}, of the same factor`, alterPartitionReassignmentsApi, version, kept)
        }
      }
      const late = { topics: [{ name, partitions: [partition(0, [here])] }], timeoutMs: 0 }
      await probe.ask('without time', alterPartitionReassignmentsApi, 0, late)
      await probe.ask('what moves', listPartitionReassignmentsApi, 0, { topics: null, timeoutMs: 10_000 })
    },
  },
  {
    name: 'alter user SCRAM credentials: set, changed and removed',
    async run(probe) {
      const secret = { salt: Buffer.from('salt'), saltedPassword: Buffer.from('password') }
      const set = (name: string, mechanism = 1, iterations = 4096, rest = secret) => ({
        name,
        mechanism,
        iterations,
        ...rest,
      })
      const away = (name: string, mechanism = 1) => ({ name, mechanism })
      const asked = {
        nothing: {},
        one: { upsertions: [set('al')] },
        'of both kinds': { upsertions: [set('bo', 1), set('bo', 2, 8192)] },
        'the same twice': { upsertions: [set('cy'), set('cy', 1, 8192)] },
        'set and removed': { upsertions: [set('cy')], deletions: [away('cy')] },
        'one set, the other removed': { upsertions: [set('bo', 1, 5000)], deletions: [away('bo', 2)] },
        'an empty name': { upsertions: [set('')], deletions: [away('')] },
        'unknown mechanisms': { upsertions: [set('cy', 0), set('di', 3), set('ed', -1)], deletions: [away('fy', 9)] },
        'few iterations': { upsertions: [set('cy', 1, 4095), set('di', 2, 0)] },
        'many iterations': { upsertions: [set('cy', 1, 16_384), set('di', 1, 16_385), set('ed', 2, 2 ** 31 - 1)] },
        'no salt': { upsertions: [set('fy', 1, 4096, { ...secret, salt: Buffer.alloc(0) })] },
        'no password': { upsertions: [set('gu', 1, 4096, { ...secret, saltedPassword: Buffer.alloc(0) })] },
        'one that is not there, away': { deletions: [away('unknown'), away('al', 2)] },
        'a good one and a bad one': { upsertions: [set('hy'), set('iv', 1, 1)] },
        'a good one and a bad one of one user': { upsertions: [set('jo', 1), set('jo', 2, 1)] },
        'a bad one and a good one of one user': { upsertions: [set('jo', 2, 1), set('jo', 1)] },
        'two bad ones of one user': { upsertions: [set('jo', 2, 1), set('jo', 9)] },
        'a known one set and removed': { upsertions: [set('al', 1, 5000)], deletions: [away('al')] },
        'a known one removed, the other set': { upsertions: [set('al', 2)], deletions: [away('al')] },
        'a known one removed, the other set badly': { upsertions: [set('al', 2, 1)], deletions: [away('al')] },
        'a known one removed twice': { deletions: [away('al'), away('al')] },
        'a known one and an unknown one removed': { deletions: [away('al'), away('al', 2)] },
        'an unknown one and a known one removed': { deletions: [away('al', 2), away('al')] },
        'a known one and one of no kind removed': { deletions: [away('al'), away('al', 9)] },
        'all away': {
          deletions: [away('al'), away('bo', 1), away('bo', 2), away('cy'), away('fy'), away('gu'), away('hy')],
        },
      }
      for (const [words, request] of Object.entries(asked)) {
        const { upsertions = [], deletions = [] } = request as { upsertions?: object[]; deletions?: object[] }
        await probe.ask(words, alterUserScramCredentialsApi, 0, { upsertions, deletions } as never)
        await probe.settled(describeUserScramCredentialsApi, 0, { users: null })
        await probe.ask(`${words}: then`, describeUserScramCredentialsApi, 0, { users: null })
      }
    },
  },
  {
    name: 'delegation tokens: not on such a listener',
    async run(probe) {
      const renewers = [{ principalType: 'User', principalName: 'a' }]
      await probe.askEach('create', createDelegationTokenApi, () => ({ renewers, maxLifetimeMs: -1 }))
      const owner = { ownerPrincipalType: 'User', ownerPrincipalName: 'a' }
      await probe.ask('create for another', createDelegationTokenApi, 3, { ...owner, renewers: [], maxLifetimeMs: 1 })
      const hmac = Buffer.from('hmac')
      await probe.askEach('renew', renewDelegationTokenApi, () => ({ hmac, renewPeriodMs: 1 }))
      await probe.askEach('expire', expireDelegationTokenApi, () => ({ hmac, expiryTimePeriodMs: -1 }))
    },
  },
  {
    name: 'SASL: on a listener without authentication',
    async run(probe) {
      await probe.askEach('handshake', saslHandshakeApi, () => ({ mechanism: 'PLAIN' }))
      await probe.askEach('token', saslAuthenticateApi, () => ({ authBytes: Buffer.from('\0a\0b') }))
      await probe.checkAlive('and the connection lives on')
    },
  },
  {
    name: 'brokers and voters: that are not there',
    async run(probe) {
      for (const brokerId of [ELSEWHERE, -1])
        await probe.ask(`broker ${brokerId}`, unregisterBrokerApi, 0, { brokerId })
      const voter = { voterId: ELSEWHERE, voterDirectoryId: madeUpId(1) }
      const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 9 }]
      await probe.askEach('add a voter', addRaftVoterApi, () => ({
        ...voter,
        clusterId: null,
        timeoutMs: 1000,
        listeners,
      }))
      await probe.ask('add a voter of another cluster', addRaftVoterApi, 0, {
        ...voter,
        clusterId: 'x',
        timeoutMs: 1000,
        listeners,
      })
      await probe.ask('remove a voter', removeRaftVoterApi, 0, { ...voter, clusterId: null })
      await probe.ask('remove a voter of another cluster', removeRaftVoterApi, 0, { ...voter, clusterId: 'x' })
    },
  },
]
