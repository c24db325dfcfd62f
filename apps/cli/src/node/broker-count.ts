import { existsSync, readdirSync } from 'node:fs'
import type { BrokerConfig } from '@ottla/broker'
import { classifyFolder } from '@ottla/storage/format'
import { folderOf, ID_STEP, ShareError } from './divide-node.ts'

/** Ports are 100 apart, so no node has more brokers. */
const BROKERS_MAX = 656

/**
 * Returns the number of brokers to start. It includes every broker of an earlier run that still has partitions, because
 * they would otherwise lose their leaders or replicas.
 */
export function chooseBrokerCount(
  { nodeId, logDirs }: Pick<BrokerConfig, 'nodeId' | 'logDirs'>,
  { requested, cores }: { requested: number | undefined; cores: number },
): number {
  const wanted = requested ?? cores
  for (let count = BROKERS_MAX; count > wanted; count--) {
    const id = nodeId + (count - 1) * ID_STEP
    const directory = logDirs.map((logDir) => folderOf(logDir, id)).find(hasPartitions)
    if (directory === undefined) continue
    if (requested === undefined) return count
    throw new ShareError(
      `--brokers ${requested} leaves out broker ${id}, which has partitions in ${directory}: start with --brokers ${count}, and run 'ottla cluster drain ${id}' first`,
    )
  }
  return wanted
}

function hasPartitions(directory: string): boolean {
  const folders = existsSync(directory) ? readdirSync(directory).map(classifyFolder) : []
  return folders.some((folder) => folder.kind === 'partition' && folder.topic !== '__cluster_metadata')
}
