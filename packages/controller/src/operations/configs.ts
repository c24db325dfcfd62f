import {
  applyIncremental,
  applyReplacing,
  type ConfigChanges,
  type ConfigOutcome,
  type ConfigScope,
  type ConfigTarget,
} from '@ottla/broker-config'
import {
  BALANCER_STATE,
  ConfigResourceType,
  configKey,
  isElrEnabled,
  MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
} from '@ottla/metadata'
import { pushAll } from '@ottla/platform'
import { errorCodes, isOverlongString, KafkaError, STRING_BYTES_MAX } from '@ottla/protocol'
import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '@ottla/protocol/messages'
import { isLinkedSetting, rejectIfLinked } from './link-guards.ts'
import { type ControllerState, type Outcome, requestOutcome } from './operation.ts'
import { canBrokerLead, electionSettings, partitionChanges } from './replicas/partition-change.ts'
import { topicNameProblem } from './topic-name.ts'
import { checkConfigPolicy } from './topic-policy.ts'

const MIN_INSYNC_REPLICAS = 'min.insync.replicas'
const NO_SETTINGS: ReadonlyMap<string, string> = new Map()

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
  readonly configs: readonly { readonly name: string }[]
}

/** Throws a `KafkaError` if the caller may not make a change to a resource that has the settings `own`. */
export type ConfigCheck = (
  resource: { readonly resourceType: number },
  change: { readonly own: ReadonlyMap<string, string>; readonly apply: (target: ConfigTarget) => ConfigOutcome },
) => void

interface Caller {
  readonly checkConfigs?: ConfigCheck | undefined
}

/** Handles IncrementalAlterConfigs. Each resource is changed atomically and independently of the others. */
export function incrementalAlterConfigs(
  state: ControllerState,
  request: IncrementalAlterConfigsRequest,
  caller: Caller = {},
): Outcome<IncrementalAlterConfigsResponse> {
  return alterEach(state, request, caller, (target, { configs }) =>
    applyIncremental(
      target,
      configs.map(({ name, configOperation, value }) => ({ name, operation: configOperation, value })),
    ),
  )
}

/** Handles AlterConfigs, which replaces all settings of each resource. */
export function alterConfigs(
  state: ControllerState,
  request: AlterConfigsRequest,
  caller: Caller = {},
): Outcome<AlterConfigsResponse> {
  return alterEach(state, request, caller, (target, { configs }) => applyReplacing(target, configs))
}

function alterEach<Altered extends Resource>(
  state: ControllerState,
  request: { readonly resources: readonly Altered[]; readonly validateOnly: boolean },
  { checkConfigs }: Caller,
  apply: (target: ConfigTarget, resource: Altered) => ConfigOutcome,
): Outcome<AlterConfigsResponse> {
  const { image, config } = state
  const counts = new Map<string, number>()
  for (const { resourceType, resourceName } of request.resources) {
    const key = configKey(resourceType, resourceName)
    counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  const records: MetadataRecord[] = []
  const responses = request.resources.map((resource) => {
    const { resourceType, resourceName } = resource
    const key = configKey(resourceType, resourceName)
    const result = { resourceType, resourceName }
    try {
      if (counts.get(key)! > 1) throw new KafkaError('INVALID_REQUEST', 'the resource is in the request twice')
      const scope = scopeOf(image, resource)
      const current = image.configs.get(key) ?? NO_SETTINGS
      const isOtherNode =
        scope === 'broker' ? resourceName !== String(config.nodeId) : !config.processRoles.includes('broker')
      const outcome = apply({ scope, broker: config, current, isOtherNode }, resource)
      if ('errorName' in outcome) throw new KafkaError(outcome.errorName, outcome.errorMessage)
      checkConfigs?.(resource, { own: current, apply: () => outcome })
      checkMinInsyncReplicasChange(image, scope, outcome.changes)
      rejectOverlongValues(current, outcome.changes)
      if (scope === 'topic') rejectLinkedChanges(image, resourceName, current, outcome.changes)
      if (scope === 'topic') checkConfigPolicy(config, resourceName, withChanges(current, outcome.changes), current)
      if (scope === 'all-brokers') pushAll(records, takeRatesFromBalancer(image, resource))
      for (const [name, value] of outcome.changes) {
        records.push(metadataRecord('config', 0, { resourceType, resourceName, name, value }))
      }
      return { ...result, errorCode: errorCodes.NONE, errorMessage: null }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return { ...result, errorCode: error.code, errorMessage: error.message }
    }
  })
  const all = [...records, ...minInsyncReplicasRecords(state, records)]
  return requestOutcome(all, { throttleTimeMs: 0, responses }, request)
}

function rejectLinkedChanges(
  image: MetadataImage,
  topic: string,
  current: ReadonlyMap<string, string>,
  changes: ConfigChanges,
): void {
  for (const [name, value] of changes) {
    if (isLinkedSetting(name) && value !== (current.get(name) ?? null)) rejectIfLinked(image, topic, name)
  }
}

function withChanges(current: ReadonlyMap<string, string>, changes: ConfigChanges): Map<string, string> {
  const after = new Map(current)
  for (const [name, value] of changes) {
    if (value === null) after.delete(name)
    else after.set(name, value)
  }
  return after
}

/**
 * Returns the records that make the cluster-wide throttle rates in a request the operator's, if the balancer had set
 * them. The balancer then leaves them in place when its moves end, even if the operator chose the same value.
 */
function takeRatesFromBalancer(image: MetadataImage, { configs }: Resource): MetadataRecord[] {
  return configs
    .map(({ name }) => BALANCER_STATE.ratePrefix + name)
    .filter((name) => image.configs.get(BALANCER_STATE.key)?.has(name))
    .map((name) => metadataRecord('config', 0, { ...BALANCER_STATE.resource, name, value: null }))
}

/**
 * Rejects a config value above the string size limit. A list config can grow past the limit through several APPEND
 * operations that are each within it.
 */
function rejectOverlongValues(current: ReadonlyMap<string, string>, changes: ConfigChanges): void {
  for (const [name, value] of changes) {
    if (value === null || value === current.get(name) || !isOverlongString(value)) continue
    throw new KafkaError('INVALID_CONFIG', `the value of ${name} would be longer than ${STRING_BYTES_MAX} bytes`)
  }
}

/** Returns the config scope of a resource. Throws if the resource is invalid or does not exist. */
function scopeOf(image: MetadataImage, { resourceType, resourceName }: Resource): ConfigScope {
  switch (resourceType) {
    case ConfigResourceType.TOPIC: {
      if (resourceName === '') throw new KafkaError('INVALID_REQUEST', 'the name of the topic is empty')
      const problem = topicNameProblem(resourceName)
      if (problem !== undefined) throw new KafkaError('INVALID_TOPIC_EXCEPTION', problem)
      if (image.topicsByName.has(resourceName)) return 'topic'
      throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `there is no topic ${resourceName}`)
    }
    case ConfigResourceType.BROKER:
      if (resourceName === '') return 'all-brokers'
      if (!/^\d+$/.test(resourceName)) {
        throw new KafkaError('INVALID_REQUEST', `a broker id must be a number, not '${resourceName}'`)
      }
      if (image.brokers.has(Number(resourceName)) || image.controllers.has(Number(resourceName))) return 'broker'
      throw new KafkaError('BROKER_ID_NOT_REGISTERED', `node ${resourceName} is not registered`)
    case ConfigResourceType.CLIENT_METRICS:
    case ConfigResourceType.GROUP:
      if (resourceName === '') throw new KafkaError('INVALID_REQUEST', 'the name of the resource is empty')
      return resourceType === ConfigResourceType.GROUP ? 'group' : 'client-metrics'
    default:
      throw new KafkaError('INVALID_REQUEST', `resources of type ${resourceType} have no settings to alter`)
  }
}

