import type { Client } from '@ottla/client'
import { groupsOfType } from '@ottla/operations'
import type { ClusterAccess } from '../connection/cluster-access.ts'
import { UsageError } from '../errors/report.ts'
import type { OutputFormat } from '../output/format.ts'

export interface Common extends ClusterAccess {
  readonly output: OutputFormat
}

export interface ChosenGroups extends Common {
  readonly group?: readonly string[]
  readonly allGroups?: boolean
  /** The groups are share groups: all of them, or new ones that a reset creates. */
  readonly share?: boolean
}

/** The groups that the command line names, or all that there are. */
export async function chosenGroups(
  client: Client,
  command: string,
  options: Pick<ChosenGroups, 'group' | 'allGroups' | 'share'>,
): Promise<string[]> {
  const { group: named = [], allGroups = false } = options
  if (allGroups === named.length > 0) throw new UsageError(`groups ${command}: name groups, or give --all-groups`)
  if (!allGroups) return [...new Set(named)]
  if (options.share) return (await groupsOfType(client.admin, 'Share')).map(({ groupId }) => groupId)
  // Only what consumers share partitions in: nothing is known of the offsets of other groups.
  const groups = await client.admin.groups.list()
  const consumers = groups.filter(({ protocolType }) => ['consumer', 'streams', ''].includes(protocolType))
  return consumers.map(({ groupId }) => groupId).sort()
}
