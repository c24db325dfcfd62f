import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type BrokerCommand, NODE_IDS, runProgram } from '@ottla/rig'
import { isInSandbox } from './sandbox.ts'

/**
 * The index of the network namespace in which this process and its clients run. Each node's namespace has the node ID
 * as its index.
 */
export const CLIENTS = 100

/** A fixed MAC address for the bridge, which would otherwise change its address when links are added or removed. */
const HUB_MAC = '02:00:00:00:00:01'

/** A rule that drops packets from one namespace to another. */
export interface Drop {
  readonly from: number
  readonly to: number
  /** The TCP destination ports to block. Defaults to all traffic. */
  readonly ports?: readonly number[]
  /** The percentage of packets to drop. Defaults to 100. */
  readonly percent?: number
}

/**
 * Returns a namespace's IP address, in a range reserved for documentation. The sandbox has no route to other networks.
 */
export function hostOf(place: number): string {
  return `192.0.2.${place}`
}

/** A network namespace for each node, connected by a bridge in the clients' namespace. */
export class Network {
  static async create(places: readonly number[] = NODE_IDS): Promise<Network> {
    if (!isInSandbox())
      throw new Error("links and packet filters are made in the sandbox only, never in the machine's network")
    await configure(CLIENTS, [`link add name hub address ${HUB_MAC} type bridge`, ...upCommands(CLIENTS, 'hub')])
    const network = new Network()
    for (const place of places) await network.add(place)
    return network
  }

  private constructor() {}

  async add(id: number): Promise<void> {
    writeFileSync(namespaceFile(id), '')
    await runAt(CLIENTS, 'unshare', [`--net=${namespaceFile(id)}`, 'true'])
    await configure(CLIENTS, [
      `link add name node${id} type veth peer name eth0 netns ${namespaceFile(id)}`,
      `link set dev node${id} master hub up`,
    ])
    await configure(id, upCommands(id, 'eth0'))
  }

  /** Removes a node's network link, so that its address stops responding. */
  disconnect(id: number): Promise<void> {
    return configure(CLIENTS, [`link delete dev node${id}`])
  }

  /** Wraps a command to run in a node's network namespace. `nsenter` execs the command, so signals reach the broker. */
  commandAt(id: number, command: BrokerCommand): BrokerCommand {
    return { ...command, ...entering(id, command.file, command.args) }
  }

  /**
   * Replaces all packet drop rules. Packets are dropped at the receiver, so the sender gets no error, as with a broken
   * cable.
   */
  async drop(drops: readonly Drop[]): Promise<void> {
    await Promise.all([...NODE_IDS, CLIENTS].map((place) => runAt(place, 'nft', ['-f', '-'], rulesAt(place, drops))))
  }

  heal(): Promise<void> {
    return this.drop([])
  }
}

function rulesAt(place: number, drops: readonly Drop[]): string {
  const rules = drops.filter(({ to }) => to === place).map(ruleOf)
  const chain = ['chain input {', 'type filter hook input priority 0', ...rules, '}']
  return ['flush ruleset', 'table inet faults {', ...chain, '}', ''].join('\n')
}

function ruleOf({ from, ports, percent }: Drop): string {
  const toPorts = ports === undefined ? '' : ` tcp dport { ${ports.join(', ')} }`
  const share = percent === undefined ? '' : ` numgen random mod 100 < ${percent}`
  return `ip saddr ${hostOf(from)}${toPorts}${share} drop`
}

function upCommands(place: number, device: string): string[] {
  return [`address add ${hostOf(place)}/24 dev ${device}`, `link set dev ${device} up`, 'link set dev lo up']
}

function configure(place: number, commands: readonly string[]): Promise<void> {
  return runAt(place, 'ip', ['-batch', '-'], `${commands.join('\n')}\n`)
}

function namespaceFile(id: number): string {
  return join(tmpdir(), `network-${id}`)
}

function entering(place: number, file: string, args: readonly string[]): BrokerCommand {
  return place === CLIENTS
    ? { file, args }
    : { file: 'nsenter', args: [`--net=${namespaceFile(place)}`, file, ...args] }
}

async function runAt(place: number, file: string, args: readonly string[], input = ''): Promise<void> {
  const command = entering(place, file, args)
  const { code, stderr } = await runProgram(command.file, command.args, { input })
  if (code !== 0) throw new Error(`${file} ${args.join(' ')} failed at ${hostOf(place)}: ${stderr}${input}`)
}
