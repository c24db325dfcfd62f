import type { BrokerConfig, ListenerAddress } from '@ottla/broker-config'
import { type Network, NetworkError, type Socket } from '@ottla/platform'
import { ListenError } from './socket-server.ts'

/** Those on which clients are served, and those on which the controller is. */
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
 * Opens every listener for a moment and closes it again, so that a start that could not serve any client fails before it has
 * changed anything. Rejects with the `ListenError` of the first address that cannot be had.
 */
export async function probeListeners(network: Network, listeners: readonly ListenerAddress[]): Promise<void> {
  // A client that comes too early finds the same as a moment before: no broker.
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
