import type { MetadataImage } from '@ottla/metadata'
import type { MutationQuota } from '@ottla/metadata/quota'
import { AssertionError, type Clock } from '@ottla/platform'
import { type ApiSpec, asExtension, extensionIn, KafkaError, type UnknownTag } from '@ottla/protocol'
import {
  addRaftVoterApi,
  allocateProducerIdsApi,
  alterClientQuotasApi,
  alterConfigsApi,
  alterPartitionApi,
  alterPartitionReassignmentsApi,
  alterUserScramCredentialsApi,
  assignReplicasToDirsApi,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  brokerHeartbeatApi,
  brokerRegistrationApi,
  controllerRegistrationApi,
  createAclsApi,
  createDelegationTokenApi,
  createPartitionsApi,
  createTopicsApi,
  deleteAclsApi,
  deleteTopicsApi,
  describeQuorumApi,
  electLeadersApi,
  expireDelegationTokenApi,
  incrementalAlterConfigsApi,
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponse,
  listPartitionReassignmentsApi,
  removeRaftVoterApi,
  renewDelegationTokenApi,
  unregisterBrokerApi,
  unregisterControllerApi,
  updateFeaturesApi,
} from '@ottla/protocol/messages'
import { type BalancerReport, balancerQuery, balancerReport, linkChange, logEndReport } from '@ottla/protocol/records'
import { changeLink } from '../links/change-link.ts'
import type { BrokerSessions } from '../operations/broker-sessions.ts'
import {
  brokerHeartbeat,
  type ControllerRegistration,
  registerBroker,
  registerController,
  unregisterBroker,
  unregisterController,
} from '../operations/brokers.ts'
import { alterConfigs, type ConfigCheck, incrementalAlterConfigs } from '../operations/configs.ts'
import { assignReplicasToDirs } from '../operations/directories.ts'
import { updateFeatures } from '../operations/features.ts'
import type { ControllerState, Outcome } from '../operations/operation.ts'
import { createPartitions } from '../operations/partitions.ts'
import { allocateProducerIds } from '../operations/producer-ids.ts'
import { alterPartition, alterPartitionIn } from '../operations/replicas/alter-partition.ts'
import { electLeaders } from '../operations/replicas/elections.ts'
import { electUncleanLeaders } from '../operations/replicas/periodic-elections.ts'
import { alterPartitionReassignments, listPartitionReassignments } from '../operations/replicas/reassignments.ts'
import { createAcls, deleteAcls } from '../operations/security/acls.ts'
import { alterClientQuotas } from '../operations/security/client-quotas.ts'
import {
  createDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from '../operations/security/delegation-tokens.ts'
import { alterUserScramCredentials } from '../operations/security/scram-credentials.ts'
import { createTopics, deleteTopics } from '../operations/topics.ts'
import { withStoredNames } from './overlong-strings.ts'
import { resolveRetriedCreate, resolveRetriedDelete } from './retried-topic-requests.ts'

/**
 * The inputs of an operation other than the metadata and the request body: the caller, and the active controller's
 * in-memory state.
 */
export interface ControllerFacts {
  readonly apiVersion: number
  readonly principal: string
  readonly clusterId: string
  readonly registration: ControllerRegistration
  readonly voterIds: readonly number[]
  readonly sessions: BrokerSessions
  readonly clock: Clock
  /** The caller's controller mutation quota; see `MutationQuotas.forRequest`. */
  readonly mutationQuota: (isStrict: boolean) => MutationQuota
  readonly checkConfigs?: ConfigCheck | undefined
  readonly balancer?: BalancerLink | undefined
}

/** The balancer's part in requests. It uses tagged fields, which Apache Kafka's nodes and tools skip. */
export interface BalancerLink {
  /** Receives a broker's heartbeat, and returns the tagged fields of the response. */
  onHeartbeat(image: MetadataImage, request: BrokerHeartbeatRequest): UnknownTag[] | undefined
  report(image: MetadataImage): BalancerReport
}

/** One API of the controller. `api.forwardable` says whether brokers forward it for clients. */
export interface ControllerApi<Request, Response> {
  readonly api: ApiSpec<Request, Response>
  readonly operation: (state: ControllerState, request: Request, facts: ControllerFacts) => Outcome<Response>
  /**
   * Chooses the error for the caller when it is unknown whether the change was committed. By default, `reason` is
   * returned unchanged.
   */
  readonly whenUnknown: ((reason: KafkaError) => KafkaError) | undefined
  /**
   * Adjusts the response to a retried request: an error that only means that the first attempt succeeded becomes a
   * success.
   */
  readonly afterRepeat?: (response: Response, before: MetadataImage) => Response
  /**
   * Converts the request for a controller that serves another API version, if the versions differ by more than added
   * fields.
   */
  readonly inVersion?: (version: number, request: Request) => Request
}

/** The table of all controller APIs. A new API needs only an entry here: `Controller` derives a method from each. */
export const controllerApis = {
  createTopics: {
    ...row(createTopicsApi, withQuota(createTopics, { strictFrom: 6 }), asTimeout),
    afterRepeat: resolveRetriedCreate,
  },
  createPartitions: row(createPartitionsApi, withQuota(createPartitions, { strictFrom: 3 }), asTimeout),
  deleteTopics: {
    ...row(deleteTopicsApi, withQuota(deleteTopics, { strictFrom: 5 }), asTimeout),
    afterRepeat: resolveRetriedDelete,
  },
  alterConfigs: row(alterConfigsApi, byStoredNames(alterConfigs)),
  incrementalAlterConfigs: row(incrementalAlterConfigsApi, byStoredNames(incrementalAlterConfigs)),
  createAcls: row(createAclsApi, createAcls),
  deleteAcls: row(deleteAclsApi, byStoredNames(deleteAcls)),
  electLeaders: row(electLeadersApi, electLeaders, asTimeout),
  alterPartitionReassignments: row(alterPartitionReassignmentsApi, alterPartitionReassignments, asTimeout),
  listPartitionReassignments: row(listPartitionReassignmentsApi, listWithBalancer),
  alterClientQuotas: row(alterClientQuotasApi, byStoredNames(alterClientQuotas)),
  alterUserScramCredentials: row(alterUserScramCredentialsApi, byStoredNames(alterUserScramCredentials), asTimeout),
  createDelegationToken: row(createDelegationTokenApi, createDelegationToken, asTimeout),
  renewDelegationToken: row(renewDelegationTokenApi, renewDelegationToken),
  expireDelegationToken: row(expireDelegationTokenApi, expireDelegationToken, asTimeout),
  updateFeatures: row(updateFeaturesApi, updateFeatures),
  addRaftVoter: row(addRaftVoterApi, handledByQuorum),
  removeRaftVoter: row(removeRaftVoterApi, handledByQuorum),
  describeQuorum: row(describeQuorumApi, handledByQuorum),
  allocateProducerIds: row(allocateProducerIdsApi, (state, request, { clock }) => {
    const change = extensionIn(linkChange, request)
    return change === undefined
      ? allocateProducerIds(state, request, clock.now())
      : changeLink(state, request, change, clock.now())
  }),
  alterPartition: { ...row(alterPartitionApi, alterPartition), inVersion: alterPartitionIn },
  assignReplicasToDirs: row(assignReplicasToDirsApi, assignReplicasToDirs),
  registerController: row(controllerRegistrationApi, registerController),
  registerBroker: row(brokerRegistrationApi, (state, request, { clusterId, sessions, clock }) =>
    registerBroker(state, request, {
      clusterId,
      isAlive: (broker) => sessions.isAlive(broker, clock.monotonicMs()),
    }),
  ),
  brokerHeartbeat: row(brokerHeartbeatApi, heartbeatInSession),
  unregisterController: row(unregisterControllerApi, unregisterController, asTimeout),
  unregisterBroker: row(
    unregisterBrokerApi,
    (state, request, { sessions, clock }) =>
      unregisterBroker(state, request, { isRunning: (broker) => sessions.isRunning(broker, clock.monotonicMs()) }),
    asTimeout,
  ),
}

function row<Request, Response>(
  api: ApiSpec<Request, Response>,
  operation: ControllerApi<Request, Response>['operation'],
  whenUnknown?: (reason: KafkaError) => KafkaError,
): ControllerApi<Request, Response> {
  return { api, operation, whenUnknown }
}

function byStoredNames<Request, Response>(
  operation: ControllerApi<Request, Response>['operation'],
): ControllerApi<Request, Response>['operation'] {
  return (state, request, facts) => operation(state, withStoredNames(request, state.image), facts)
}

/**
 * Passes the caller's mutation quota to an operation. `strictFrom` is the first API version whose clients understand
 * THROTTLING_QUOTA_EXCEEDED.
 */
function withQuota<Request, Response>(
  operation: (state: ControllerState, request: Request, quota: MutationQuota) => Outcome<Response>,
  { strictFrom }: { readonly strictFrom: number },
): ControllerApi<Request, Response>['operation'] {
  return (state, request, facts) => operation(state, request, facts.mutationQuota(facts.apiVersion >= strictFrom))
}

/**
 * A placeholder operation for the APIs that the Raft layer handles. Their requests never reach the controller; see
 * `quorum-requests.ts`.
 */
function handledByQuorum(): never {
  throw new AssertionError("a Raft request reached the controller's operations")
}

/**
 * Turns NOT_CONTROLLER into REQUEST_TIMED_OUT for changes that fail if repeated, such as creating a topic. After
 * NOT_CONTROLLER, a client that talks directly to the controllers would retry on the next controller. If the first
 * attempt had succeeded, the retry would fail, and the client would conclude that the change was not made. After a
 * timeout, the client knows that it must check the outcome.
 */
function asTimeout(reason: KafkaError): KafkaError {
  if (reason.errorName !== 'NOT_CONTROLLER') return reason
  const detail = 'the controller has changed, and it is unknown whether the request was carried out'
  return new KafkaError('REQUEST_TIMED_OUT', detail, { cause: reason })
}

/**
 * Handles a broker heartbeat and updates the broker's in-memory session. If the records then fail to commit, the
 * session is one heartbeat ahead of the log, which is harmless.
 */
function heartbeatInSession(
  state: ControllerState,
  request: BrokerHeartbeatRequest,
  { sessions, clock, balancer }: ControllerFacts,
): Outcome<BrokerHeartbeatResponse> {
  const { brokerId, brokerEpoch } = request
  const { image, replicaLogs } = state
  // Store the log report first, because unfencing the broker can trigger an election that needs it.
  if (image.brokers.get(brokerId)?.epoch === brokerEpoch) {
    replicaLogs?.record(brokerId, brokerEpoch, extensionIn(logEndReport, request))
  }
  let outcome = brokerHeartbeat(state, request, {
    lowestActiveOffset: sessions.lowestActiveOffset(state.image, brokerId),
    controlledShutdownOffset: sessions.controlledShutdownOffset(brokerId),
  })
  if (replicaLogs?.isAwaited && outcome.records.length === 0) {
    replicaLogs.isAwaited = false
    const { records, response } = electUncleanLeaders(state)
    replicaLogs.isAwaited ||= response.hasMore
    outcome = { ...outcome, records }
  }
  sessions.recordHeartbeat({ id: brokerId, epoch: brokerEpoch }, request.currentMetadataOffset, clock.monotonicMs())
  const wasShuttingDown = state.image.brokers.get(brokerId)?.inControlledShutdown ?? false
  if (request.wantShutDown && !wasShuttingDown && !outcome.response.shouldShutDown) {
    sessions.beganControlledShutdown(brokerId, state.nextOffset + outcome.records.length - 1)
  }
  const unknownTags = balancer?.onHeartbeat(state.image, request)
  return unknownTags === undefined ? outcome : { ...outcome, response: { ...outcome.response, unknownTags } }
}

function listWithBalancer(
  state: ControllerState,
  request: ListPartitionReassignmentsRequest,
  { balancer }: ControllerFacts,
): Outcome<ListPartitionReassignmentsResponse> {
  const outcome = listPartitionReassignments(state, request)
  if (balancer === undefined || extensionIn(balancerQuery, request) === undefined) return outcome
  const unknownTags = asExtension(balancerReport, balancer.report(state.image))
  return { ...outcome, response: { ...outcome.response, unknownTags } }
}
