import { type Controller, canBeInSync, incompleteReplicaTag, NODE_CONTEXT, RESIGNATION_TAG } from '@ottla/controller'
import type { MetadataImage } from '@ottla/metadata'
import { type Clock, type Logger, rateLimited, type Timer } from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError, type Uuid } from '@ottla/protocol'
import { type AlterPartitionRequest, alterPartitionRequest } from '@ottla/protocol/messages'
import { partitionKey } from '@ottla/storage'
import type { IsrProposal } from './leader-state.ts'
import type { InSyncReplicas, IsrProposer, LeaderMode, Partition } from './partition.ts'
import type { ReplicationCounters } from './replication-metrics.ts'

export interface IsrChangesOptions {
  readonly controller: Pick<Controller, 'alterPartition'>
  readonly image: () => MetadataImage
  readonly clock: Clock
  readonly logger: Logger
  readonly brokerId: number
  readonly brokerEpoch: () => number
  /** The time that a follower may lag before it is removed from the ISR (`replica.lag.time.max.ms`). */
  readonly lagMaxMs: number
  readonly counters: Pick<ReplicationCounters, 'isrShrinks' | 'isrExpands' | 'isrUpdatesFailed'>
  /** All partitions on this broker. */
  readonly partitions: () => Iterable<Partition>
}

/**
 * The controller's response to one proposed ISR change. The resulting ISR arrives separately, through the metadata log.
 */
type Answer = { readonly errorName: ErrorName; readonly partitionEpoch: number }

/**
 * Sends the ISR changes of this broker's leaders to the controller in AlterPartition requests. One request is in flight
 * at a time, and carries all proposals made since the previous one. Also checks periodically for lagging followers.
 */
export class IsrChanges implements InSyncReplicas {
  readonly lagMaxMs: number
  mode: LeaderMode = 'normal'
  readonly #options: IsrChangesOptions
  readonly #warningLogger: Logger
  readonly #waiting = new Map<IsrProposer, IsrProposal>()
  #isAsking = false
  #timer: Timer | undefined
  #isStopped = false

  constructor(options: IsrChangesOptions) {
    this.#options = options
    this.lagMaxMs = options.lagMaxMs
    this.#warningLogger = rateLimited(options.logger, options.clock, WARNING_INTERVAL_MS)
  }

