import { assert } from '../assert.ts'
import {
  type ConnectOptions,
  type Endpoint,
  type ListenOptions,
  type Network,
  NetworkError,
  type NetworkErrorKind,
  type NetworkListener,
  type Socket,
} from '../network.ts'
import type { Incarnation } from './incarnation.ts'
import { Link, type LinkQuality, lanQuality, loopbackQuality } from './link.ts'
import { Pipe, type PipeOptions } from './pipe.ts'
import type { SeededRandom } from './random.ts'
import type { Scheduler } from './scheduler.ts'
import { SimulatedSocket } from './socket.ts'

export interface SimulatedNetworkOptions extends Partial<PipeOptions> {
  /** The default quality of links between different nodes. */
  quality?: Partial<LinkQuality>
}

/** A machine on the network; its name is its address. */
interface Host {
  readonly name: string
  isUp: boolean
  nextPort: number
  readonly listeners: Map<number, SimulatedListener>
  readonly sockets: Set<SimulatedSocket>
}

const EPHEMERAL_PORT_MIN = 32_768
const EPHEMERAL_PORT_MAX = 60_999
const OWN_NAMES = new Set(['localhost', '127.0.0.1', '::1'])
const ALL_ADDRESSES = new Set(['', '0.0.0.0', '::'])
/** A lost SYN is sent again after this long, then after twice that, and so on. */
const SYN_AGAIN_MS = 1_000

/**
 * All simulated hosts and links, with fault injection. A cut link holds bytes until it is restored, unless the
 * connection times out first.
 */
export class SimulatedNetwork {
  readonly #scheduler: Scheduler
  readonly #random: SeededRandom
  readonly #pipeOptions: PipeOptions
  readonly #hosts = new Map<string, Host>()
  readonly #links = new Map<string, Link>()
  readonly #peers = new WeakMap<SimulatedSocket, SimulatedSocket>()
  /** The `Pipe`s (directions of a connection) that are blocked until a cut link is restored or a host is up again. */
  readonly #held = new Set<Pipe>()
  /** The routes on which no connection can be opened, as `from>to:port`. */
  readonly #blocked = new Set<string>()
  /** The largest write that gets through, by `from>to:port`. The port is the listener's, at either end. */
  readonly #sizeLimits = new Map<string, number>()
  #quality: LinkQuality

  constructor(scheduler: Scheduler, random: SeededRandom, options: SimulatedNetworkOptions = {}) {
    this.#scheduler = scheduler
    this.#random = random
    this.#pipeOptions = { windowBytes: options.windowBytes ?? 262_144, giveUpMs: options.giveUpMs ?? 60_000 }
    this.#quality = { ...lanQuality, ...options.quality }
  }

  /** Changes the quality of one link, or of all links between different nodes if `between` is omitted. */
  setQuality(quality: Partial<LinkQuality>, between?: { from: string; to: string }): void {
    if (between !== undefined) {
      const link = this.#link(between.from, between.to)
      link.quality = { ...link.quality, ...quality }
      return
    }
    this.#quality = { ...this.#quality, ...quality }
    for (const [name, link] of this.#links) {
      const [from, to] = name.split('>')
      if (from !== to) link.quality = { ...link.quality, ...quality }
    }
  }

  qualityOf(between: { from: string; to: string }): LinkQuality {
    return this.#link(between.from, between.to).quality
  }

  /** Cuts the link from `from` to `to`. The opposite direction is not affected. */
  cut(from: string, to: string): void {
    this.#link(from, to).isCut = true
  }

  /** Resets the connections that `from` has opened to a port of `to`, and drops its further attempts, like a firewall. */
  block(from: string, to: string, port: number): void {
    this.#blocked.add(`${from}>${to}:${port}`)
    for (const socket of this.#host(from).sockets) {
      if (socket.remote.host !== to || socket.remote.port !== port) continue
      socket.fail('reset')
      this.#peers.get(socket)?.fail('reset')
    }
  }

  /**
   * Drops the writes from `from` to `to` that are larger than `bytesMax`, like a path with a wrong MTU, on the connections
   * to a port of either host. The later writes of such a connection wait behind them.
   */
  dropLarge(from: string, to: string, port: number, bytesMax: number): void {
    this.#sizeLimits.set(`${from}>${to}:${port}`, bytesMax)
  }

  /** Cuts all links between the groups. Nodes that are in no group are not affected. */
  partition(groups: readonly (readonly string[])[]): void {
    for (const group of groups) {
      for (const other of groups) {
        if (other !== group) for (const from of group) for (const to of other) this.cut(from, to)
      }
    }
  }

