import { KRAFT_VERSION } from '@ottla/metadata'
import { errorCodes, errorText, KafkaError, type MessageInput, ZERO_UUID } from '@ottla/protocol'
import {
  addRaftVoterApi,
  type DescribeQuorumRequest,
  type DescribeQuorumResponse,
  describeQuorumApi,
  removeRaftVoterApi,
  type UpdateFeaturesRequest,
  type UpdateFeaturesResponse,
  updateFeaturesApi,
} from '@ottla/protocol/messages'
import type { ControllerContext, Submit } from '../api/controller.ts'
import type { ControllerApi } from '../api/controller-apis.ts'
import { noFeatureChanged, UpgradeType } from '../operations/features.ts'
import { CLUSTER_METADATA_TOPIC } from '../operations/topic-name.ts'
import type { QuorumMember } from '../quorum/quorum-member.ts'

const aboutVoters: ReadonlySet<number> = new Set([describeQuorumApi.key, addRaftVoterApi.key, removeRaftVoterApi.key])

/**
 * Whether a request must be handled by the Raft layer instead of the controller. Only the Raft layer knows the voters
 * and their replication progress, and writes the records about them.
 */
export function isForQuorum<Request>({ api }: { readonly api: { readonly key: number } }, request: Request): boolean {
  if (api.key !== updateFeaturesApi.key) return aboutVoters.has(api.key)
  const { featureUpdates } = request as UpdateFeaturesRequest
  return featureUpdates.some(({ feature }) => feature === KRAFT_VERSION)
}

/**
 * Handles the client requests that the Raft layer serves: DescribeQuorum, voter changes and upgrades of
 * `kraft.version`.
 */
export class QuorumRequests {
  readonly #quorum: Pick<QuorumMember, 'answer' | 'upgrade'>
  readonly #submit: Submit

  /** `submit` runs the parts of a request that the controller handles. */
  constructor(quorum: Pick<QuorumMember, 'answer' | 'upgrade'>, submit: Submit) {
    this.#quorum = quorum
    this.#submit = submit
  }

  async answer<Request, Response>(
    row: ControllerApi<Request, Response>,
    request: Request,
    context: ControllerContext,
  ): Promise<Response> {
    const { api } = row
    if (api.key === updateFeaturesApi.key) {
      const updates = row as unknown as ControllerApi<UpdateFeaturesRequest, UpdateFeaturesResponse>
      return this.#updateFeatures(updates, request as UpdateFeaturesRequest, context) as Promise<Response>
    }
    if (api.key === describeQuorumApi.key && !isForMetadataLog(request as DescribeQuorumRequest)) {
      return api.response.create(unknownPartitions(request as DescribeQuorumRequest) as MessageInput<Response>)
    }
    const answer = await this.#quorum.answer(api, request)
    const hasNodes = api.key !== describeQuorumApi.key || context.apiVersion >= VERSION_WITH_NODES
    return api.response.create(
      hasNodes ? answer : (withoutNodes(answer as MessageInput<DescribeQuorumResponse>) as MessageInput<Response>),
    )
  }

  /**
   * Applies all feature updates or none. Features other than `kraft.version` are validated first, because an upgrade of
   * `kraft.version` cannot be undone.
   */
  async #updateFeatures(
    row: ControllerApi<UpdateFeaturesRequest, UpdateFeaturesResponse>,
    request: UpdateFeaturesRequest,
    context: ControllerContext,
  ): Promise<UpdateFeaturesResponse> {
    const { validateOnly } = request
    const { maxVersionLevel, upgradeType } = request.featureUpdates.findLast(
      ({ feature }) => feature === KRAFT_VERSION,
    )!
    const featureUpdates = request.featureUpdates.filter(({ feature }) => feature !== KRAFT_VERSION)
    const others = { ...request, featureUpdates }
    const tried = await this.#submit(row, { ...others, validateOnly: true }, context)
    if (tried.errorCode !== errorCodes.NONE) return tried
    try {
      if (upgradeType !== UpgradeType.UPGRADE) throw new KafkaError('INVALID_UPDATE_VERSION', 'it cannot be lowered')
      await this.#quorum.upgrade(maxVersionLevel, { isDryRun: validateOnly })
    } catch (error) {
      if (!(error instanceof KafkaError) || error.errorName !== 'INVALID_UPDATE_VERSION') throw error
      return noFeatureChanged(KRAFT_VERSION, maxVersionLevel, error.message)
    }
    const done = validateOnly || featureUpdates.length === 0 ? tried : await this.#submit(row, others, context)
    if (done.errorCode !== errorCodes.NONE || done.results.length === request.featureUpdates.length) return done
    const hasResults = context.apiVersion < VERSION_WITHOUT_RESULTS
    const result = { feature: KRAFT_VERSION, errorCode: errorCodes.NONE, errorMessage: 'NONE' }
    return hasResults ? { ...done, results: [...done.results, result] } : done
  }
}

/** Removes the endpoints and directory ids, which older DescribeQuorum versions do not have. */
function withoutNodes(response: MessageInput<DescribeQuorumResponse>): MessageInput<DescribeQuorumResponse> {
  const withoutIds = <Replica>(replicas: readonly Replica[] = []) =>
    replicas.map((replica) => ({ ...replica, replicaDirectoryId: ZERO_UUID }))
  const topics = (response.topics ?? []).map(({ partitions = [], ...topic }) => ({
    ...topic,
    partitions: partitions.map((each) => ({
      ...each,
      currentVoters: withoutIds(each.currentVoters),
      observers: withoutIds(each.observers),
    })),
  }))
  return { ...response, topics, nodes: [] }
}

/** The first UpdateFeatures version whose response has no per-feature results. */
const VERSION_WITHOUT_RESULTS = 2

/** The first DescribeQuorum version whose response includes the endpoints of the nodes. */
const VERSION_WITH_NODES = 2

function isForMetadataLog({ topics }: DescribeQuorumRequest): boolean {
  const [topic] = topics
  const isOne = topics.length === 1 && topic?.partitions.length === 1
  return isOne && topic.topicName === CLUSTER_METADATA_TOPIC && topic.partitions[0]?.partitionIndex === 0
}

/** As in Kafka, a request for anything other than the metadata partition gets UNKNOWN_TOPIC_OR_PARTITION. */
function unknownPartitions({ topics }: DescribeQuorumRequest): MessageInput<DescribeQuorumResponse> {
  const errorCode = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  const errorMessage = errorText('UNKNOWN_TOPIC_OR_PARTITION')
  return {
    errorMessage: '',
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage })),
    })),
  }
}
