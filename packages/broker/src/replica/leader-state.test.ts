import type { PartitionImage } from '@ottla/metadata'
import { describe, expect, it } from 'vitest'
import { LeaderState } from './leader-state.ts'

const LAG_MAX_MS = 30

/** The leader of epoch 3, whose log ends at 7, and the time that a test lets go by. */
class Scene {
  nowMs = 0
  readonly ineligible = new Set<number>()
  readonly leader: LeaderState

  constructor(replicas: number[], isr: number[]) {
    this.leader = new LeaderState({
      brokerId: 1,
      image: image(replicas, isr),
      brokers: {
        canBeInSync: (id) => !this.ineligible.has(id),
        epochOf: (id) => 10 + id,
        isAlive: (id) => !this.ineligible.has(id),
        rackOf: (id) => `r${id % 2}`,
      },
      nowMs: () => this.nowMs,
      lagMaxMs: LAG_MAX_MS,
    })
  }

  fetch(brokerId: number, fetchOffset: number, logEndOffset = 7): void {
    this.leader.noteFetch(brokerId, { fetchOffset, brokerEpoch: 10 + brokerId, logEndOffset })
  }

  /** Whom the leader proposes when this follower may have come near enough. */
  joining(brokerId: number, highWatermark: number, epochStartOffset = 0): number[] | undefined {
    return this.leader.proposeToAdd(brokerId, { highWatermark, epochStartOffset })?.isr.map((member) => member.brokerId)
  }

  staying(logEndOffset = 7): number[] | undefined {
    return this.leader.proposeWithoutLaggards(logEndOffset)?.isr.map((member) => member.brokerId)
  }
}

function image(replicas: number[], isr: number[], partitionEpoch = 0): PartitionImage {
  const none = {
    directories: [],
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
  }
  return { ...none, replicas, isr, leader: 1, leaderEpoch: 3, leaderRecoveryState: 0, partitionEpoch }
}

