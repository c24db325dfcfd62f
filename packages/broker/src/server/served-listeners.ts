import type { BrokerConfig, ListenerAddress } from '@ottla/broker-config'
import { type Network, NetworkError, type Socket } from '@ottla/platform'
import { ListenError } from './socket-server.ts'

/** Splits the configured listeners into client listeners and controller listeners. */
export function listenersOf({ listeners, controllerListenerNames }: BrokerConfig): {
  forClients: ListenerAddress[]
  forController: ListenerAddress[]
} {
  const isForController = ({ name }: ListenerAddress) => controllerListenerNames.includes(name)
  return {
    forClients: listeners.filter((listener) => !isForController(listener)),
    forController: listeners.filter(isForController),
  }
}

/**
 * Briefly opens and closes every listener, so that a start that could not bind its ports fails before it changes
 * anything. Rejects with a `ListenError` for the first address that is unavailable.
 */
export async function probeListeners(network: Network, listeners: readonly ListenerAddress[]): Promise<void> {
  // Drop any client that connects during the probe, as if there were no broker yet.
  const onConnection = (socket: Socket) => socket.destroy()
  for (const { name, host, port } of listeners) {
    try {
      const listener = await network.listen({ host, port, onConnection })
      await listener.close()
    } catch (error) {
      if (error instanceof NetworkError) throw new ListenError(name, host, port, error)
      throw error
    }
  }
}
