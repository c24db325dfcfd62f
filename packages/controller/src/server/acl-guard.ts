import { type BrokerConfig, STANDARD_AUTHORIZER } from '@ottla/broker-config'
import { MetadataError, type MetadataImage } from '@ottla/metadata'
import { isLoopback } from '@ottla/platform'

interface Listener {
  readonly name: string
  readonly host: string
  readonly port: number
}

/**
 * Throws if the metadata has ACLs, there is no authorizer, and other machines can reach a listener. The ACLs show that
 * the cluster restricted access, so without an authorizer only loopback listeners are allowed. On a node that is also a
 * broker, a reachable controller listener does not fail the start: it is closed instead.
 */
export function rejectUnguardedAcls(image: MetadataImage, config: BrokerConfig): void {
  const { listeners, processRoles, controllerListenerNames } = config
  const needed = processRoles.includes('broker')
    ? listeners.filter(({ name }) => !controllerListenerNames.includes(name))
    : listeners
  const open = unguardedListeners(image, needed)
  if (open.length === 0) return
  const names = open.map(({ name, host, port }) => `${name}://${host}:${port}`).join(', ')
  throw new MetadataError(
    'unsupported',
    `the metadata has ${image.acls.size} ACLs that would not be enforced, and other hosts can reach ${names}. Set authorizer.class.name=${STANDARD_AUTHORIZER} to enforce them, or use only loopback listeners`,
  )
}

/** Returns the listeners that other machines can reach, if the image has ACLs. */
export function unguardedListeners<Each extends Listener>(image: MetadataImage, listeners: readonly Each[]): Each[] {
  return image.acls.size === 0 ? [] : listeners.filter(({ host }) => !isLoopback(host))
}
