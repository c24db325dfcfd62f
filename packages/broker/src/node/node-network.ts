import type { BrokerConfig } from '@ottla/broker-config'
import { type ConnectOptions, type Network, NetworkError } from '@ottla/platform'

/**
 * Applies a node's socket settings to its listeners and to its connections to other nodes. Buffer sizes and the backlog
 * apply only if they are set explicitly: Kafka's default sizes would turn off the kernel's tuning of buffers, and its
 * default backlog would drop connections when many clients reconnect at once.
 */
export function withSocketSettings(network: Network, config: BrokerConfig): Network {
  const tuning = {
    backlog: explicitValue(config, 'socket.listen.backlog.size', config.socketListenBacklogSize),
    sendBufferBytes: explicitValue(config, 'socket.send.buffer.bytes', config.socketSendBufferBytes),
    receiveBufferBytes: explicitValue(config, 'socket.receive.buffer.bytes', config.socketReceiveBufferBytes),
  }
  const { socketConnectionSetupTimeoutMs: firstMs, socketConnectionSetupTimeoutMaxMs: maxMs } = config
  /** The timeout of the next attempt, for each address whose last attempt timed out. */
  const timeoutsMs = new Map<string, number>()
  const connect = (options: ConnectOptions) => {
    const address = `${options.host}:${options.port}`
    const timeoutMs = timeoutsMs.get(address) ?? firstMs
    const connecting = network.connect({ ...options, timeoutMs: Math.min(options.timeoutMs, timeoutMs) })
    connecting.then(
      () => timeoutsMs.delete(address),
      // The caller handles the error. As in Kafka, the next attempt after a timeout gets twice the time.
      (error: unknown) => {
        if (!(error instanceof NetworkError && error.kind === 'timeout')) return
        timeoutsMs.set(address, Math.max(firstMs, Math.min(2 * timeoutMs, maxMs)))
      },
    )
    return connecting
  }
  return {
    listen: (options) => network.listen({ ...options, ...tuning }),
    connect,
    lookup: (host) => network.lookup(host),
    ...(network.validateTls && { validateTls: network.validateTls.bind(network) }),
  }
}

/** Applies `replica.socket.receive.buffer.bytes` to the connections of a follower, if it is set explicitly. */
export function withFollowerBuffer(network: Network, config: BrokerConfig): Network {
  const name = 'replica.socket.receive.buffer.bytes'
  const receiveBufferBytes = explicitValue(config, name, config.replicaSocketReceiveBufferBytes)
  if (receiveBufferBytes === undefined) return network
  return {
    listen: (options) => network.listen(options),
    connect: (options) => network.connect({ ...options, receiveBufferBytes }),
    lookup: (host) => network.lookup(host),
  }
}

function explicitValue({ layers }: BrokerConfig, name: string, value: number): number | undefined {
  return layers.static.has(name) && value > 0 ? value : undefined
}
