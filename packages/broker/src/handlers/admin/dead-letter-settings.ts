import type { ConfigOutcome, ConfigTarget } from '@ottla/broker-config'
import type { ControllerContext } from '@ottla/controller'
import { ConfigResourceType, isReservedTopic } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import { resolveShareGroupConfig } from '../../coordinator/share-group-config.ts'
import type { NodeContext } from '../../server/context.ts'
import { controllerContext } from '../controller/controller-context.ts'

/**
 * Throws a `KafkaError` unless a caller that sets a dead letter topic, or enables copying records to it, has WRITE on
 * that topic. The check is needed because the broker writes dead letters with its own permissions. Other validation is
 * left to the controller.
 */
export function authorizeDeadLetters(
  { resourceType }: { readonly resourceType: number },
  { access, broker: { config } }: NodeContext,
  {
    own,
    apply,
  }: { readonly own: ReadonlyMap<string, string>; readonly apply: (target: ConfigTarget) => ConfigOutcome },
): undefined {
  if (resourceType !== ConfigResourceType.GROUP) return
  const outcome = apply({ scope: 'group', broker: config, current: own })
  if (!('changes' in outcome)) return
  const texts = [...new Map([...own, ...outcome.changes])]
  const before = resolveShareGroupConfig(config, own)
  const after = resolveShareGroupConfig(
    config,
    new Map(texts.filter((entry): entry is [string, string] => entry[1] !== null)),
  )
  const topic = after.deadLetterTopic
  const writesMore = topic !== before.deadLetterTopic || (after.copiesDeadRecords && !before.copiesDeadRecords)
  if (topic === '' || !writesMore) return
  if (isReservedTopic(topic, config)) {
    throw new KafkaError('INVALID_CONFIG', `The internal topic ${topic} cannot be a dead letter topic.`)
  }
  if (!access.rights.may('WRITE', 'TOPIC', topic)) {
    throw new KafkaError('TOPIC_AUTHORIZATION_FAILED', `Sending dead letters to ${topic} needs WRITE on that topic.`)
  }
}

/** Makes the controller repeat `authorizeDeadLetters`, because another request may change the group's settings first. */
export function recheckingDeadLetters(context: NodeContext): ControllerContext {
  return {
    ...controllerContext(context),
    checkConfigs: (resource, change) => authorizeDeadLetters(resource, context, change),
  }
}
