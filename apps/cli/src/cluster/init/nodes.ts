/** Parses and checks the hosts of a cluster. */
import { isIP } from 'node:net'
import { isLoopback } from '@ottla/platform'
import { UsageError } from '../../errors/user-errors.ts'

export interface ClusterNode {
  readonly host: string
  /** The port for clients, and the first of the node's ports. */
  readonly port: number
  readonly rack?: string | undefined
}

export const CONTROLLER_COUNT = 3
/** The distance of each port from the node's first. */
export const PORTS = { CLIENTS: 0, NODES: 1, CONTROLLER: 2, METRICS: 3 } as const

export function formatAddress({ host, port }: ClusterNode, use: keyof typeof PORTS = 'CLIENTS'): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port + PORTS[use]}`
}

export function parseNodes(words: readonly string[]): ClusterNode[] {
  return words
    .flatMap((word) => word.split(','))
    .filter((text) => text !== '')
    .map((text) => {
      const [, ipv6, name, digits, rack] =
        /^(?:\[([\da-f:]+)\]|([a-z\d][a-z\d.-]*))(?::(\d+))?(?:\/([\w.-]+))?$/i.exec(text.trim()) ?? []
      const [host, port] = [(name ?? ipv6)?.toLowerCase().replace(/\.$/, ''), Number(digits ?? 9092)]
      if (host === undefined || (/^[\d.]+$|:/.test(host) && !isIP(host)) || port < 1 || port + PORTS.METRICS > 65_535)
        throw new UsageError(
          `'${text}' is not HOST[:PORT][/RACK], such as kafka-1, kafka-1:9092/zone-a or [2001:db8::1]`,
        )
      if (/^[0.:]+$/.test(host)) throw new UsageError(`nobody can connect to ${host}; give the host's name or address`)
      const prefixLength = digits === undefined ? Number(rack) : 0
      if (isIP(host) && prefixLength >= 8 && prefixLength <= (ipv6 === undefined ? 32 : 128))
        throw new UsageError(
          `'${text}' looks like an address with a prefix length; leave out /${rack}. For a rack of that name, write ${formatAddress({ host, port })}/${rack}`,
        )
      return { host, port, rack }
    })
}

export function checkNodes(nodes: readonly ClusterNode[]): void {
  if (nodes.length < CONTROLLER_COUNT)
    throw new UsageError(`give at least ${CONTROLLER_COUNT} hosts, so that the cluster survives the loss of one`)
  for (const [index, node] of nodes.entries()) {
    for (const other of nodes.slice(0, index)) {
      const both = `${formatAddress(other)} and ${formatAddress(node)}`
      if (isLoopback(node.host) !== isLoopback(other.host))
        throw new UsageError(`${both} cannot reach each other, because only one is a loopback address`)
      if (node.host === other.host && Math.abs(node.port - other.port) <= PORTS.METRICS)
        throw new UsageError(`${both} overlap, because a node also uses the ${PORTS.METRICS} ports after its own`)
      if ((node.rack === undefined) !== (other.rack === undefined))
        throw new UsageError(`only one of ${both} has a rack; give one to every host, or to none`)
    }
  }
}
