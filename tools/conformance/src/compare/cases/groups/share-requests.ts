import { setTimeout as delay } from 'node:timers/promises'
import type { MessageInput } from '@ottla/protocol'
import {
  describeShareGroupOffsetsApi,
  incrementalAlterConfigsApi,
  type ShareAcknowledgeRequest,
  type ShareFetchRequest,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import type { Probe, Topic } from '../../probe.ts'
import { coordinators, until } from '../transaction-requests.ts'

export const [GAP, ACCEPT, RELEASE, REJECT, RENEW] = [0, 1, 2, 3, 4] as const
/** An acknowledgement batch: an offset range with one type for all offsets or one type per offset. */
export type Verdicts = readonly [firstOffset: number, lastOffset: number, ...types: number[]]

const GROUP_RESOURCE = 32
/** The time to wait for a group config change, which the broker applies shortly after it responds. */
const SETTINGS_MS = 500
/** The maximum wait of a fetch that expects records. A fetch that expects none uses `BRIEFLY`. */
const RECORDS_WAIT_MS = 10_000
export const BRIEFLY = { maxWaitMs: 300 }

/** A test share group, which starts at the earliest offset by default. */
export class ShareGroup {
  readonly id: string
  readonly #probe: Probe

  static async of(probe: Probe, suffix: string, settings: Readonly<Record<string, string>> = {}): Promise<ShareGroup> {
    const group = new ShareGroup(probe, suffix)
    await coordinators(probe, group.id)
    const all = { 'share.auto.offset.reset': 'earliest', ...settings }
    const configs = Object.entries(all).map(([name, value]) => ({ name, value }))
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: group.id, configs }]
    await probe.ask(`settings of ${suffix}`, incrementalAlterConfigsApi, 1, { resources })
    await delay(SETTINGS_MS)
    return group
  }

  private constructor(probe: Probe, suffix: string) {
    this.#probe = probe
    this.id = probe.nameOf(suffix)
  }

  /** Joins the group and sends heartbeats until the member is assigned the topic. The heartbeats are not compared. */
  async member(memberId: string, topic: Topic, version = 2): Promise<ShareMember> {
    let memberEpoch = 0
    await until(`an assignment for ${memberId}`, async () => {
      const request = { groupId: this.id, memberId, memberEpoch, subscribedTopicNames: [topic.name] }
      const answer = await this.#probe.side.demand(shareGroupHeartbeatApi, 1, request)
      if (answer.errorCode === 0) memberEpoch = answer.memberEpoch
      return (answer.assignment?.topicPartitions.length ?? 0) > 0
    })
    return new ShareMember(this.#probe, { groupId: this.id, memberId, memberEpoch, topic, version })
  }

  async offsets(step: string, version = 1): Promise<void> {
    await this.#probe.ask(step, describeShareGroupOffsetsApi, version, { groups: [{ groupId: this.id, topics: null }] })
  }
}

interface Membership {
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
  readonly topic: Topic
  /** The ShareFetch and ShareAcknowledge version. */
  readonly version: number
}

/** A share group member with its own connection and share session, which consumes partition 0 of its topic. */
export class ShareMember {
  readonly is: Membership
  sessionEpoch = 0
  readonly #probe: Probe

  constructor(probe: Probe, membership: Membership) {
    this.#probe = probe
    this.is = membership
  }

  async fetch(step: string, more: MessageInput<ShareFetchRequest> = {}, ...verdicts: Verdicts[]): Promise<void> {
    const limits = { maxWaitMs: RECORDS_WAIT_MS, minBytes: 1, maxBytes: 1 << 20, maxRecords: 500, batchSize: 500 }
    const request = { ...this.#request(verdicts), ...limits, ...more }
    const answer = await this.#probe.ask(step, shareFetchApi, this.is.version, request, { line: this.is.memberId })
    if (answer?.errorCode === 0) this.sessionEpoch = request.shareSessionEpoch! + 1
  }

  acknowledge(step: string, ...verdicts: Verdicts[]): Promise<void> {
    return this.acknowledgeWith(step, {}, ...verdicts)
  }

  async acknowledgeWith(step: string, more: MessageInput<ShareAcknowledgeRequest>, ...verdicts: Verdicts[]) {
    const request = { ...this.#request(verdicts), ...more }
    const { version, memberId: line } = this.is
    const answer = await this.#probe.ask(step, shareAcknowledgeApi, version, request, { line })
    if (answer?.errorCode === 0) this.sessionEpoch = request.shareSessionEpoch! + 1
  }

  async leave(): Promise<void> {
    const { groupId, memberId } = this.is
    await this.#probe.side.demand(shareGroupHeartbeatApi, 1, { groupId, memberId, memberEpoch: -1 })
  }

  #request(verdicts: readonly Verdicts[]) {
    const { groupId, memberId, topic } = this.is
    const acknowledgementBatches = verdicts.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes,
    }))
    const topics = [{ topicId: topic.id, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }]
    return { groupId, memberId, shareSessionEpoch: this.sessionEpoch, topics }
  }
}