/**
 * With ELR enabled, `min.insync.replicas` determines which replicas are eligible to lead. It therefore cannot be set
 * per broker, and the cluster-wide value cannot be deleted.
 */
function checkMinInsyncReplicasChange(image: MetadataImage, scope: ConfigScope, changes: ConfigChanges): void {
  if (!isElrEnabled(image.features) || !changes.has(MIN_INSYNC_REPLICAS)) return
  if (scope === 'all-brokers' && changes.get(MIN_INSYNC_REPLICAS) === null) {
    throw new KafkaError(
      'INVALID_CONFIG',
      `the cluster's ${MIN_INSYNC_REPLICAS} cannot be removed while eligible leader replicas are enabled`,
    )
  }
  if (scope === 'broker') {
    throw new KafkaError(
      'INVALID_CONFIG',
      `${MIN_INSYNC_REPLICAS} cannot be set for one broker while eligible leader replicas are enabled`,
    )
  }
}

/**
 * Returns the records of `min.insync.replicas.follow.file`. Only a change of the file counts, so that a controller
 * failover does not undo a value that an operator has set during an outage.
 */
export function followMinInsyncReplicas(state: ControllerState): MetadataRecord[] {
  const { image, config } = state
  if (!config.minInsyncReplicasFollowFile) return []
  const inFile = state.configIn({ ...image, configs: new Map() }).minInsyncReplicas
  const last = config.minInsyncReplicasLastFileValue
  if (last === inFile) return []
  const stored = config.layers.dynamicDefault.get(MIN_INSYNC_REPLICAS)
  const isReplaced = stored !== undefined && (last !== undefined || Number(stored) < inFile)
  const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '' }
  const records = ['min.insync.replicas.last.file.value', ...(isReplaced ? [MIN_INSYNC_REPLICAS] : [])].map((name) =>
    metadataRecord('config', 0, { ...resource, name, value: String(inFile) }),
  )
  return [...records, ...minInsyncReplicasRecords(state, records)]
}

/**
 * Returns the partition changes that clear the eligible leader replicas (ELR) of partitions that no longer need them
 * after `min.insync.replicas` is lowered.
 */
function minInsyncReplicasRecords(state: ControllerState, records: readonly MetadataRecord[]): MetadataRecord[] {
  const isChanged = records.some(({ kind, value }) => kind === 'config' && value.name === MIN_INSYNC_REPLICAS)
  if (!isChanged || !isElrEnabled(state.image.features)) return []
  const delta = new MetadataDelta(state.image)
  for (const record of records) delta.replay(record)
  const image = delta.image(state.image)
  const change = {
    ...electionSettings(image, state.configIn(image), state.replicaLogs),
    canLead: (id: number, directory: string) => canBrokerLead(image.brokers.get(id), directory),
  }
  return partitionChanges(image, change, (topic, index) => topic.partitions[index]!.eligibleLeaderReplicas.length > 0)
}
