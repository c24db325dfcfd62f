import { errorNameOf } from '@ottla/protocol'
import { consumerGroupDescribeApi, describeGroupsApi } from '@ottla/protocol/messages'
import { demand } from '../../checkers/violation.ts'
import { BrokenError } from '../coordinator/wire.ts'
import { partitionsOf } from './assignors.ts'
import { CoordinatorClient } from './client.ts'
import type { GroupStage } from './group-stage.ts'
import type { GroupPlan } from './groups-plan.ts'
import type { Member } from './member.ts'
import type { MemberHost } from './member-host.ts'

/**
 * The time limit for a group to converge after the faults. It is much longer than any pause, request delay, session
 * timeout or rebalance.
 */
const SETTLES_MS = 240_000
/**
 * The time limit for a group to become empty. It covers a final rebalance and the session timeouts of the last members.
 */
const EMPTIES_MS = 120_000
/** The time after which all delayed requests have arrived. */
const LATE_MS = 10_000
const LOOKS_EVERY_MS = 500

/** Checks that groups converge after the faults have stopped. */
export class Epilogue {
  readonly #stage: GroupStage
  readonly #hosts: readonly MemberHost[]
  readonly #client: CoordinatorClient

  constructor(stage: GroupStage, hosts: readonly MemberHost[]) {
    this.#stage = stage
    this.#hosts = hosts
    this.#client = new CoordinatorClient(stage, 'inspector')
  }

