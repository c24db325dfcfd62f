import { type Client, type ShareGroupDescription, type ShareOffset, succeeded } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'
import { isOutage, namePartitions, type OnGap } from '../gaps.ts'

export type ShareGroup = ShareGroupDescription & { readonly groupId: string }

/**
 * Describes a share group. Returns `undefined` if the group is unknown or of another type, or if the cluster has no
 * share groups.
 */
export async function findShareGroup(client: Client, groupId: string): Promise<ShareGroup | undefined> {
  try {
    return await shareGroup(client, groupId)
  } catch (error) {
    if (error instanceof ConnectionError && error.kind === 'unsupported-version') return undefined
    const errorName = error instanceof KafkaError ? error.errorName : undefined
    // An authorization failure is ignored here; the caller's next request fails the same way if it needs the
    // permission.
    const isOther = ['GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION', 'GROUP_AUTHORIZATION_FAILED'].includes(
      errorName ?? '',
    )
    if (isOther) return undefined
    throw error
  }
}

/** Describes a share group. Throws GROUP_ID_NOT_FOUND if there is none with this id. */
export async function shareGroup(client: Client, groupId: string): Promise<ShareGroup> {
  return succeeded(await client.admin.groups.share.describe([groupId]))[0]!
}

/**
 * Returns the offsets of the partitions that a share group has state for. `startOffset` is -1 until a member has
 * fetched. With `onGap`, partitions that an outage makes unavailable are left out instead of causing an error.
 */
export async function shareOffsets(client: Client, groupId: string, onGap?: OnGap): Promise<ShareOffset[]> {
  const [group] = succeeded(await client.admin.groups.share.offsets([{ groupId }]))
  const missing = onGap ? group!.offsets.filter(({ error }) => isOutage(error)) : []
  if (missing.length > 0) onGap?.(`the offsets of ${namePartitions(missing)}`, missing[0]!.error!)
  return succeeded(group!.offsets.filter((one) => !missing.includes(one)))
}
