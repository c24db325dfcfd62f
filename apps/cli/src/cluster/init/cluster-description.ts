/** The choices of the first run of `ottla cluster init`, which later runs continue from. */
import { isAbsolute } from 'node:path'
import { isLoopback } from '@ottla/platform'
import { NodeRandom } from '@ottla/platform/node'
import { newUuid } from '@ottla/protocol'
import { parseStorageUrl } from '@ottla/tiered-storage/internal'
import { z } from 'zod'
import { UsageError } from '../../errors/user-errors.ts'
import { type ClusterNode, checkNodes, formatAddress } from './nodes.ts'

export const descriptionSchema = z.object({
  version: z.literal(1),
  clusterId: z.string(),
  layout: z.enum(['systemd', 'container', 'in-place']),
  store: z.string().optional(),
  /** A node's id is its position, from 1. */
  nodes: z.array(z.object({ host: z.string(), port: z.int(), rack: z.string().optional() })),
})

export type ClusterDescription = z.infer<typeof descriptionSchema>
export type Choices = Partial<Pick<ClusterDescription, 'layout' | 'store'>>

/** Returns the path of a store that is a shared directory. */
export function findStoreDirectory(store: string | undefined): string | undefined {
  return store === undefined ? undefined : parseStorageUrl(store, () => false).settings['storage.root']
}

export function describeNewCluster(nodes: ClusterNode[], { layout, store }: Choices): ClusterDescription {
  checkNodes(nodes)
  const root = findStoreDirectory(store)
  if (root !== undefined && !isAbsolute(root))
    throw new UsageError(
      `--store needs a URL such as s3://${root || 'bucket'}, or the absolute path of a shared directory`,
    )
  layout ??= isLoopback(nodes[0]!.host) ? 'in-place' : 'systemd'
  return checkLayout({ version: 1, clusterId: newUuid(new NodeRandom()), layout, store, nodes })
}

/** New hosts must come with the old ones, so that a command that means a second cluster does not extend the first. */
export function extendCluster(cluster: ClusterDescription, nodes: ClusterNode[], choices: Choices): ClusterDescription {
  for (const name of ['layout', 'store'] as const) {
    if ((choices[name] ?? cluster[name]) !== cluster[name])
      throw new UsageError(
        `--${name} differs from the first run. Repeat its value, which is in cluster.json. To change it, edit the nodes' settings, or use another --directory`,
      )
  }
  if (nodes.length === 0) return cluster
  const textOf = (node: ClusterNode) => `${formatAddress(node)}${node.rack === undefined ? '' : `/${node.rack}`}`
  const known = cluster.nodes.map(textOf)
  if (!known.every((text) => nodes.map(textOf).includes(text)))
    throw new UsageError(
      `the directory has a cluster of ${known.join(' ')}. To add a node, list these and the new one. For a new cluster, use another --directory`,
    )
  checkNodes(nodes)
  return checkLayout({
    ...cluster,
    nodes: [...cluster.nodes, ...nodes.filter((node) => !known.includes(textOf(node)))],
  })
}

function checkLayout(cluster: ClusterDescription): ClusterDescription {
  const { layout, nodes } = cluster
  if (layout === 'systemd' && new Set(nodes.map(({ host }) => host)).size < nodes.length)
    throw new UsageError('nodes on one host would share /etc/ottla; use --layout in-place or --layout container')
  return cluster
}
