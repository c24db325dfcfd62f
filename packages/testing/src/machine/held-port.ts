import type { ListenOptions, Network, NetworkListener, Socket } from '@ottla/platform'

/**
 * A port that stays bound while its broker is down, so that a parallel test cannot take it before the restart.
 * Connections are reset in the meantime.
 */
export class HeldPort {
  /** The running broker's connection handler, or undefined while it is down. */
  onConnection: ((socket: Socket) => void) | undefined
  /** The TLS options of the broker that last listened on the port. */
  tls: ListenOptions['tls']
  #listener!: NetworkListener

  static async open(network: Network, host: string, port: number, isTls: boolean): Promise<HeldPort> {
    const held = new HeldPort()
    const onConnection = (socket: Socket) => (held.onConnection ?? reset)(socket)
    held.#listener = await network.listen({ host, port, onConnection, tls: isTls ? () => held.tls!() : undefined })
    return held
  }

  get port(): number {
    return this.#listener.port
  }

  /**
   * Frees the port immediately. The listener's promise is not awaited, because it depends on a global timer that may be
   * faked.
   */
  release(): void {
    void this.#listener.close()
  }
}

export function reset(socket: Socket): void {
  socket.setHandlers({ onData() {}, onClose() {} })
  socket.destroy()
}
