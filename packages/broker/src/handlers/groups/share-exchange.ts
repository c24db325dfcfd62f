import { KafkaError, type Uuid } from '@ottla/protocol'
import type { AuthorizedTopic } from '../../access/authorized.ts'
import { type AuthorizedQueues, ShareAccess } from '../../access/share-groups.ts'
import type { PartitionId } from '../../replica/replicas.ts'
import type { RequestContext } from '../../server/context.ts'
import { type AcknowledgementBatch, acknowledgementsOf } from '../../share/acknowledgements.ts'
import type { ShareSession } from '../../share/share-sessions.ts'
import { LeaderHints } from '../partitions/current-leader.ts'
import { requireShareGroups } from './share-group-gate.ts'

/** The request fields that ShareFetch and ShareAcknowledge have in common. */
interface SessionRequest {
  readonly groupId: string | null
  readonly memberId: string | null
  readonly isRenewAck: boolean
  readonly topics: readonly {
    readonly topicId: Uuid
    readonly partitions: readonly {
      readonly partitionIndex: number
      readonly acknowledgementBatches: readonly AcknowledgementBatch[]
    }[]
  }[]
}

export interface Acknowledged extends PartitionId {
  readonly error: KafkaError | undefined
}

/** The maximum length of a member id: the length of a UUID with dashes, which is Kafka's limit too. */
export const MEMBER_ID_LENGTH_MAX = 36

/**
 * One request in a share session: validates the member, applies its acknowledgements and collects the response
 * partitions.
 */
export class ShareExchange<Answer extends object> {
  readonly queues: AuthorizedQueues
  readonly groupId: string
  readonly memberId: string
  readonly #request: SessionRequest
  readonly #context: RequestContext
  readonly #hints: LeaderHints
  readonly #topics = new Map<Uuid, ReturnType<RequestContext['access']['topics']['withId']>>()
  readonly #answers = new Map<Uuid, Map<number, Answer>>()

  /** Throws a `KafkaError` if the whole request is invalid or unauthorized. */
  constructor(request: SessionRequest, context: RequestContext) {
    const { groupId, memberId } = request
    requireShareGroups(context.broker)
    if (!groupId) throw new KafkaError('INVALID_REQUEST', 'Invalid group id in the request.')
    this.queues = context.access.part(ShareAccess).forGroup('READ', groupId)
    if (!memberId || memberId.length > MEMBER_ID_LENGTH_MAX) {
      throw new KafkaError('INVALID_REQUEST', 'Invalid member id in the request.')
    }
    this.groupId = groupId
    this.memberId = memberId
    this.#request = request
    this.#context = context
    this.#hints = new LeaderHints(context)
  }

  /** Authorizes a partition. Throws a `KafkaError` if it does not exist or the caller may not read it. */
  authorized({ topicId, partition }: PartitionId) {
    const topic = this.#topicOf(topicId)
    if (typeof topic === 'string') throw new KafkaError(topic)
    if (topic.partitions[partition] === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
    return { topicId: topic.id, partition }
  }

  /** Applies the request's acknowledgements synchronously. The promise resolves when they are persisted. */
  acknowledge(session: ShareSession): Promise<Acknowledged[]> {
    const { topics, isRenewAck } = this.#request
    session.caller = { principal: this.#context.principal, clientId: this.#context.clientId }
    const acknowledgeOne = async (id: PartitionId, batches: readonly AcknowledgementBatch[]) => {
      try {
        const acknowledgements = acknowledgementsOf(batches, isRenewAck)
        return { ...id, error: await this.queues.acknowledge(session, this.authorized(id), acknowledgements) }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        return { ...id, error }
      }
    }
    return Promise.all(
      topics.flatMap(({ topicId, partitions }) =>
        partitions
          .filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
          .map((each) => acknowledgeOne({ topicId, partition: each.partitionIndex }, each.acknowledgementBatches)),
      ),
    )
  }

  /** Merges fields into a partition's response. For a leadership error, also adds the current leader. */
  answer({ topicId, partition }: PartitionId, fields: Answer, error?: KafkaError): void {
    const topic = error && this.#topicOf(topicId)
    const currentLeader = typeof topic === 'object' ? this.#hints.of(error!.errorName, topic, partition) : undefined
    const answers = this.#answers.get(topicId) ?? new Map<number, Answer>()
    const before = answers.get(partition) ?? { partitionIndex: partition }
    answers.set(partition, { ...before, ...fields, ...(currentLeader && { currentLeader }) })
    this.#answers.set(topicId, answers)
  }

  response() {
    return {
      acquisitionLockTimeoutMs: this.queues.configOf(this.groupId).lockDurationMs,
      responses: Array.from(this.#answers, ([topicId, answers]) => ({ topicId, partitions: [...answers.values()] })),
      nodeEndpoints: this.#hints.endpoints(),
    }
  }

  #topicOf(topicId: Uuid): AuthorizedTopic | 'TOPIC_AUTHORIZATION_FAILED' | 'UNKNOWN_TOPIC_ID' {
    const topic = this.#topics.get(topicId) ?? this.#context.access.topics.withId('READ', topicId)
    this.#topics.set(topicId, topic)
    return topic
  }
}