  start(): void {
    this.#timer = this.#options.clock.setTimer(this.lagMaxMs / 2, () => {
      this.checkFollowers()
      this.start()
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  /** Checks the followers of all partitions that this broker leads. */
  checkFollowers(): void {
    for (const partition of this.#options.partitions()) partition.checkFollowers()
  }

  canBeInSync(brokerId: number, brokerEpoch: number, directory?: Uuid): boolean {
    return canBeInSync(this.#options.image().brokers.get(brokerId), brokerEpoch, directory)
  }

  epochOf(brokerId: number): number {
    return this.#options.image().brokers.get(brokerId)?.epoch ?? -1
  }

  isAlive(brokerId: number): boolean {
    return this.#options.image().brokers.get(brokerId)?.isFenced === false
  }

  rackOf(brokerId: number): string | null {
    return this.#options.image().brokers.get(brokerId)?.rack ?? null
  }

  propose(partition: IsrProposer, proposal: IsrProposal): void {
    this.#waiting.set(partition, proposal)
    if (this.#isAsking) return
    this.#isAsking = true
    // Wait until the end of this event loop turn, so that other ISR changes can be sent in the same request.
    this.#options.clock.afterTurn(() => void this.#askAll())
  }

  async #askAll(): Promise<void> {
    const { clock } = this.#options
    while (this.#waiting.size > 0 && !this.#isStopped) {
      const asked = new Map([...this.#waiting].slice(0, PARTITIONS_PER_REQUEST_MAX))
      for (const [partition, proposal] of asked) {
        this.#waiting.delete(partition)
        if (!partition.isOpen(proposal)) asked.delete(partition)
      }
      if (asked.size > 0 && !(await this.#ask(asked))) await clock.sleep(RETRY_MS)
    }
    this.#isAsking = false
  }

  /** Sends one AlterPartition request. Returns false if some of its ISR changes must be retried. */
  async #ask(asked: ReadonlyMap<IsrProposer, IsrProposal>): Promise<boolean> {
    const { controller, clock, brokerId, brokerEpoch } = this.#options
    let answers: ReadonlyMap<string, Answer>
    try {
      const request = alterPartitionRequest.create({
        brokerId,
        brokerEpoch: brokerEpoch(),
        topics: topicsOf(asked, brokerId),
      })
      const context = { ...NODE_CONTEXT, apiVersion: API_VERSION, deadlineMs: clock.monotonicMs() + DEADLINE_MS }
      const { topics } = await controller.alterPartition(request, context)
      answers = new Map(
        topics.flatMap(({ topicId, partitions }) =>
          partitions.map(({ partitionIndex, errorCode, partitionEpoch }) => [
            partitionKey(topicId, partitionIndex),
            { errorName: errorNameOf(errorCode), partitionEpoch },
          ]),
        ),
      )
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#warningLogger.warn({ error }, 'cannot send ISR changes to the controller; retrying')
      answers = new Map()
    }
    let isDone = true
    const changed: string[] = []
    for (const [partition, proposal] of asked) {
      const answer = answers.get(partitionKey(partition.topicId, partition.partition))
      if (answer?.errorName === 'NONE') changed.push(formatProposal(partition, proposal))
      if (!this.#settle(partition, proposal, answer)) isDone = false
    }
    if (changed.length > 0) {
      const examples = changed.slice(0, EXAMPLES_MAX)
      this.#options.logger.info({ partitions: changed.length, examples }, 'in-sync replicas changed')
    }
    return isDone
  }

  #settle(partition: IsrProposer, proposal: IsrProposal, answer: Answer | undefined): boolean {
    const { errorName, partitionEpoch } = answer ?? { errorName: 'UNKNOWN_SERVER_ERROR', partitionEpoch: -1 }
    const { isrShrinks, isrExpands, isrUpdatesFailed } = this.#options.counters
    const counter = proposal.isShrink ? isrShrinks : isrExpands
    ;(errorName === 'NONE' ? counter : isrUpdatesFailed).add(1)
    if (errorName === 'NONE') {
      // An unchanged partition epoch means that the controller already had this ISR, so no metadata update will clear
      // the proposal.
      if (partitionEpoch === proposal.partitionEpoch) partition.onProposalRejected(proposal)
      return true
    }
    // The partition has changed since this ISR change was proposed. The newer metadata will clear the pending change
    // when it arrives.
    if (OUTDATED.includes(errorName)) return true
    if (REJECTED.includes(errorName)) {
      const rejected = formatProposal(partition, proposal)
      this.#options.logger.debug({ refused: rejected, errorName }, 'the controller rejected an ISR change')
      partition.onProposalRejected(proposal)
      return true
    }
    if (partition.isOpen(proposal) && !this.#waiting.has(partition)) this.#waiting.set(partition, proposal)
    return false
  }
}

function topicsOf(asked: ReadonlyMap<IsrProposer, IsrProposal>, leaderId: number): AlterPartitionRequest['topics'] {
  const topics = new Map<Uuid, AlterPartitionRequest['topics'][number]>()
  for (const [
    { topic, topicId, partition: partitionIndex },
    { leaderEpoch, partitionEpoch, isr, incompleteId },
  ] of asked) {
    const tags = incompleteId === undefined ? [] : [incompleteReplicaTag(incompleteId)]
    const known = topics.get(topicId) ?? { topicName: topic, topicId, partitions: [] }
    topics.set(topicId, known)
    known.partitions.push({
      partitionIndex,
      leaderEpoch,
      newIsr: [],
      newIsrWithEpochs: isr.map((member) => ({ ...member })),
      leaderRecoveryState: RECOVERED,
      partitionEpoch,
      unknownTags: isr.some(({ brokerId }) => brokerId === leaderId) ? tags : RESIGNATION,
    })
  }
  return [...topics.values()]
}

/** Formats a proposed ISR for a log message, as in `orders-3: 1 2`. */
function formatProposal({ topic, partition }: IsrProposer, { isr }: IsrProposal): string {
  return `${topic}-${partition}: ${isr.map(({ brokerId }) => brokerId).join(' ')}`
}

const OUTDATED: readonly ErrorName[] = [
  'FENCED_LEADER_EPOCH',
  'INVALID_UPDATE_VERSION',
  'NEW_LEADER_ELECTED',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
]
const REJECTED: readonly ErrorName[] = ['INELIGIBLE_REPLICA', 'OPERATION_NOT_ATTEMPTED', 'INVALID_REQUEST']
const RESIGNATION = [{ tag: RESIGNATION_TAG, bytes: new Uint8Array(0) }]
const RECOVERED = 0
const EXAMPLES_MAX = 10
const API_VERSION = 3
const PARTITIONS_PER_REQUEST_MAX = 10_000
const DEADLINE_MS = 10_000
const RETRY_MS = 50
const WARNING_INTERVAL_MS = 60_000
