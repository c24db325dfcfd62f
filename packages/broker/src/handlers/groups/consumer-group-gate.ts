import { groupVersionOf } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import type { OpenServices } from '../../access/broker-services.ts'

/** Throws UNSUPPORTED_VERSION while the cluster, or this broker, has no groups of the consumer protocol. */
export function requireConsumerGroups({ config, metadata }: OpenServices): void {
  const isEnabled = config.groupCoordinatorRebalanceProtocols.some((name) => name === 'consumer')
  if (!isEnabled || groupVersionOf(metadata.image.features) < 1) throw new KafkaError('UNSUPPORTED_VERSION')
}
