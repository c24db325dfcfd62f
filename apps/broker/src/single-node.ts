import { singleNodeSettings } from '@ottla/broker'
import { isLoopback, maxOf, splitList } from '@ottla/platform'
import { listenersOf, PROTOCOL_MAP, protocolMapOf } from './listener-settings.ts'

export const QUORUM_SETTINGS = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers']

export function namesQuorum(settings: ReadonlyMap<string, string>): boolean {
  return QUORUM_SETTINGS.some((name) => settings.get(name)?.trim())
}

/** Returns the default settings of a single node, except for its listeners and log directory. */
export function singleNodeDefaults(given: ReadonlyMap<string, string>): [string, string][] {
  const left = ['listeners', 'log.dirs', ...(given.has('broker.id') ? ['node.id'] : [])]
  return [...singleNodeSettings].filter(([name]) => !left.includes(name))
}

/**
 * Adds the controller listener, and the settings that Kafka then requires, so that a user only has to configure the
 * client listeners.
 */
export function completeListeners(settings: Map<string, string>, defaultListeners: string): void {
  const roles = splitList(settings.get('process.roles'))
  const controller = splitList(settings.get('controller.listener.names'))[0]?.toUpperCase()
  if (!settings.has('listeners')) settings.set('listeners', roles.includes('broker') ? defaultListeners : '')
  const listeners = listenersOf(settings)
  if (controller !== undefined && roles.includes('controller') && !listeners.some(({ name }) => name === controller)) {
    const { host, port } = controllerAddress(settings)
    settings.set('listeners', [...splitList(settings.get('listeners')), `${controller}://${host}:${port}`].join())
    const protocols = protocolMapOf(settings)
    const needsEntry = settings.has(PROTOCOL_MAP) || listeners.some(({ protocol }) => protocol !== 'PLAINTEXT')
    // Only a loopback listener defaults to PLAINTEXT; one that other machines can reach must be configured explicitly.
    if (needsEntry && !protocols.has(controller) && isLoopback(host)) {
      const written = settings.get(PROTOCOL_MAP) ?? [...protocols].map((pair) => pair.join(':')).join()
      settings.set(PROTOCOL_MAP, `${written},${controller}:PLAINTEXT`)
    }
  }
  const forClients = listeners.filter(({ name }) => name !== controller)
  const isChosen = settings.has('inter.broker.listener.name') || settings.has('security.inter.broker.protocol')
  if (!isChosen && forClients.length > 0 && !forClients.some(({ protocol }) => protocol === 'PLAINTEXT')) {
    settings.set('inter.broker.listener.name', forClients[0]!.name)
  }
}

function controllerAddress(settings: ReadonlyMap<string, string>): { host: string; port: number } {
  const voters = splitList(settings.get('controller.quorum.voters'))
  const nodeId = (settings.get('node.id') ?? settings.get('broker.id'))?.trim()
  const [, host, port] = /@(.+):(\d+)$/.exec(voters.find((voter) => voter.startsWith(`${nodeId}@`)) ?? '') ?? []
  const ports = listenersOf(settings).map((listener) => listener.port)
  // The controller listener takes its address from this node's entry in the voter list, because other nodes connect to
  // that address. A broker that is also the cluster's only controller uses a loopback address instead.
  if (host !== undefined && (voters.length > 1 || ports.length === 0)) return { host, port: Number(port) }
  // The controller listens on the port after the highest listener port, so that several brokers on one machine do not
  // collide. With port 0, the operating system chooses.
  const highest = ports.length === 0 ? 9092 : maxOf(ports)
  return { host: '127.0.0.1', port: highest === 0 || highest >= 65_535 ? 0 : highest + 1 }
}
