import type { Admin, GroupListing } from '@ottla/client'
import { listAtCoordinators, type OnGap } from '../gaps.ts'
import { compareText } from '../partition-order.ts'

export interface GroupFilter {
  /**
   * The states and types to include, in Kafka's spelling. The brokers apply this filter, and an empty list matches all.
   */
  readonly states?: readonly string[]
  readonly types?: readonly string[]
  readonly protocol?: string | undefined
  /** Includes only consumer groups of either protocol, and groups that only store offsets. */
  readonly consumersOnly?: boolean | undefined
}

/** Returns the groups that match the filter, sorted by id. With `onGap`, an unavailable coordinator is not an error. */
export async function findGroups(admin: Admin, filter: GroupFilter, onGap?: OnGap): Promise<GroupListing[]> {
  const { states = [], types = [], protocol, consumersOnly } = filter
  const listAt = (id: number) => admin.groups.list({ states, types, brokerIds: [id] })
  const listed = await (onGap
    ? listAtCoordinators(admin, 'groups', listAt, onGap)
    : admin.groups.list({ states, types }))
  return listed
    .filter(({ protocolType }) => protocol === undefined || protocolType === protocol)
    .filter((group) => !consumersOnly || isConsumerGroup(group))
    .sort((left, right) => compareText(left.groupId, right.groupId))
}

/**
 * Lists the groups of one type. Filters on the client, so that brokers too old to filter by type return no groups
 * instead of an error.
 */
export async function groupsOfType(
  admin: Admin,
  type: 'Share' | 'Streams',
  states: readonly string[] = [],
  onGap?: OnGap,
) {
  return (await findGroups(admin, { states }, onGap)).filter((group) => group.type === type)
}

function isConsumerGroup({ type, protocolType }: GroupListing): boolean {
  if (type === 'Consumer') return true
  return type !== 'Share' && type !== 'Streams' && (protocolType === 'consumer' || protocolType === '')
}
