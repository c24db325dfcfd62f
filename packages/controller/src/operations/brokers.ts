import {
  type BrokerImage,
  type EndpointImage,
  featureEntries,
  hasControllerRegistration,
  hasCordonedDirectories,
  hasDirectories,
  isOnline,
  LINKS_FEATURE,
  type MetadataImage,
  type MetadataRecord,
  MetadataVersion,
  metadataRecord,
  metadataVersionOf,
  recordVersions,
  registeredFeatures,
} from '@ottla/metadata'
import { pushAll } from '@ottla/platform'
import { errorCodes, extensionIn, KafkaError, type Uuid, ZERO_UUID } from '@ottla/protocol'
import { fenceCondition } from '@ottla/protocol/internal'
import {
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
  type ControllerRegistrationRequest,
  type ControllerRegistrationResponse,
  controllerRegistrationRequest,
  controllerRegistrationResponse,
  type UnregisterBrokerRequest,
  type UnregisterBrokerResponse,
  type UnregisterControllerRequest,
  type UnregisterControllerResponse,
} from '@ottla/protocol/messages'
import { rejectLinkedBroker } from './link-guards.ts'
import type { ControllerState, Outcome } from './operation.ts'
import { canBrokerLead, electionSettings, NO_LEADER, partitionChanges } from './replicas/partition-change.ts'

export interface RegistrationRules {
  readonly clusterId: string
  /** Whether a registered broker still sends heartbeats, so that its id is taken. */
  readonly isAlive: (broker: BrokerImage) => boolean
}

/**
 * Registers a broker as fenced. The broker epoch of a new incarnation is the offset of this operation's first record.
 * If the request does not name the previous broker epoch, the previous shutdown was unclean. The broker's replicas may
 * then have lost unsynced records, so they are first removed from the ISR and ELR.
 */
export function registerBroker(
  state: ControllerState,
  request: BrokerRegistrationRequest,
  rules: RegistrationRules,
): Outcome<BrokerRegistrationResponse> {
  const { image } = state
  checkRegistration(image, request, rules)
  if (!request.features.some(({ name }) => name === LINKS_FEATURE)) rejectLinkedBroker(image, request.brokerId)
  const existing = image.brokers.get(request.brokerId)
  const isNewIncarnation = existing?.incarnationId !== request.incarnationId
  if (existing !== undefined && isNewIncarnation && rules.isAlive(existing)) {
    throw new KafkaError(
      'DUPLICATE_BROKER_REGISTRATION',
      `broker ${request.brokerId} is already registered by a running process (incarnation ${existing.incarnationId})`,
    )
  }
  const brokerEpoch = isNewIncarnation ? state.nextOffset : existing.epoch
  const records: MetadataRecord[] = []
  if (existing !== undefined && isNewIncarnation) {
    const isClean = request.previousBrokerEpoch === existing.epoch
    pushAll(records, leaveRecords(state, request.brokerId, isClean ? 'leavingIsr' : 'uncleanShutdown'))
  }
  records.push(
    metadataRecord('registerBroker', recordVersions.registerBroker(image.features), {
      brokerId: request.brokerId,
      incarnationId: request.incarnationId,
      brokerEpoch,
      endPoints: request.listeners.map(({ name, host, port, securityProtocol }) => ({
        name,
        host,
        port,
        securityProtocol,
      })),
      features: request.features.map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
        name,
        minSupportedVersion,
        maxSupportedVersion,
      })),
      rack: request.rack,
      fenced: isNewIncarnation ? true : existing.isFenced,
      inControlledShutdown: isNewIncarnation ? false : existing.inControlledShutdown,
      ...(hasDirectories(image.features) ? { logDirs: [...request.logDirs] } : {}),
    }),
  )
  return { records, response: { throttleTimeMs: 0, errorCode: 0, brokerEpoch } }
}

