import type { BrokerConfig, ConfigLayers } from './broker-config.ts'
import { brokerDefinition } from './definitions.ts'
import { formatListener, type ListenerAddress } from './listeners.ts'
import { openListeners, openListenersProblem } from './open-listeners.ts'
import { resolveBrokerSettings } from './rules.ts'

export const LISTENER_SETTINGS = ['listeners', 'listener.security.protocol.map']

/**
 * Returns the client listeners that should be open after a dynamic config change, or the reason why the change is not
 * allowed. Listeners can be added and removed, but not altered. `layers` holds the settings after the change. `started`
 * is the config at startup, whose listeners the node always opens first.
 */
export function wantedListeners(
  started: BrokerConfig,
  open: readonly ListenerAddress[],
  layers: ConfigLayers,
): ListenerAddress[] | { problem: string } {
  const texts = new Map([...layers.static, ...layers.dynamicBroker])
  const own = new Map(layers.static)
  for (const name of LISTENER_SETTINGS) {
    if (texts.has(name)) own.set(name, texts.get(name)!.trim())
  }
  const { settings, problems } = resolveBrokerSettings(brokerDefinition.read(own).config, own, '')
  const { listeners } = settings
  const forClients = listeners.filter(({ name }) => !started.controllerListenerNames.includes(name))
  const exposed = started.allowInsecureListeners === false ? openListeners(forClients, texts) : []
  const problem =
    problems.find((line) => line.startsWith('listener')) ??
    changeProblems(started, open, listeners).next().value ??
    (exposed.length > 0 ? openListenersProblem(exposed) : undefined)
  return problem === undefined ? forClients : { problem }
}

function* changeProblems(
  started: BrokerConfig,
  open: readonly ListenerAddress[],
  wanted: readonly ListenerAddress[],
): Generator<string, undefined> {
  for (const [index, { name, host, port }] of wanted.entries()) {
    const twin = wanted
      .slice(0, index)
      .find((other) => other.name === name || (port !== 0 && other.host === host && other.port === port))
    if (twin !== undefined) yield `listeners: ${twin.name} and ${name} have the same name or address`
  }
  for (const listener of [...open, ...started.listeners]) {
    const { name } = listener
    const next = wanted.find((other) => other.name === name)
    const user = next === undefined ? settingThatNeeds(started, name) : undefined
    if (user !== undefined) yield `listeners: ${name} cannot be removed while ${user} names it`
    if (next === undefined) continue
    if (formatListener(next) !== formatListener(listener) || next.securityProtocol !== listener.securityProtocol) {
      yield `listeners: ${formatListener(listener)} (${listener.securityProtocol}) cannot change its address or protocol while the broker runs; add a listener with another name`
    }
  }
  for (const { name } of wanted) {
    if (started.controllerListenerNames.includes(name) && !hasName(started.listeners, name)) {
      yield `listeners: ${name} is a controller listener, and cannot be added while the node runs`
    }
  }
}

function settingThatNeeds(started: BrokerConfig, name: string): string | undefined {
  if (started.controllerListenerNames.includes(name)) return 'controller.listener.names'
  if (started.interBrokerListenerName === name) return 'inter.broker.listener.name'
  const isAdvertised = hasName(started.advertisedListeners, name)
  return isAdvertised && started.layers.static.has('advertised.listeners') ? 'advertised.listeners' : undefined
}

/**
 * Returns the advertised addresses of the open listeners. `advertised.listeners` cannot change at run time, so an added
 * listener is advertised with its own host, or with the inter-broker listener's host if it binds to all interfaces.
 */
export function advertisedOf(started: BrokerConfig, open: readonly ListenerAddress[]): ListenerAddress[] {
  const kept = started.advertisedListeners.filter(({ name }) => hasName(open, name))
  const ownHost = started.advertisedListeners.find(({ name }) => name === started.interBrokerListenerName)?.host
  const added = open
    .filter(({ name }) => !hasName(started.listeners, name))
    .map((listener) =>
      ['', '0.0.0.0', '::'].includes(listener.host) ? { ...listener, host: ownHost ?? listener.host } : listener,
    )
  return [...kept, ...added]
}

export function hasName(listeners: readonly ListenerAddress[], name: string): boolean {
  return listeners.some((listener) => listener.name === name)
}