describe('the leader of a partition', () => {
  it('alone in sync, commits what it has', () => {
    const { leader } = new Scene([1, 2], [1])
    expect(leader.leaderEpoch).toBe(3)
    expect(leader.committedOffset(7)).toBe(7)
  })

  it('commits what all in-sync followers have, and nothing before each has fetched', () => {
    const scene = new Scene([1, 2, 3, 4], [1, 2, 3])
    const { leader } = scene
    scene.fetch(2, 5)
    scene.fetch(4, 1)
    expect(leader.committedOffset(7)).toBe(-1)
    scene.fetch(3, 6)
    expect(leader.committedOffset(7)).toBe(5)
    scene.fetch(2, 9)
    expect(leader.committedOffset(7)).toBe(6)
    // One that has lost some of it says so.
    scene.fetch(3, 0)
    expect(leader.committedOffset(7)).toBe(0)
  })

  it('keeps what it knows when the replicas in sync change', () => {
    const scene = new Scene([1, 2, 3], [1])
    const { leader } = scene
    scene.fetch(2, 5)
    leader.update(image([1, 2, 3], [1, 2], 1))
    expect(leader.committedOffset(7)).toBe(5)
  })

  it('forgets a replica that goes: what comes back later is empty', () => {
    const scene = new Scene([1, 2, 3], [1, 2, 3])
    const { leader } = scene
    scene.fetch(2, 5)
    scene.fetch(3, 6)
    leader.update(image([1, 3], [1, 3]))
    expect([leader.hasFollower(2), leader.committedOffset(7)]).toEqual([false, 6])
    leader.update(image([1, 2, 3], [1, 2, 3]))
    expect([leader.hasFollower(2), leader.committedOffset(7)]).toEqual([true, -1])
  })

  it('sends readers to the in-sync follower in their rack that has most, where it is not there itself', () => {
    const scene = new Scene([1, 2, 4, 6], [1, 2, 4])
    scene.fetch(2, 5)
    scene.fetch(4, 6)
    scene.fetch(6, 7)
    const sentTo = (rack: string, offset: number) => scene.leader.nearest(rack, offset)
    expect([sentTo('r0', 5), sentTo('r0', 7), sentTo('r1', 0), sentTo('r7', 0)]).toEqual([
      4,
      undefined,
      undefined,
      undefined,
    ])
    scene.ineligible.add(4)
    expect(sentTo('r0', 5)).toBe(2)
  })

  it('does not follow itself', () => {
    const { leader } = new Scene([1, 2], [1])
    expect([1, 2, 3].map((id) => leader.hasFollower(id))).toEqual([false, true, false])
  })

  it.each([
    [[1, 2, 3], [1, 2], 2, true],
    [[1, 2, 3], [1, 2], 3, false],
    [[1, 2], [1, 2], 3, true],
    [[1, 2], [1], 1, true],
    [[1], [1], 2, true],
  ])('with replicas %j and %j in sync, asked for %i: %s', (replicas, isr, minInsyncReplicas, expected) => {
    expect(new Scene(replicas, isr).leader.hasEnoughReplicas(minInsyncReplicas)).toBe(expected)
  })

  it('waits for a follower that keeps up and is about to join, and for no other', () => {
    const scene = new Scene([1, 2, 3], [1])
    scene.fetch(2, 3)
    expect(scene.leader.committedOffset(7)).toBe(7)
    scene.fetch(2, 7)
    expect(scene.leader.committedOffset(9)).toBe(7)
    scene.ineligible.add(2)
    expect(scene.leader.committedOffset(9)).toBe(9)
    scene.ineligible.clear()
    scene.nowMs += LAG_MAX_MS + 1
    expect(scene.leader.committedOffset(9)).toBe(9)
  })

  it('takes a follower for one that keeps up if it has what there was a fetch ago', () => {
    const scene = new Scene([1, 2], [1, 2])
    for (let end = 10; end < 20; end += 1) {
      scene.fetch(2, end - 1, end)
      scene.nowMs += LAG_MAX_MS / 2
      expect(scene.staying(end + 1)).toBeUndefined()
    }
    scene.nowMs += LAG_MAX_MS
    expect(scene.staying(20)).toEqual([1])
  })

  it('proposes a follower that has what is committed, and what was there before this leader', () => {
    const scene = new Scene([1, 2, 3], [1])
    expect(scene.joining(2, 0)).toBeUndefined()
    scene.fetch(2, 5)
    expect(scene.joining(2, 6)).toBeUndefined()
    // A new leader does not know yet how much is committed: its high watermark may be far behind.
    expect(scene.joining(2, 3, 6)).toBeUndefined()
    expect(scene.joining(2, 5, 5)).toEqual([1, 2])
    // One thing at a time.
    scene.fetch(3, 7)
    expect([scene.joining(3, 5), scene.staying()]).toEqual([undefined, undefined])
  })

  it('needs both the old and the new replicas in sync until the controller has decided', () => {
    const scene = new Scene([1, 2, 3], [1, 3])
    scene.fetch(2, 7)
    scene.fetch(3, 7)
    expect(scene.joining(2, 7)).toEqual([1, 2, 3])
    scene.nowMs += LAG_MAX_MS + 1
    scene.fetch(3, 9, 9)
    expect(scene.leader.committedOffset(9)).toBe(7)
    scene.leader.update(image([1, 2, 3], [1, 3], 1))
    expect([scene.leader.proposal, scene.leader.committedOffset(9)]).toEqual([undefined, 9])
    expect(scene.leader.committedOffset(10)).toBe(9)
    scene.nowMs += LAG_MAX_MS + 1
    expect([scene.staying(10), scene.leader.committedOffset(10)]).toEqual([[1], 9])
    scene.leader.dropProposal(scene.leader.proposal!)
    expect(scene.leader.proposal).toBeUndefined()
  })

  it('gives each in-sync follower the whole time to be heard of in a new epoch', () => {
    const scene = new Scene([1, 2, 3], [1, 2, 3])
    scene.fetch(3, 7)
    scene.nowMs += LAG_MAX_MS
    expect(scene.staying()).toBeUndefined()
    scene.nowMs += 1
    // The other one has all that there is, and nothing to fetch.
    expect(scene.staying()).toEqual([1, 3])
  })
})
