import { expect, it } from 'vitest'
import {
  chooseLeader,
  decodeAssignment,
  decodeIdentity,
  encodeAssignment,
  encodeIdentity,
  type NodeIdentity,
} from './node-identity.ts'

const node = (host: string, others: Partial<NodeIdentity> = {}): NodeIdentity => ({
  scheme: 'http',
  host,
  port: 8081,
  isEligible: true,
  isLeader: false,
  ...others,
})
const members = (...identities: NodeIdentity[]) =>
  identities.map((identity) => ({ memberId: `member of ${identity.host}`, identity }))
const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes)

it("uses the same JSON as Confluent's nodes", () => {
  const identity = encodeIdentity(node('a'))
  expect(text(identity)).toBe(
    '{"version":1,"host":"a","port":8081,"master_eligibility":true,"scheme":"http","leader":false}',
  )
  const assignment = encodeAssignment(members(node('a'))[0])
  expect(text(assignment)).toBe(`{"version":1,"error":0,"master":"member of a","master_identity":${text(identity)}}`)
  expect(decodeAssignment(assignment)).toEqual({ leader: node('a') })
  expect(decodeAssignment(encodeAssignment(undefined))).toEqual({ leader: undefined })
  expect(decodeAssignment(new TextEncoder().encode('{"version":1,"error":1}'))).toEqual({ leader: undefined })
  expect(decodeIdentity(new TextEncoder().encode('?'))).toBeUndefined()
})

it('keeps the current leader, and otherwise elects the first node by address', () => {
  const chosen = (...identities: NodeIdentity[]) => chooseLeader(members(...identities))?.identity.host
  expect(chosen(node('b'), node('a'))).toBe('a')
  expect(chosen(node('b', { isLeader: true }), node('a'))).toBe('b')
  expect(chosen(node('b'), node('a', { isEligible: false }))).toBe('b')
  expect(chosen(node('a', { isEligible: false }))).toBeUndefined()
})
