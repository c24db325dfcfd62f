import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CLIENTS, hostOf, Network } from '../cluster/network.ts'
import { runTool } from './run-tool.ts'

/** Manages containers' network namespaces and their host names. The sandbox's private /etc/hosts stands in for DNS. */
export class Hosts {
  readonly network: Network
  readonly #file = join(tmpdir(), 'hosts')
  readonly #names = new Map<number, readonly string[]>()
  #lastPlace = 0

  static async create(): Promise<Hosts> {
    // `Network.create` throws outside the sandbox, so the bind mount never hides the host's /etc/hosts.
    const hosts = new Hosts(await Network.create([]))
    hosts.#write()
    await runTool('mount', ['--bind', hosts.#file, '/etc/hosts'])
    return hosts
  }

  private constructor(network: Network) {
    this.network = network
  }

  /** Adds a host with a previously unused address and returns its namespace index. */
  async add(names: readonly string[]): Promise<number> {
    this.#lastPlace += this.#lastPlace + 1 === CLIENTS ? 2 : 1
    const place = this.#lastPlace
    await this.network.add(place)
    this.#names.set(place, names)
    this.#write()
    return place
  }

  /** Gives names to the sandbox's own namespace, which stands for the machine that runs the containers. */
  nameMachine(names: readonly string[]): void {
    this.#names.set(CLIENTS, names)
    this.#write()
  }

  async remove(place: number): Promise<void> {
    this.#names.delete(place)
    this.#write()
    await this.network.disconnect(place)
  }

  #write(): void {
    const lines = [...this.#names].map(([place, names]) => `${hostOf(place)} ${names.join(' ')}\n`)
    writeFileSync(this.#file, `127.0.0.1 localhost\n${lines.join('')}`)
  }
}
