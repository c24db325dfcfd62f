import type { MetadataImage } from '@ottla/metadata'
import type { MutationQuota } from '@ottla/metadata/quota'
import { AssertionError, type Clock } from '@ottla/platform'
import { type ApiSpec, KafkaError } from '@ottla/protocol'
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
  listPartitionReassignmentsApi,
  removeRaftVoterApi,
  renewDelegationTokenApi,
  unregisterBrokerApi,
  updateFeaturesApi,
} from '@ottla/protocol/messages'
import { createAcls, deleteAcls } from '../operations/acls.ts'
import { alterPartition, alterPartitionIn } from '../operations/alter-partition.ts'
import type { BrokerSessions } from '../operations/broker-sessions.ts'
import {
  brokerHeartbeat,
  type ControllerRegistration,
  registerBroker,
  registerController,
  unregisterBroker,
} from '../operations/brokers.ts'
import { alterClientQuotas } from '../operations/client-quotas.ts'
import { alterConfigs, incrementalAlterConfigs } from '../operations/configs.ts'
import { createDelegationToken, expireDelegationToken, renewDelegationToken } from '../operations/delegation-tokens.ts'
import { assignReplicasToDirs } from '../operations/directories.ts'
import { electLeaders } from '../operations/elections.ts'
import { updateFeatures } from '../operations/features.ts'
import type { ControllerState, Outcome } from '../operations/operation.ts'
import { createPartitions } from '../operations/partitions.ts'
import { allocateProducerIds } from '../operations/producer-ids.ts'
import { alterPartitionReassignments, listPartitionReassignments } from '../operations/reassignments.ts'
import { alterUserScramCredentials } from '../operations/scram-credentials.ts'
import { createTopics, deleteTopics } from '../operations/topics.ts'
import { withStoredNames } from './overlong-strings.ts'
import { createdBefore, deletedBefore } from './retried-topic-requests.ts'

/** What the active controller knows beside the log, and of the request beside its body. */
export interface ControllerFacts {
  readonly apiVersion: number
  readonly principal: string
  readonly clusterId: string
  readonly registration: ControllerRegistration
  readonly sessions: BrokerSessions
  readonly clock: Clock
  /** Of the caller; see `MutationQuotas.forRequest`. */
  readonly mutationQuota: (isStrict: boolean) => MutationQuota
}

/** One API of the controller. Whether a broker forwards it for a client is a fact of `api`. */
export interface ControllerApi<Request, Response> {
  readonly api: ApiSpec<Request, Response>
  readonly operation: (state: ControllerState, request: Request, facts: ControllerFacts) => Outcome<Response>
  /** What the caller hears where it is unknown whether its change will be in the log; by default the reason itself. */
  readonly whenUnknown: ((reason: KafkaError) => KafkaError) | undefined
  /** Of a request that was asked twice: what the second controller refuses because the first had done it is done. */
  readonly afterRepeat?: (response: Response, before: MetadataImage) => Response
  /** What a node sends to a controller of another version, where the fields differ by more than their presence. */
  readonly inVersion?: (version: number, request: Request) => Request
}

/** All that the controller can be asked for. A row here is all that a new API needs: `Controller` has a method for each. */
export const controllerApis = {
  createTopics: {
    ...row(createTopicsApi, withQuota(createTopics, { strictFrom: 6 }), notAgain),
    afterRepeat: createdBefore,
  },
  createPartitions: row(createPartitionsApi, withQuota(createPartitions, { strictFrom: 3 }), notAgain),
  deleteTopics: {
    ...row(deleteTopicsApi, withQuota(deleteTopics, { strictFrom: 5 }), notAgain),
    afterRepeat: deletedBefore,
  },
  alterConfigs: row(alterConfigsApi, byStoredNames(alterConfigs)),
  incrementalAlterConfigs: row(incrementalAlterConfigsApi, byStoredNames(incrementalAlterConfigs)),
  createAcls: row(createAclsApi, createAcls),
  deleteAcls: row(deleteAclsApi, byStoredNames(deleteAcls)),
  electLeaders: row(electLeadersApi, electLeaders, notAgain),
  alterPartitionReassignments: row(alterPartitionReassignmentsApi, alterPartitionReassignments, notAgain),
  listPartitionReassignments: row(listPartitionReassignmentsApi, listPartitionReassignments),
  alterClientQuotas: row(alterClientQuotasApi, byStoredNames(alterClientQuotas)),
  alterUserScramCredentials: row(alterUserScramCredentialsApi, byStoredNames(alterUserScramCredentials), notAgain),
  createDelegationToken: row(createDelegationTokenApi, createDelegationToken, notAgain),
  renewDelegationToken: row(renewDelegationTokenApi, renewDelegationToken),
  expireDelegationToken: row(expireDelegationTokenApi, expireDelegationToken, notAgain),
  updateFeatures: row(updateFeaturesApi, updateFeatures),
  addRaftVoter: row(addRaftVoterApi, ofQuorum),
  removeRaftVoter: row(removeRaftVoterApi, ofQuorum),
  describeQuorum: row(describeQuorumApi, ofQuorum),
  allocateProducerIds: row(allocateProducerIdsApi, allocateProducerIds),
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
  unregisterBroker: row(
    unregisterBrokerApi,
    (state, request, { sessions, clock }) =>
      unregisterBroker(state, request, { isRunning: (broker) => sessions.isRunning(broker, clock.monotonicMs()) }),
    notAgain,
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

/** `strictFrom` is the first version of the API whose clients know THROTTLING_QUOTA_EXCEEDED. */
function withQuota<Request, Response>(
  operation: (state: ControllerState, request: Request, quota: MutationQuota) => Outcome<Response>,
  { strictFrom }: { readonly strictFrom: number },
): ControllerApi<Request, Response>['operation'] {
  return (state, request, facts) => operation(state, request, facts.mutationQuota(facts.apiVersion >= strictFrom))
}

/** The quorum answers these before they come to the controller, as `quorum-requests.ts` says. */
function ofQuorum(): never {
  throw new AssertionError('a question for the quorum has come to the controller')
}

/**
 * For changes that are refused the second time, such as the creation of a topic, and for clients that ask a controller without a broker in
 * between. NOT_CONTROLLER would have such a client ask the
 * next controller by itself, and take the answer for that to the first request; a timeout is the caller's to look into.
 */
function notAgain(reason: KafkaError): KafkaError {
  if (reason.errorName !== 'NOT_CONTROLLER') return reason
  const detail = 'the controller has changed, and it is unknown whether the request was carried out'
  return new KafkaError('REQUEST_TIMED_OUT', detail, { cause: reason })
}

/** Soft state: a group that fails to be written leaves it ahead of the log by one heartbeat, which is harmless. */
function heartbeatInSession(
  state: ControllerState,
  request: BrokerHeartbeatRequest,
  { sessions, clock }: ControllerFacts,
): Outcome<BrokerHeartbeatResponse> {
  const { brokerId, brokerEpoch } = request
  const outcome = brokerHeartbeat(state, request, {
    lowestActiveOffset: sessions.lowestActiveOffset(state.image, brokerId),
    controlledShutdownOffset: sessions.controlledShutdownOffset(brokerId),
  })
  sessions.heard({ id: brokerId, epoch: brokerEpoch }, request.currentMetadataOffset, clock.monotonicMs())
  const wasShuttingDown = state.image.brokers.get(brokerId)?.inControlledShutdown ?? false
  if (request.wantShutDown && !wasShuttingDown && !outcome.response.shouldShutDown) {
    sessions.beganControlledShutdown(brokerId, state.nextOffset + outcome.records.length - 1)
  }
  return outcome
}