  /** Cuts a node off from all others. */
  isolate(name: string): void {
    const others = [...this.#hosts.keys()].filter((other) => other !== name)
    this.partition([[name], others])
  }

  mend(from: string, to: string): void {
    this.#link(from, to).isCut = false
    this.#recheck()
  }

  /** Restores all cut links and blocked ports, and lets large writes through. */
  heal(): void {
    this.#blocked.clear()
    this.#sizeLimits.clear()
    for (const link of this.#links.values()) link.isCut = false
    this.#recheck()
  }

  /** Resets every connection of a node, as a firewall that forgot them would. */
  resetConnections(name: string): void {
    for (const socket of this.#host(name).sockets) {
      const peer = this.#peers.get(socket)
      socket.fail('reset')
      peer?.fail('reset')
    }
  }

  // The methods below are for `SimulatedNode`, not for tests.

  addHost(name: string): void {
    this.#hosts.set(name, {
      name,
      isUp: true,
      nextPort: EPHEMERAL_PORT_MIN + this.#random.integer(10_000),
      listeners: new Map(),
      sockets: new Set(),
    })
  }

  networkOf(incarnation: Incarnation): Network {
    return {
      listen: (options) => this.#listen(incarnation, options),
      connect: (options) => this.#connect(incarnation, options),
      lookup: (host) => this.#lookup(incarnation, host),
    }
  }

  /** Simulates a process kill: the host's kernel closes the process's listeners and sockets. */
  killProcess(name: string): void {
    const host = this.#host(name)
    host.listeners.clear()
    for (const socket of host.sockets) socket.abandon(this.#random.chance(0.5))
    host.sockets.clear()
  }

  /** Powers a host on or off. */
  setUp(name: string, isUp: boolean): void {
    const host = this.#host(name)
    host.isUp = isUp
    if (isUp) {
      this.#recheck()
      return
    }
    host.listeners.clear()
    for (const socket of host.sockets) socket.vanish()
    host.sockets.clear()
  }

  #listen(incarnation: Incarnation, { host: address, port, onConnection }: ListenOptions): Promise<NetworkListener> {
    const host = this.#host(incarnation.node)
    return incarnation.perform(0, 'listen', () => {
      const fail = (kind: NetworkErrorKind) => new NetworkError(kind, { operation: 'listen', host: address, port })
      const isOwnOnly = OWN_NAMES.has(address)
      if (!isOwnOnly && !ALL_ADDRESSES.has(address) && address !== host.name) throw fail('address-not-available')
      if (host.listeners.has(port)) throw fail('address-in-use')
      const freePort = port === 0 ? this.#freePort(host) : port
      const close = () => {
        if (host.listeners.get(freePort) === listener) host.listeners.delete(freePort)
      }
      const listener = new SimulatedListener({
        host: address,
        port: freePort,
        incarnation,
        isOwnOnly,
        onConnection,
        close,
      })
      host.listeners.set(freePort, listener)
      return listener
    })
  }

