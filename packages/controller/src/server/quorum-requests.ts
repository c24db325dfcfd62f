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

/** Whether the quorum itself has to answer: it knows its voters, and how far they have come, and writes the records about them. */
export function isForQuorum<Request>({ api }: { readonly api: { readonly key: number } }, request: Request): boolean {
  if (api.key !== updateFeaturesApi.key) return aboutVoters.has(api.key)
  const { featureUpdates } = request as UpdateFeaturesRequest
  return featureUpdates.some(({ feature }) => feature === KRAFT_VERSION)
}

/** What clients ask a controller, and its quorum answers. */
export class QuorumRequests {
  readonly #quorum: Pick<QuorumMember, 'answer' | 'upgrade'>
  readonly #submit: Submit

  /** `submit` takes what is for the controller. */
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

  /** All changes or none: the others are tried first, since `kraft.version` never goes back. */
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

/** Older versions have no fields for addresses and directory ids. */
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

/** From here on the response to UpdateFeatures has no results of single features. */
const VERSION_WITHOUT_RESULTS = 2

/** From here on the response to DescribeQuorum tells where the nodes are. */
const VERSION_WITH_NODES = 2

function isForMetadataLog({ topics }: DescribeQuorumRequest): boolean {
  const [topic] = topics
  const isOne = topics.length === 1 && topic!.partitions.length === 1
  return isOne && topic!.topicName === CLUSTER_METADATA_TOPIC && topic!.partitions[0]!.partitionIndex === 0
}

/** Asked for anything but the one partition of the metadata log, a quorum knows nothing, as in Kafka. */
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