  /** Waits until each partition has one owner and the coordinator agrees with the members. */
  async untilSettled(): Promise<void> {
    const { plan, world } = this.#stage
    for (const group of plan.groups) {
      const stirAtMs = world.nowMs + SETTLES_MS / 2
      let isStirred = false
      await this.#until(SETTLES_MS, async () => {
        const found = await this.#unsettled(group)
        if (found === undefined || isStirred || world.nowMs < stirAtMs) return found
        isStirred = true
        this.#stir(group)
        return found
      })
    }
  }

  /** Waits until all members and their state are gone. */
  async untilEmpty(): Promise<void> {
    await this.#stage.world.sleep(LATE_MS)
    for (const group of this.#stage.plan.groups) {
      await this.#until(EMPTIES_MS, async () => {
        const { state } = await this.#describe(group.groupId)
        return state === 'Empty' || state === 'Dead' ? undefined : `${group.groupId} is ${state} without members`
      })
    }
    await this.#until(EMPTIES_MS, async () => {
      const { waitingCount, timerCount } = this.#stage.process
      // Only the offset expiration timer should remain.
      return waitingCount === 0 && timerCount === 1 ? undefined : `${waitingCount} wait, and ${timerCount} timers`
    })
  }

  /** Checks that reloading the log restores the same state, and that expired state is removed. */
  async afterReload(): Promise<void> {
    const { process, plan, world, groupLog } = this.#stage
    const before = await Promise.all(plan.groups.map(({ groupId }) => this.#describe(groupId)))
    process.resign()
    process.lead()
    for (const [index, { groupId }] of plan.groups.entries()) {
      await this.#until(EMPTIES_MS, async () => {
        const { state } = await this.#describe(groupId)
        // A group in which no member finished joining may have existed only in memory.
        const isSame = state === before[index]!.state || (state === 'Dead' && !groupLog.hasOffsets(groupId))
        return isSame ? undefined : `${groupId} was ${before[index]!.state} and is ${state} after a start`
      })
    }
    const { offsetsRetentionMs, offsetsRetentionCheckIntervalMs } = plan.config
    if (offsetsRetentionMs > LONG_RETENTION_MS) return
    await world.sleep(offsetsRetentionMs + 2 * offsetsRetentionCheckIntervalMs)
    for (const { groupId } of plan.groups) {
      demand(!groupLog.hasOffsets(groupId), () => `${groupId} has offsets that should have expired`)
      const known = groupLog.group(groupId) ?? groupLog.consumers.group(groupId)
      demand(known === undefined, () => `${groupId} has no members or offsets but was not deleted`)
    }
  }

  /**
   * Triggers a rebalance if the group may have missed a topic change. A static member that returns as group leader does
   * not know which topic metadata the current assignment was based on (KIP-814 leaves this open). Neither does the
   * leader of a group that was converted to the classic protocol.
   */
  #stir({ groupId }: GroupPlan): void {
    const own = this.#hosts.filter((host) => host.groupId === groupId)
    const isConcerned = own.some(({ plan }) => plan.instanceId !== null || plan.protocol === 'either')
    if (isConcerned) own.find(({ plan }) => plan.stays)?.current?.subscribeAlso('stir')
  }

  /** Returns the reason why the group has not converged, if any. */
  async #unsettled({ groupId, members }: GroupPlan): Promise<string | undefined> {
    const hosts = this.#hosts.filter((host) => host.groupId === groupId && host.plan.stays)
    const present = hosts.flatMap(({ current }) => (current === undefined ? [] : [current]))
    if (present.length < hosts.length) return `${groupId}: some members have not joined yet`
    const expected = Math.min(present.length, this.#stage.plan.config.groupSizeMax)
    const settled = present.filter((member) => member.isSettled)
    if (settled.length !== expected) return `${groupId}: ${settled.length} of ${expected} members are settled`
    if (new Set(settled.map(({ generation }) => generation)).size > 1) return `${groupId}: several generations`
    const trouble = this.#sharing(settled)
    if (trouble !== undefined) return `${groupId}, ${members.length} members: ${trouble}`
    const { state, memberIds } = await this.#describe(groupId)
    const known = settled.map(({ memberId }) => memberId).sort()
    if (settled.length === 0) return state === 'Empty' || state === 'Dead' ? undefined : `${groupId} is ${state}`
    if (state !== 'Stable') return `${groupId} is ${state}`
    return memberIds.sort().join() === known.join() ? undefined : `${groupId} has ${memberIds}, and not ${known}`
  }

  #sharing(members: readonly Member[]): string | undefined {
    const counts = this.#stage.topics.partitionCounts()
    const wanted = new Set(members.flatMap(({ topics }) => topics).flatMap((topic) => partitionsOf(topic, counts)))
    const owners = new Map<string, string>()
    for (const { held, name } of members) {
      for (const [partition, { position }] of held) {
        const other = owners.get(partition)
        demand(other === undefined, () => `${partition} is owned by both ${other} and ${name}`)
        owners.set(partition, name)
        if (!wanted.has(partition)) return `${name} has ${partition}, which should not be assigned`
        if (position === undefined) return `${name} has no position in ${partition}`
      }
    }
    const missing = [...wanted].filter((partition) => !owners.has(partition))
    return missing.length === 0 ? undefined : `no member has ${missing.join(' ')}`
  }

  async #describe(groupId: string): Promise<{ state: string; memberIds: string[] }> {
    const isConsumers = this.#stage.groupLog.consumers.group(groupId) !== undefined
    return isConsumers ? this.#describeConsumers(groupId) : this.#describeClassic(groupId)
  }

  async #describeConsumers(groupId: string): Promise<{ state: string; memberIds: string[] }> {
    const { groups } = await this.#client.ask(consumerGroupDescribeApi, 1, { groupIds: [groupId] })
    const { groupState, errorCode, members } = groups[0]!
    const memberIds = members.map(({ memberId }) => memberId)
    if (errorNameOf(errorCode) === 'GROUP_ID_NOT_FOUND') return { state: 'Dead', memberIds }
    return { state: errorCode === 0 ? groupState : `not known (${errorCode})`, memberIds }
  }

  async #describeClassic(groupId: string): Promise<{ state: string; memberIds: string[] }> {
    const { groups } = await this.#client.ask(describeGroupsApi, 5, { groups: [groupId] })
    const { groupState, errorCode, members } = groups[0]!
    return {
      state: errorCode === 0 ? groupState : `not known (${errorCode})`,
      memberIds: members.map((each) => each.memberId),
    }
  }

  /** Polls until `look` reports no problem, and fails after `limitMs`. */
  async #until(limitMs: number, look: () => Promise<string | undefined>): Promise<void> {
    const { world } = this.#stage
    const endMs = world.nowMs + limitMs
    for (;;) {
      let found: string | undefined
      try {
        found = await look()
        if (found === undefined) return
      } catch (error) {
        if (!(error instanceof BrokenError)) throw error
      }
      demand(world.nowMs < endMs, () => `not settled after ${limitMs} ms without faults: ${found}`)
      await world.sleep(LOOKS_EVERY_MS)
    }
  }
}

const LONG_RETENTION_MS = 3_600_000