function checkRegistration(image: MetadataImage, request: BrokerRegistrationRequest, rules: RegistrationRules): void {
  if (request.clusterId !== rules.clusterId) {
    throw new KafkaError(
      'INCONSISTENT_CLUSTER_ID',
      `broker ${request.brokerId} belongs to cluster ${request.clusterId}, but this is cluster ${rules.clusterId}`,
    )
  }
  if (request.incarnationId === ZERO_UUID) {
    throw new KafkaError('INVALID_REQUEST', `broker ${request.brokerId} has no incarnation id`)
  }
  if (hasDirectories(image.features)) {
    if (request.logDirs.length === 0) {
      throw new KafkaError('INVALID_REGISTRATION', `broker ${request.brokerId} names no log directory`)
    }
    if (new Set(request.logDirs).size !== request.logDirs.length) {
      throw new KafkaError('INVALID_REGISTRATION', `broker ${request.brokerId} names a log directory twice`)
    }
    for (const other of image.brokers.values()) {
      const shared = other.directoryIds.find((id) => other.id !== request.brokerId && request.logDirs.includes(id))
      if (shared !== undefined) {
        throw new KafkaError('INVALID_REGISTRATION', `log directory ${shared} belongs to broker ${other.id}`)
      }
    }
  }
  for (const [name, level] of image.features) {
    const range = request.features.find((feature) => feature.name === name)
    const isSupported = range !== undefined && range.minSupportedVersion <= level && level <= range.maxSupportedVersion
    if (!isSupported) {
      throw new KafkaError(
        'UNSUPPORTED_VERSION',
        `broker ${request.brokerId} does not support the finalized level ${level} of ${name}`,
      )
    }
  }
}

export interface HeartbeatRules {
  /** The lowest metadata offset that the other unfenced brokers have reached. */
  readonly lowestActiveOffset: number
  /** The metadata offset at which the broker's controlled shutdown began, or undefined if it has not. */
  readonly controlledShutdownOffset: number | undefined
}

/**
 * Handles a heartbeat, which moves a broker between these states:
 *
 *   fenced              -> unfenced, once it has seen its own registration
 *   unfenced            -> fenced, if it asks to be fenced
 *   unfenced            -> in controlled shutdown, if it asks to stop; its leaderships move to other brokers
 *   controlled shutdown -> fenced, once it leads no partition and all brokers have seen that; then it may stop
 */
export function brokerHeartbeat(
  state: ControllerState,
  request: BrokerHeartbeatRequest,
  rules: HeartbeatRules,
): Outcome<BrokerHeartbeatResponse> {
  const broker = registeredBroker(state.image, request.brokerId, request.brokerEpoch)
  const records: MetadataRecord[] = []
  const next = nextStatus(state, broker, request, rules)
  const offline = request.offlineLogDirs.filter((id) => broker.directoryIds.includes(id))
  if (offline.length > 0) pushAll(records, directoriesOfflineRecords(state, broker, offline))
  pushAll(records, cordonedRecords(state, broker, request.cordonedLogDirs))
  if (next === 'unfenced' && broker.isFenced) {
    // The image does not yet reflect the directories that this heartbeat reports as offline.
    const directoryIds = broker.directoryIds.filter((id) => !offline.includes(id))
    pushAll(records, unfenceRecords(state, { ...broker, directoryIds }))
  }
  if (next === 'controlled-shutdown' && !broker.inControlledShutdown) {
    pushAll(records, controlledShutdownRecords(state, broker))
  }
  const isFenced = next === 'fenced' || next === 'stop'
  if (isFenced && !broker.isFenced) pushAll(records, fenceRecords(state, broker))
  return {
    records,
    response: {
      throttleTimeMs: 0,
      errorCode: 0,
      isCaughtUp: request.currentMetadataOffset >= broker.epoch,
      isFenced,
      shouldShutDown: next === 'stop',
    },
  }
}

/** Returns the broker's registration. Throws if it is missing or has another epoch, which fences stale processes. */
export function registeredBroker(image: MetadataImage, id: number, epoch: number): BrokerImage {
  const broker = image.brokers.get(id)
  if (broker === undefined) throw new KafkaError('BROKER_ID_NOT_REGISTERED', `broker ${id} is not registered`)
  if (broker.epoch !== epoch) {
    throw new KafkaError(
      'STALE_BROKER_EPOCH',
      `broker ${id} is at epoch ${broker.epoch}, but the request has epoch ${epoch}`,
    )
  }
  return broker
}

type BrokerStatus = 'fenced' | 'unfenced' | 'controlled-shutdown' | 'stop'

function nextStatus(
  state: ControllerState,
  broker: BrokerImage,
  request: BrokerHeartbeatRequest,
  rules: HeartbeatRules,
): BrokerStatus {
  if (broker.isFenced) {
    if (request.wantShutDown) return 'stop'
    return !request.wantFence && request.currentMetadataOffset >= broker.epoch ? 'unfenced' : 'fenced'
  }
  if (request.wantFence && mayFence(state.image, request)) return request.wantShutDown ? 'stop' : 'fenced'
  if (!broker.inControlledShutdown) return request.wantShutDown ? 'controlled-shutdown' : 'unfenced'
  const isKnownToAll = rules.lowestActiveOffset >= (rules.controlledShutdownOffset ?? 0)
  return isKnownToAll && !leadsAny(state.image, broker.id) ? 'stop' : 'controlled-shutdown'
}

