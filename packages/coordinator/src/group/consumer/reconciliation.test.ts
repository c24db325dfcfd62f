import { KafkaError } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { type ConsumerMember, newMember } from './consumer-member.ts'
import type { MemberState } from './member-state.ts'
import { type Reconciliation, reconcile } from './reconciliation.ts'

const T = 'pwaWEBUfQ92moguqbHHxqw'
const U = 'Xpq5adULRiOuhcEvCBmwkQ'

type Partitions = Readonly<Record<string, readonly number[]>>

function at(state: MemberState, memberEpoch: number, assigned: Partitions, revoking: Partitions = {}): ConsumerMember {
  const epochs = (partitions: Partitions) =>
    new Map(Object.entries(partitions).map(([id, found]) => [id, new Map(found.map((partition) => [partition, 1]))]))
  const previousMemberEpoch = memberEpoch - 1
  return {
    ...newMember('m'),
    state,
    memberEpoch,
    previousMemberEpoch,
    assigned: epochs(assigned),
    revoking: epochs(revoking),
  }
}

interface Situation {
  readonly target: Partitions
  readonly epoch: number
  /** The partitions that the member reports as owned, or `undefined` if it reports none. */
  readonly owned?: Partitions
  /** The partitions that other members own. */
  readonly taken?: Partitions
  readonly unsubscribed?: readonly string[]
  readonly hasChanged?: boolean
}

function step(member: ConsumerMember, situation: Situation): string {
  const { target, epoch, owned, taken = {}, unsubscribed = [], hasChanged = false } = situation
  const own = (topicId: string, partition: number) =>
    member.assigned.get(topicId)?.has(partition) === true || member.revoking.get(topicId)?.has(partition) === true
  const reconciliation: Reconciliation = {
    member,
    targetEpoch: epoch,
    hasSubscriptionChanged: hasChanged,
    target: new Map(Object.entries(target).map(([topicId, partitions]) => [topicId, new Set(partitions)])),
    isSubscribedTo: (topicId) => !unsubscribed.includes(topicId),
    owned: owned === undefined ? null : Object.entries(owned).map(([topicId, partitions]) => ({ topicId, partitions })),
    hasOwner: (topicId, partition) => own(topicId, partition) || taken[topicId]?.includes(partition) === true,
  }
  const after = reconcile(reconciliation)
  if (after === member) return 'the same'
  const listed = (partitions: ConsumerMember['assigned']) =>
    [...partitions].map(([topicId, epochs]) => `${topicId === T ? 't' : 'u'}:${[...epochs.keys()]}`).join(' ')
  const revoking = after.revoking.size === 0 ? '' : `, gives up ${listed(after.revoking)}`
  return `${after.state} at ${after.memberEpoch} after ${after.previousMemberEpoch} has ${listed(after.assigned)}${revoking}`
}

describe('a member that is reconciled', () => {
  it('does not change if it has reached the target', () => {
    expect(step(at('STABLE', 3, { [T]: [0] }), { target: { [T]: [0] }, epoch: 3 })).toBe('the same')
  })

  it('advances to the epoch of a target with the same partitions', () => {
    const found = step(at('STABLE', 3, { [T]: [0] }), { target: { [T]: [0] }, epoch: 5 })
    expect(found).toBe('STABLE at 5 after 3 has t:0')
  })

  it('revokes first, and keeps its epoch until it has', () => {
    const target = { [T]: [1], [U]: [0] }
    const member = at('STABLE', 3, { [T]: [0, 1] })
    expect(step(member, { target, epoch: 4 })).toBe('UNREVOKED_PARTITIONS at 3 after 3 has t:1, gives up t:0')
    expect(step(member, { target, epoch: 4, owned: { [T]: [1] } })).toBe('STABLE at 4 after 3 has t:1 u:0')
  })

  it('takes the free partitions and waits for those that others own', () => {
    const target = { [T]: [0, 1, 2] }
    const taken = { [T]: [1, 2] }
    expect(step(at('STABLE', 3, {}), { target, epoch: 4, taken })).toBe('UNRELEASED_PARTITIONS at 4 after 3 has t:0')
    const waiting = at('UNRELEASED_PARTITIONS', 4, { [T]: [0] })
    expect(step(waiting, { target, epoch: 4, taken: { [T]: [2] } })).toBe(
      'UNRELEASED_PARTITIONS at 4 after 4 has t:0,1',
    )
    expect(step(waiting, { target, epoch: 4 })).toBe('STABLE at 4 after 4 has t:0,1,2')
  })

  it('must finish a revocation even if the target has changed since', () => {
    const member = at('UNREVOKED_PARTITIONS', 3, { [T]: [1] }, { [T]: [0] })
    expect(step(member, { target: { [T]: [0, 1] }, epoch: 5 })).toBe('the same')
    expect(step(member, { target: { [T]: [0, 1] }, epoch: 5, owned: { [T]: [0, 1] } })).toBe('the same')
    // Once the member has revoked the partition, it may get the partition back, because no other member can have taken
    // it.
    expect(step(member, { target: { [T]: [0, 1] }, epoch: 5, owned: { [T]: [1] } })).toBe(
      'STABLE at 5 after 3 has t:1,0',
    )
  })

  it('revokes unsubscribed topics before there is a new target', () => {
    const target = { [T]: [0], [U]: [0] }
    const change = { target, unsubscribed: [U], hasChanged: true }
    const stable = at('STABLE', 3, { [T]: [0], [U]: [0] })
    expect(step(stable, { ...change, epoch: 3 })).toBe('UNREVOKED_PARTITIONS at 3 after 3 has t:0, gives up u:0')
    expect(step(stable, { ...change, epoch: 3, owned: { [T]: [0] } })).toBe('STABLE at 3 after 3 has t:0')
    const revoking = at('UNREVOKED_PARTITIONS', 3, { [U]: [0] }, { [U]: [1] })
    expect(step(revoking, { ...change, epoch: 4 })).toBe('UNREVOKED_PARTITIONS at 3 after 3 has , gives up u:1,0')
  })

  it('gets no partitions of an unsubscribed topic, regardless of the target', () => {
    const found = step(at('STABLE', 3, {}), { target: { [T]: [0], [U]: [0] }, epoch: 4, unsubscribed: [U] })
    expect(found).toBe('STABLE at 4 after 3 has t:0')
  })

  it('must rejoin without partitions if its state is from a newer release', () => {
    const unknown = at('UNKNOWN', 3, { [T]: [0] })
    for (const owned of [undefined, { [T]: [0] }]) {
      const situation = { target: { [T]: [0] }, epoch: 4, ...(owned === undefined ? {} : { owned }) }
      expect(() => step(unknown, situation)).toThrow(KafkaError)
    }
    expect(step(unknown, { target: { [T]: [0] }, epoch: 4, owned: {} })).toBe('STABLE at 4 after 3 has t:0')
  })
})
