import { ConfigResourceType, configKey } from './image.ts'

const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '-1' } as const

/**
 * The config resource in which the controller's balancer stores its state: the broker with the id -1. No node has that
 * id, so Kafka's and Ottla's nodes keep these records without acting on them, and no client can alter them.
 */
export const BALANCER_STATE = {
  resource,
  key: configKey(resource.resourceType, resource.resourceName),
  /** An entry with this prefix and the name of a cluster-wide throttle rate means that the balancer set that rate. */
  ratePrefix: 'rate.',
} as const
