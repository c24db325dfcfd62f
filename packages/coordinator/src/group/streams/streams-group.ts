import type { CoordinatorRecord } from '../../shard.ts'
import { STATIC_LEAVE_EPOCH } from '../consumer/consumer-member.ts'
import { type CurrentAssignment, type MemberMetadata, newStreamsMember, type StreamsMember } from './streams-member.ts'
import { type GroupEpoch, groupTombstones } from './streams-records.ts'
import type { TaskOffsets } from './task-offsets.ts'
import type { Role, TaskId, Tasks } from './tasks.ts'
import type { Topology } from './topology.ts'

/** The states of a streams group, with Kafka's names as clients see them. */
export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable'

/** The group epoch before any record of the group is written. */
const FIRST_EPOCH = 1

/**
 * A Kafka Streams application whose tasks the coordinator assigns (KIP-1071). Its three epochs work like those of a
 * `ConsumerGroup`. It changes only by replaying records, except for the fields marked "not persisted".
 */
export class StreamsGroup {
  readonly type = 'streams'
  readonly groupId: string
  /** The timestamp of the group's last record. An empty group has been empty since then. */
  changedMs = 0
  basis: GroupEpoch = { epoch: FIRST_EPOCH, metadataHash: 0n, validatedTopologyEpoch: -1, standbyReplicas: undefined }
  topology: Topology | undefined
  assignmentEpoch = FIRST_EPOCH
  assignedAtMs = 0
  readonly members = new Map<string, StreamsMember>()
  readonly target = new Map<string, Tasks>()
  /** Bumped whenever the partitions served at the members' endpoints change. Not persisted. */
  endpointsEpoch = 0
  /** The member that asked the whole application to shut down. Cleared when all have left. Not persisted. */
  shutdownRequestedBy: string | undefined
  /** The monotonic time from which a running member may be asked for the topology description. Not persisted. */
  descriptionDueMs = 0
  /** The task offsets that each member last reported for its stores. Not persisted. */
  readonly taskOffsets = new Map<string, TaskOffsets>()
  /** The active tasks that each member has reported as active, with their assignment epochs. Not persisted. */
  readonly started = new Map<string, ReadonlyMap<TaskId, number>>()
  /** The ids of the members that hold each task in any role, including while they revoke it. */
  readonly #holders = new Map<TaskId, Set<string>>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get isEmpty(): boolean {
    return this.members.size === 0
  }

  get state(): StreamsGroupState {
    if (this.isEmpty) return 'Empty'
    if (this.basis.validatedTopologyEpoch !== this.topology?.epoch) return 'NotReady'
    if (this.basis.epoch > this.assignmentEpoch) return 'Assigning'
    for (const { state, memberEpoch } of this.members.values()) {
      if (state !== 'STABLE' || memberEpoch !== this.assignmentEpoch) return 'Reconciling'
    }
    return 'Stable'
  }

  /** Returns the members as they will be once `member` has joined or changed. */
  membersWith(member: StreamsMember): StreamsMember[] {
    return [...[...this.members.values()].filter(({ memberId }) => memberId !== member.memberId), member]
  }

  /**
   * Whether a member may take a task. A task is active on at most one member, and a process holds it in at most one
   * role.
   */
  isFreeFor({ memberId, processId }: StreamsMember, task: TaskId, role: Role): boolean {
    for (const holderId of this.#holders.get(task) ?? []) {
      if (holderId === memberId) continue
      const holder = this.members.get(holderId)!
      if (holder.processId === processId || (role === 'active' && holder.activeSince.has(task))) return false
    }
    return true
  }

  update(memberId: string, change: MemberMetadata | CurrentAssignment): void {
    const before = this.members.get(memberId) ?? newStreamsMember(memberId)
    const after = { ...before, ...change }
    this.#release(before)
    this.members.set(memberId, after)
    for (const task of heldBy(after)) this.#holders.set(task, (this.#holders.get(task) ?? new Set()).add(memberId))
    this.#endShutdown()
  }

  remove(memberId: string): void {
    const member = this.members.get(memberId)
    if (member === undefined) return
    this.#release(member)
    this.members.delete(memberId)
    this.taskOffsets.delete(memberId)
    this.started.delete(memberId)
    if (member.userEndpoint !== null) this.endpointsChanged()
    this.#endShutdown()
  }

  noteStarted({ memberId, activeSince }: StreamsMember, owned: Tasks | undefined): void {
    if (owned === undefined || !this.members.has(memberId)) return
    const known = this.started.get(memberId)
    const started = [...activeSince].filter(
      ([task, epoch]) => owned.get(task) === 'active' || known?.get(task) === epoch,
    )
    this.started.set(memberId, new Map(started))
  }

  /**
   * Returns the tasks that the next assignment should leave with each member: its target, and the active tasks that it
   * still has because the member that was to take them has left.
   */
  previousTasks(): Map<string, Tasks> {
    const taken = new Set<TaskId>()
    for (const tasks of this.target.values()) for (const [task, role] of tasks) if (role === 'active') taken.add(task)
    return new Map(
      Array.from(this.members, ([memberId, { activeSince }]) => {
        const tasks = new Map(this.target.get(memberId))
        for (const task of activeSince.keys()) if (!taken.has(task)) tasks.set(task, 'active')
        return [memberId, tasks]
      }),
    )
  }

  endpointsChanged(): void {
    this.endpointsEpoch = (this.endpointsEpoch + 1) | 0
  }

  /** Returns the tombstones that delete an empty group, but not its offsets. */
  tombstones(): CoordinatorRecord[] {
    return groupTombstones(this.groupId)
  }

  /** Whether no member is running. Static members that have left count as stopped. */
  get isStopped(): boolean {
    for (const { memberEpoch } of this.members.values()) if (memberEpoch !== STATIC_LEAVE_EPOCH) return false
    return true
  }

  /** Static members that return must not be told to stop again. */
  #endShutdown(): void {
    if (this.shutdownRequestedBy !== undefined && this.isStopped) this.shutdownRequestedBy = undefined
  }

  #release(member: StreamsMember): void {
    for (const task of heldBy(member)) {
      const holders = this.#holders.get(task)
      holders?.delete(member.memberId)
      if (holders?.size === 0) this.#holders.delete(task)
    }
  }
}

function heldBy({ assigned, revoking }: StreamsMember): TaskId[] {
  return [...assigned.keys(), ...revoking.keys()]
}
