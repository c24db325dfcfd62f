import { setTimeout as delay } from 'node:timers/promises'
import type { MessageInput } from '@ottla/protocol'
import {
  incrementalAlterConfigsApi,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupDescribeApi,
  streamsGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import type { Probe } from '../../probe.ts'
import { coordinators, until } from '../transaction-requests.ts'

export type Heartbeat = MessageInput<StreamsGroupHeartbeatRequest>
export type Subtopology = NonNullable<NonNullable<Heartbeat['topology']>['subtopologies']>[number]
type Tasks = Pick<StreamsGroupHeartbeatResponse, 'activeTasks' | 'standbyTasks' | 'warmupTasks'>

const GROUP_RESOURCE = 32
/** The time to wait for the group coordinator, which sees a metadata change shortly after the broker reports it. */
const METADATA_MS = 500

export const NO_TASKS: Tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

/** A test streams group, which tracks the latest epoch and tasks of each member. */
export class StreamsGroup {
  readonly id: string
  readonly #probe: Probe
  readonly #given = new Map<string, Tasks & { memberEpoch: number; endpointInformationEpoch: number }>()

  static async of(probe: Probe, suffix: string): Promise<StreamsGroup> {
    const group = new StreamsGroup(probe, suffix)
    await coordinators(probe, group.id)
    return group
  }

  private constructor(probe: Probe, suffix: string) {
    this.#probe = probe
    this.id = probe.nameOf(suffix)
  }

  epochOf(memberId: string): number {
    return this.#given.get(memberId)?.memberEpoch ?? -1
  }

  async beat(step: string, memberId: string, memberEpoch: number, more: Heartbeat = {}): Promise<void> {
    const request = { groupId: this.id, memberId, memberEpoch, ...more }
    const answer = await this.#probe.ask(step, streamsGroupHeartbeatApi, 1, request)
    if (answer === undefined || answer.errorCode !== 0) return
    const { activeTasks, standbyTasks, warmupTasks } =
      answer.activeTasks === null ? (this.#given.get(memberId) ?? NO_TASKS) : answer
    const epochs = { memberEpoch: answer.memberEpoch, endpointInformationEpoch: answer.endpointInformationEpoch }
    this.#given.set(memberId, { activeTasks, standbyTasks, warmupTasks, ...epochs })
  }

  join(step: string, memberId: string, subtopologies: Subtopology[], more: Heartbeat = {}): Promise<void> {
    const own = { rebalanceTimeoutMs: 60_000, processId: `process-${memberId}`, topology: { epoch: 0, subtopologies } }
    return this.beat(step, memberId, 0, { ...own, ...NO_TASKS, ...more })
  }

  /** Sends a heartbeat that reports the member's most recently assigned tasks. */
  confirm(step: string, memberId: string, more: Heartbeat = {}): Promise<void> {
    return this.beat(step, memberId, this.epochOf(memberId), { ...this.#given.get(memberId), ...more })
  }

  async rounds(step: string, count: number, memberIds: readonly string[]): Promise<void> {
    for (let round = 1; round <= count; round++) {
      for (const memberId of memberIds) await this.confirm(`${step}: ${memberId}, round ${round}`, memberId)
    }
  }

  async describe(step: string): Promise<void> {
    const request = { groupIds: [this.id], includeAuthorizedOperations: true }
    await this.#probe.ask(step, streamsGroupDescribeApi, 1, request)
  }

  async configure(name: string, value: string): Promise<void> {
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: this.id, configs: [{ name, value }] }]
    await this.#probe.ask(`${name}=${value}`, incrementalAlterConfigsApi, 1, { resources })
    await this.learnsOfMetadata()
  }

  async loaded(): Promise<void> {
    await until(`group ${this.id}`, async () => {
      const { groups } = await this.#probe.side.demand(streamsGroupDescribeApi, 0, { groupIds: [this.id] })
      return groups[0]?.errorCode === 0
    })
  }

  learnsOfMetadata(): Promise<void> {
    return delay(METADATA_MS)
  }
}
