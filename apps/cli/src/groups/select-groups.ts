import type { Client } from '@ottla/client'
import { findGroups, groupsOfType, type OnGap } from '@ottla/operations'
import type { ClusterAccess } from '../connection/cluster-access.ts'
import { UsageError } from '../errors/report.ts'
import type { OutputFormat } from '../output/format.ts'

export interface Common extends ClusterAccess {
  readonly output: OutputFormat
}

export interface ChosenGroups extends Common {
  readonly group?: readonly string[]
  readonly allGroups?: boolean
  /**
   * Whether the command applies to share groups. If set, `allGroups` selects all share groups, and a group that an
   * offset reset creates is a share group.
   */
  readonly share?: boolean
}

/** Returns the groups given on the command line, or all groups with `--all-groups`. */
export async function chosenGroups(
  client: Client,
  command: string,
  options: Pick<ChosenGroups, 'group' | 'allGroups' | 'share'>,
  onGap?: OnGap,
): Promise<string[]> {
  const { group: named = [], allGroups = false } = options
  if (allGroups === named.length > 0) throw new UsageError(`groups ${command}: name groups, or give --all-groups`)
  if (!allGroups) return [...new Set(named)]
  if (options.share) return (await groupsOfType(client.admin, 'Share', [], onGap)).map(({ groupId }) => groupId)
  // Only consumer and Streams groups: the offsets of other protocol types, such as Connect, cannot be interpreted.
  const groups = await findGroups(client.admin, {}, onGap)
  const consumers = groups.filter(({ protocolType }) => ['consumer', 'streams', ''].includes(protocolType))
  return consumers.map(({ groupId }) => groupId).sort()
}