/** Of two brokers that step aside at the same time, each relies on the other, so only the first one may go. */
function mayFence({ brokers }: MetadataImage, request: BrokerHeartbeatRequest): boolean {
  const { liveBrokerIds = [] } = extensionIn(fenceCondition, request) ?? {}
  return liveBrokerIds.every((id) => brokers.get(id)?.isFenced === false)
}

function leadsAny(image: MetadataImage, brokerId: number): boolean {
  for (const topic of image.topicsById.values()) {
    if (topic.partitions.some((partition) => partition.leader === brokerId)) return true
  }
  return false
}

/**
 * Removes the registration of a decommissioned broker. A running broker is rejected, because it would lose its
 * partitions until it is restarted.
 */
export function unregisterBroker(
  state: ControllerState,
  { brokerId }: UnregisterBrokerRequest,
  { isRunning }: { readonly isRunning: (broker: BrokerImage) => boolean },
): Outcome<UnregisterBrokerResponse> {
  const broker = state.image.brokers.get(brokerId)
  if (broker === undefined) {
    return notUnregistered(errorCodes.BROKER_ID_NOT_REGISTERED, `broker ${brokerId} is not registered`)
  }
  if (isRunning(broker)) {
    return notUnregistered(errorCodes.INVALID_REQUEST, `broker ${brokerId} is running and must be stopped first`)
  }
  return {
    records: [
      ...leaveRecords(state, brokerId, 'leavingIsr'),
      metadataRecord('unregisterBroker', 0, { brokerId, brokerEpoch: broker.epoch }),
    ],
    response: { throttleTimeMs: 0, errorCode: errorCodes.NONE, errorMessage: '' },
  }
}

/** Fences a broker whose session has expired. */
export function fenceSilentBroker(state: ControllerState, id: number, epoch: number): Outcome<void> {
  const broker = state.image.brokers.get(id)
  const isCurrent = broker !== undefined && broker.epoch === epoch && !broker.isFenced
  return { records: isCurrent ? fenceRecords(state, broker) : [], response: undefined }
}

function fenceRecords(state: ControllerState, broker: BrokerImage): MetadataRecord[] {
  return [...leaveRecords(state, broker.id, 'leavingIsr'), registrationChange(broker, { fenced: 1 })]
}

function controlledShutdownRecords(state: ControllerState, broker: BrokerImage): MetadataRecord[] {
  return [registrationChange(broker, { inControlledShutdown: 1 }), ...leaveRecords(state, broker.id, 'leavingIsr')]
}

function unfenceRecords(state: ControllerState, broker: BrokerImage): MetadataRecord[] {
  const unfenced = { ...broker, isFenced: false }
  const change = {
    ...electionSettings(state.image, state.config, state.replicaLogs),
    canLead: (id: number, directory: Uuid) =>
      canBrokerLead(id === broker.id ? unfenced : state.image.brokers.get(id), directory),
  }
  return [
    registrationChange(broker, { fenced: -1 }),
    ...partitionChanges(state.image, change, (topic, index) => topic.partitions[index]!.leader === NO_LEADER),
  ]
}

/** Returns the partition changes that remove a departing broker from its leaderships and ISRs. */
function leaveRecords(state: ControllerState, id: number, how: 'leavingIsr' | 'uncleanShutdown'): MetadataRecord[] {
  const change = {
    ...electionSettings(state.image, state.config, state.replicaLogs),
    canLead: (other: number, directory: Uuid) =>
      other !== id && canBrokerLead(state.image.brokers.get(other), directory),
    [how]: id,
  }
  return partitionChanges(state.image, change, (topic, index) => {
    const { isr, leader, eligibleLeaderReplicas } = topic.partitions[index]!
    return isr.includes(id) || leader === id || eligibleLeaderReplicas.includes(id)
  })
}

