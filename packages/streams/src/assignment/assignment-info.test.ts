import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { comparePartitions, decodeAssignmentInfo, encodeAssignmentInfo } from './assignment-info.ts'
import { decodeSubscriptionInfo, encodeSubscriptionInfo } from './subscription-info.ts'

/** The classes of Kafka Streams 4.3.1 have encoded the two messages below in every version. */
const recorded = readFileSync(new URL('../../testdata/assignor-user-data.txt', import.meta.url), 'utf8')
const kafkaBytes = (kind: string, version: number) =>
  Buffer.from(new RegExp(`${kind} ${version} (\\w+)`).exec(recorded)![1]!, 'hex')
const versions = Array.from({ length: 11 }, (_, index) => index + 1)
const input = (partition: number, topic = 'in') => ({ topic, partition })
const subscription = {
  latestVersion: 11,
  processId: '00000000-0000-0001-0000-000000000002',
  endpoint: 'host:80',
  offsetSums: new Map(Object.entries({ '0_1': -2, '1_0': 55 })),
  uniqueField: 3,
  errorCode: 0,
  clientTags: new Map([['zone', 'z1']]),
}
const assignment = {
  commonVersion: 11,
  activeTasks: ['0_1'],
  standbyTasks: new Map([['1_0', [input(0)]]]),
  hosts: [
    { host: { host: 'host', port: 80 }, active: [input(1)], standby: [] },
    { host: { host: 'host2', port: 81 }, active: [], standby: [input(0)] },
  ],
  errorCode: 0,
  nextRebalanceMs: undefined,
}

test.each(versions)("a subscription of version %i has Kafka's bytes", (version) => {
  const bytes = kafkaBytes('subscription', version)
  expect(Buffer.from(encodeSubscriptionInfo({ ...subscription, version }))).toEqual(bytes)
  expect(decodeSubscriptionInfo(bytes)).toEqual({
    ...subscription,
    version,
    ...(version < 2 && { endpoint: '' }),
    ...(version < 3 && { latestVersion: version }),
    ...(version < 7 && { offsetSums: new Map(Object.entries({ '0_1': -2, '1_0': -3 })) }),
    ...(version < 8 && { uniqueField: 0 }),
    ...(version < 11 && { clientTags: new Map() }),
  })
  const failing = encodeSubscriptionInfo({ ...subscription, version, errorCode: 4 })
  expect(decodeSubscriptionInfo(failing)?.errorCode).toBe(version < 9 ? 0 : 4)
})

test.each(versions)("an assignment of version %i has Kafka's bytes", (version) => {
  const bytes = kafkaBytes('assignment', version)
  expect(Buffer.from(encodeAssignmentInfo({ ...assignment, version }))).toEqual(bytes)
  expect(decodeAssignmentInfo(bytes)).toEqual({
    ...assignment,
    version,
    commonVersion: version < 3 ? version : 11,
    hosts: assignment.hosts.slice(0, Number(version >= 2) + Number(version >= 6)),
  })
  const failing = encodeAssignmentInfo({ ...assignment, version, errorCode: 3, nextRebalanceMs: 9 })
  expect(decodeAssignmentInfo(failing)).toMatchObject({
    errorCode: version < 4 ? 0 : 3,
    nextRebalanceMs: version < 7 ? undefined : 9,
  })
})

test('an assignment lists hosts without tasks, and hosts with both roles', () => {
  const hosts = [
    { host: { host: 'a', port: 1 }, active: [], standby: [] },
    { host: { host: 'a', port: 2 }, active: [input(0, 'x')], standby: [input(1, 'y')] },
  ]
  expect(decodeAssignmentInfo(encodeAssignmentInfo({ ...assignment, version: 11, hosts })).hosts).toEqual(hosts)
})

test.each([0, 12])('the unknown version %i is not decoded', (version) => {
  const bytes = Uint8Array.of(0, 0, 0, version)
  expect(decodeSubscriptionInfo(bytes)).toBeUndefined()
  expect(() => decodeAssignmentInfo(bytes)).toThrow(expect.objectContaining({ kind: 'assignment' }))
})

test('partitions are ordered by topic and then by number, as Java pairs them with tasks', () => {
  const ordered = [input(2, 'a'), input(10, 'a'), input(0, 'b'), input(1, 'b')]
  expect([2, 1, 3, 0].map((index) => ordered[index]!).sort(comparePartitions)).toEqual(ordered)
})