  /** The name of a host is its address. */
  #lookup(incarnation: Incarnation, host: string): Promise<readonly string[]> {
    return incarnation.perform(this.#random.between([0.1, 5]), 'lookup', () => {
      if (OWN_NAMES.has(host)) return [incarnation.node]
      if (this.#hosts.has(host)) return [host]
      throw new NetworkError('unresolved', { operation: 'lookup', host, port: 0 })
    })
  }

  #connect(incarnation: Incarnation, { host: address, port, timeoutMs }: ConnectOptions): Promise<Socket> {
    return new Promise((resolve, reject) => {
      if (incarnation.isOver) return
      const from = this.#host(incarnation.node)
      const to = OWN_NAMES.has(address) || ALL_ADDRESSES.has(address) ? from : this.#hosts.get(address)
      const local: Endpoint = { host: from.name, port: this.#freePort(from) }
      let isSettled = false
      const fail = (kind: NetworkErrorKind) => {
        if (isSettled) return
        isSettled = true
        timeout.cancel()
        reject(new NetworkError(kind, { operation: 'connect', host: address, port }))
      }
      const timeout = incarnation.schedule(timeoutMs, 'connect timeout', () => fail('timeout'))
      if (to === undefined) {
        incarnation.schedule(this.#random.between([0.1, 5]), 'connect unresolved', () => fail('unresolved'))
        return
      }
      const forward = this.#link(from.name, to.name)
      const back = this.#link(to.name, from.name)
      const sendSyn = (againMs: number) => {
        incarnation.schedule(forward.latencyMs(), 'connect', () => {
          if (isSettled) return
          if (forward.isCut || back.isCut || !to.isUp || this.#blocked.has(`${from.name}>${to.name}:${port}`)) {
            incarnation.schedule(againMs, 'connect again', () => sendSyn(againMs * 2))
            return
          }
          const listener = to.listeners.get(port)
          if (listener === undefined || (listener.isOwnOnly && from !== to)) {
            incarnation.schedule(back.latencyMs(), 'connect refused', () => fail('refused'))
            return
          }
          const remote: Endpoint = { host: to.name, port }
          const { client, accept } = this.#establish({ from, to, local, remote, incarnation, listener, forward, back })
          incarnation.schedule(back.latencyMs(), 'connected', () => {
            if (isSettled) client.destroy()
            else resolve(client)
            isSettled = true
            timeout.cancel()
            this.#scheduler.schedule(forward.latencyMs(), `${to.name} accept`, accept)
          })
        })
      }
      sendSyn(SYN_AGAIN_MS)
    })
  }

  /** Creates both sockets of a new connection. Neither receives data until the returned `accept` is called. */
  #establish(parts: {
    from: Host
    to: Host
    local: Endpoint
    remote: Endpoint
    incarnation: Incarnation
    listener: SimulatedListener
    forward: Link
    back: Link
  }): { client: SimulatedSocket; accept: () => void } {
    const { from, to, local, remote, listener, forward, back } = parts
    const client = new SimulatedSocket({
      local,
      remote,
      incarnation: parts.incarnation,
      onGone: (socket) => from.sockets.delete(socket),
    })
    const server = new SimulatedSocket({
      local: remote,
      remote: local,
      incarnation: listener.incarnation,
      onGone: (socket) => to.sockets.delete(socket),
    })
    const there = this.#pipe(client, server, { from, to, forward, back }, remote.port)
    const andBack = this.#pipe(server, client, { from: to, to: from, forward: back, back: forward }, remote.port)
    client.connectTo(there, andBack)
    server.connectTo(andBack, there)
    this.#peers.set(client, server)
    this.#peers.set(server, client)
    from.sockets.add(client)
    const accept = () => {
      if (listener.isClosed || listener.incarnation.isOver) {
        // The listener closed while the handshake was in flight.
        server.abandon(true)
      } else {
        to.sockets.add(server)
        // The kernel accepts connections even while the process is paused.
        if (listener.incarnation.isPaused)
          listener.incarnation.schedule(0, 'accept', () => listener.onConnection(server))
        else listener.onConnection(server)
      }
      there.open()
      andBack.open()
    }
    return { client, accept }
  }

  #pipe(
    sender: SimulatedSocket,
    receiver: SimulatedSocket,
    { from, to, forward, back }: { from: Host; to: Host; forward: Link; back: Link },
    port: number,
  ): Pipe {
    const route = `${from.name}>${to.name}:${port}`
    const parts = { scheduler: this.#scheduler, random: this.#random, forward, back }
    const pipe = new Pipe(`${from.name}>${to.name}`, parts, this.#pipeOptions, {
      onSegment: (segment) => receiver.onSegment(segment),
      onEndSent: () => sender.onEndSent(),
      onTaken: (callbacks) => sender.onTaken(callbacks),
      onTimeout: () => sender.fail('timeout'),
      onBroken: () => {
        sender.fail('reset')
        receiver.fail('reset')
      },
      isReceiverUp: () => to.isUp,
      isSenderUp: () => from.isUp,
      isDropped: (writeBytes) => writeBytes > (this.#sizeLimits.get(route) ?? writeBytes),
      onHeld: () => this.#held.add(pipe),
    })
    return pipe
  }

  #host(name: string): Host {
    const host = this.#hosts.get(name)
    assert(host !== undefined, `no node is called ${name}`)
    return host
  }

  #link(from: string, to: string): Link {
    const name = `${from}>${to}`
    let link = this.#links.get(name)
    if (link === undefined) {
      link = new Link(from === to ? loopbackQuality : this.#quality, this.#random.fork(name))
      this.#links.set(name, link)
    }
    return link
  }

  #freePort(host: Host): number {
    do {
      host.nextPort = host.nextPort >= EPHEMERAL_PORT_MAX ? EPHEMERAL_PORT_MIN : host.nextPort + 1
    } while (host.listeners.has(host.nextPort))
    return host.nextPort
  }

  #recheck(): void {
    const held = [...this.#held]
    this.#held.clear()
    for (const pipe of held) pipe.recheck()
  }
}

class SimulatedListener implements NetworkListener {
  readonly host: string
  readonly port: number
  readonly incarnation: Incarnation
  readonly isOwnOnly: boolean
  readonly onConnection: (socket: Socket) => void
  readonly #close: () => void
  #isClosed = false

  constructor(parts: {
    host: string
    port: number
    incarnation: Incarnation
    isOwnOnly: boolean
    onConnection: (socket: Socket) => void
    close: () => void
  }) {
    this.host = parts.host
    this.port = parts.port
    this.incarnation = parts.incarnation
    this.isOwnOnly = parts.isOwnOnly
    this.onConnection = parts.onConnection
    this.#close = parts.close
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  close(): Promise<void> {
    this.#isClosed = true
    // If the process has ended, its listener is already gone and a new one may be using the port.
    if (!this.incarnation.isOver) this.#close()
    return this.incarnation.perform(0, 'listener closed', () => undefined)
  }
}
