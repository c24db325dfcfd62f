import { type Client, type ShareGroupDescription, type ShareOffset, succeeded } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'

export type ShareGroup = ShareGroupDescription & { readonly groupId: string }

/** The share group of this name; `undefined` for a group of another type, an unknown one, and a cluster without share groups. */
export async function findShareGroup(client: Client, groupId: string): Promise<ShareGroup | undefined> {
  try {
    return await shareGroup(client, groupId)
  } catch (error) {
    if (error instanceof ConnectionError && error.kind === 'unsupported-version') return undefined
    const errorName = error instanceof KafkaError ? error.errorName : undefined
    // What else the command asks about the group is refused in the same way, if it needs this right.
    const isOther = ['GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION', 'GROUP_AUTHORIZATION_FAILED'].includes(
      errorName ?? '',
    )
    if (isOther) return undefined
    throw error
  }
}

/** Throws GROUP_ID_NOT_FOUND where there is no share group of this name. */
export async function shareGroup(client: Client, groupId: string): Promise<ShareGroup> {
  return succeeded(await client.admin.groups.share.describe([groupId]))[0]!
}

/** The partitions that the group has state for. `startOffset` is -1 until a member has fetched. */
export async function shareOffsets(client: Client, groupId: string): Promise<ShareOffset[]> {
  const [group] = succeeded(await client.admin.groups.share.offsets([{ groupId }]))
  return succeeded(group!.offsets)
}
