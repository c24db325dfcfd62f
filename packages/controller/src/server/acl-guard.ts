import { type BrokerConfig, STANDARD_AUTHORIZER } from '@ottla/broker-config'
import { MetadataError, type MetadataImage } from '@ottla/metadata'
import { isLoopback } from '@ottla/platform'

interface Listener {
  readonly name: string
  readonly host: string
  readonly port: number
}

/**
 * A folder with access rules belonged to a cluster that kept people out. Without an authorizer
 * such a folder is only opened where this machine alone can connect. The listener of the controller is closed rather, where
 * there is a broker to ask.
 */
export function refuseUnguardedAcls(image: MetadataImage, config: BrokerConfig): void {
  const { listeners, processRoles, controllerListenerNames } = config
  const needed = processRoles.includes('broker')
    ? listeners.filter(({ name }) => !controllerListenerNames.includes(name))
    : listeners
  const open = unguardedListeners(image, needed)
  if (open.length === 0) return
  const names = open.map(({ name, host, port }) => `${name}://${host}:${port}`).join(', ')
  throw new MetadataError(
    'unsupported',
    `the folder has ${image.acls.size} access rules (ACLs), which would not be enforced: it is opened on loopback listeners alone, and ${names} can be reached from elsewhere. Set authorizer.class.name=${STANDARD_AUTHORIZER} to enforce them`,
  )
}

/** Those that can be reached from other machines, where there are rules that would have kept users out. */
export function unguardedListeners<Each extends Listener>(image: MetadataImage, listeners: readonly Each[]): Each[] {
  return image.acls.size === 0 ? [] : listeners.filter(({ host }) => !isLoopback(host))
}
