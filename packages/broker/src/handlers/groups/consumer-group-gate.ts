import { groupVersionOf } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import type { OpenServices } from '../../access/broker-services.ts'

/** Throws UNSUPPORTED_VERSION unless the consumer protocol is enabled in both the cluster and this broker. */
export function requireConsumerGroups({ config, metadata }: OpenServices): void {
  const isEnabled = config.groupCoordinatorRebalanceProtocols.some((name) => name === 'consumer')
  if (!isEnabled || groupVersionOf(metadata.image.features) < 1) throw new KafkaError('UNSUPPORTED_VERSION')
}