function directoriesOfflineRecords(
  state: ControllerState,
  broker: BrokerImage,
  offline: readonly Uuid[],
): MetadataRecord[] {
  const online = broker.directoryIds.filter((id) => !offline.includes(id))
  const change = {
    ...electionSettings(state.image, state.config, state.replicaLogs),
    leavingIsr: broker.id,
    canLead: (id: number, directory: Uuid) =>
      canBrokerLead(state.image.brokers.get(id), directory) && (id !== broker.id || isOnline(online, directory)),
  }
  return [
    registrationChange(broker, { logDirs: online }),
    ...partitionChanges(state.image, change, (topic, index) => {
      const { replicas, directories } = topic.partitions[index]!
      const place = replicas.indexOf(broker.id)
      return place >= 0 && offline.includes(directories[place]!)
    }),
  ]
}

function cordonedRecords(
  state: ControllerState,
  broker: BrokerImage,
  cordoned: readonly Uuid[] | null,
): MetadataRecord[] {
  if (cordoned === null || !hasCordonedDirectories(state.image.features)) return []
  const isSame =
    cordoned.length === broker.cordonedDirectoryIds.length &&
    cordoned.every((id) => broker.cordonedDirectoryIds.includes(id))
  return isSame ? [] : [registrationChange(broker, { cordonedLogDirs: [...cordoned] })]
}

interface RegistrationChange {
  readonly fenced?: number
  readonly inControlledShutdown?: number
  readonly logDirs?: Uuid[]
  readonly cordonedLogDirs?: Uuid[]
}

function registrationChange(broker: BrokerImage, change: RegistrationChange): MetadataRecord {
  const version = recordVersions.brokerRegistrationChange(change)
  return metadataRecord('brokerRegistrationChange', version, {
    brokerId: broker.id,
    brokerEpoch: broker.epoch,
    ...change,
  })
}

export interface ControllerRegistration {
  readonly controllerId: number
  readonly incarnationId: Uuid
  readonly endpoints: readonly EndpointImage[]
}

/** Records a controller's endpoints and supported feature levels (KIP-919). */
export function registerController(
  state: ControllerState,
  { listeners, ...registration }: ControllerRegistrationRequest,
): Outcome<ControllerRegistrationResponse> {
  const isSupported = hasControllerRegistration(state.image.features)
  const record = metadataRecord('registerController', 0, { ...registration, endPoints: listeners })
  return { records: isSupported ? [record] : [], response: controllerRegistrationResponse.create({}) }
}

/** Forgets a controller that has left the cluster, so that its supported levels no longer hold back an upgrade. */
export function unregisterController(
  { image }: ControllerState,
  { controllerId }: UnregisterControllerRequest,
  { registration, voterIds }: { readonly registration: ControllerRegistration; readonly voterIds: readonly number[] },
): Outcome<UnregisterControllerResponse> {
  if (controllerId === registration.controllerId)
    return notUnregistered(
      errorCodes.INVALID_REQUEST,
      `Controller ${controllerId} is active, and cannot be unregistered.`,
    )
  if (voterIds.includes(controllerId))
    return notUnregistered(
      errorCodes.INVALID_REQUEST,
      `Controller ${controllerId} is a voter. Remove it from the quorum before you unregister it.`,
    )
  if (metadataVersionOf(image.features) < MetadataVersion.V4_4)
    return notUnregistered(
      errorCodes.UNSUPPORTED_VERSION,
      'Unregistering a controller needs metadata.version 4.4-IV2 or later.',
    )
  if (!image.controllers.has(controllerId))
    return notUnregistered(
      errorCodes.CONTROLLER_ID_NOT_REGISTERED,
      `Controller ID ${controllerId} is not currently registered.`,
    )
  const response = { throttleTimeMs: 0, errorCode: 0, errorMessage: '' }
  return { records: [metadataRecord('unregisterController', 0, { controllerId })], response }
}

/** The error is returned, because the message of a thrown one does not reach the client. */
function notUnregistered(errorCode: number, errorMessage: string) {
  return { records: [], response: { throttleTimeMs: 0, errorCode, errorMessage } }
}

/** Builds the request with which a controller registers with the active controller. */
export function registrationRequest(registration: ControllerRegistration): ControllerRegistrationRequest {
  const { endpoints, ...who } = registration
  const listeners = endpoints.map((endpoint) => ({ ...endpoint }))
  return controllerRegistrationRequest.create({ ...who, listeners, features: featureEntries(registeredFeatures()) })
}

/** Builds the registration record that the active controller writes for itself. */
export function controllerRecord(registration: ControllerRegistration): MetadataRecord {
  return metadataRecord('registerController', 0, {
    controllerId: registration.controllerId,
    incarnationId: registration.incarnationId,
    endPoints: registration.endpoints.map((endpoint) => ({ ...endpoint })),
    features: featureEntries(registeredFeatures()),
  })
}
