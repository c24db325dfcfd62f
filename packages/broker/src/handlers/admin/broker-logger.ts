import { configOperations, configSources, type DescribedSetting } from '@ottla/broker-config'
import { KafkaError } from '@ottla/protocol'
import type { IncrementalAlterConfigsRequest } from '@ottla/protocol/messages'
import { type LevelName, levelNames, loggerNames, ROOT_LOGGER } from '../../instruments/log-levels.ts'
import type { NodeContext } from '../../server/context.ts'

type Resource = IncrementalAlterConfigsRequest['resources'][number]

/** Whether a resource name is the given broker id, allowing a sign or leading zeros. */
export function isBrokerId(resourceName: string, brokerId: number): boolean {
  return /^[+-]?\d+$/.test(resourceName) && Number(resourceName) === brokerId
}

/** Describes this node's logger levels as configs. Returns all loggers if `names` is null. */
export function describeLoggers(
  resourceName: string,
  names: readonly string[] | null,
  context: NodeContext,
): DescribedSetting[] {
  rejectOtherLogger(resourceName, context)
  const { logLevels } = context.access.cluster('DESCRIBE_CONFIGS')
  return loggerNames
    .filter((name) => names === null || names.includes(name))
    .map((name) => ({
      name,
      value: logLevels.levelOf(name),
      isReadOnly: false,
      isSensitive: false,
      isDefault: false,
      source: configSources.dynamicBrokerLogger,
      type: 0,
      documentation: 'The lowest level that this logger writes.',
      synonyms: [],
    }))
}

/** Applies all level changes of the resource, or throws and applies none. The levels last until the node stops. */
export function alterLoggers({ resourceName, configs }: Resource, validateOnly: boolean, context: NodeContext): void {
  rejectOtherLogger(resourceName, context)
  const { logLevels, logger } = context.access.cluster('ALTER_CONFIGS')
  const levels = new Map(configs.map((change) => [change.name, levelAfter(change)]))
  if (levels.size < configs.length) throw new KafkaError('INVALID_REQUEST', 'a logger is in the request twice')
  if (validateOnly) return
  for (const [name, level] of levels) {
    logger.info(
      { name, newLevel: level ?? 'inherited', principal: context.principal },
      'changing the level of a logger',
    )
    logLevels.set(name, level)
  }
}

function levelAfter({ name, configOperation, value }: Resource['configs'][number]): LevelName | undefined {
  if (configOperation !== configOperations.set && configOperation !== configOperations.delete) {
    throw new KafkaError('INVALID_REQUEST', 'the level of a logger can only be set or deleted')
  }
  if (!loggerNames.includes(name)) {
    throw new KafkaError('INVALID_CONFIG', `there is no logger ${name}, only ${loggerNames.join(', ')}`)
  }
  if (configOperation === configOperations.delete) {
    if (name === ROOT_LOGGER) throw new KafkaError('INVALID_REQUEST', 'the level of the root logger cannot be deleted')
    return undefined
  }
  if (value === null) throw new KafkaError('INVALID_REQUEST', `null is not a valid level for ${name}`)
  const level = levelNames.find((known) => known === value)
  if (level !== undefined) return level
  throw new KafkaError('INVALID_CONFIG', `${value} is not a valid level for ${name}; use ${levelNames.join(', ')}`)
}

/** Throws if the resource is another node, because each node manages only its own loggers. */
function rejectOtherLogger(resourceName: string, { broker }: NodeContext): void {
  if (!isBrokerId(resourceName, broker.brokerId)) {
    throw new KafkaError(
      'INVALID_REQUEST',
      `the request is for broker '${resourceName}', but was sent to broker ${broker.brokerId}`,
    )
  }
}
