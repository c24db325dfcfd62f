import { Reader, Writer } from '@ottla/protocol'
import type { Assignments, Assignor, MemberSubscription } from './assignor.ts'
import { assignSticky, type Claim } from './sticky-assignment.ts'

/**
 * The sticky assignor for cooperative rebalancing (KIP-429). A partition that moves is first assigned to nobody. Its
 * owner revokes it and rejoins, and the next rebalance assigns it. The user data is the generation as an int32.
 */
export const cooperativeStickyAssignor: Assignor = {
  name: 'cooperative-sticky',
  isCooperative: true,
  userData(_owned, generationId) {
    const writer = new Writer()
    writer.int32(generationId)
    return writer.finish()
  },
  assign: (topics, members) => withoutOwnedByOthers(assignSticky(topics, members, claimOf), members),
}

/** Reads the generation from the subscription (version 2 and later), or otherwise from the user data. */
function claimOf({ ownedPartitions, generationId, userData }: MemberSubscription): Claim {
  const isInUserData = generationId < 0 && userData !== null && userData.length >= 4
  return { partitions: ownedPartitions, generationId: isInUserData ? new Reader(userData).int32() : generationId }
}

/** Withholds partitions that another member still owns, because that member may still be consuming them. */
function withoutOwnedByOthers(assignments: Assignments, members: readonly MemberSubscription[]): Assignments {
  const owners = new Map<string, Set<string>>()
  for (const { memberId, ownedPartitions } of members) {
    for (const { topic, partitions } of ownedPartitions) {
      for (const partition of partitions) {
        const key = `${partition} ${topic}`
        const known = owners.get(key)
        if (known === undefined) owners.set(key, new Set([memberId]))
        else known.add(memberId)
      }
    }
  }
  const isFree = (memberId: string, topic: string, partition: number) => {
    const having = owners.get(`${partition} ${topic}`)
    return having === undefined || (having.size === 1 && having.has(memberId))
  }
  return new Map(
    [...assignments].map(([memberId, topics]) => [
      memberId,
      topics
        .map(({ topic, partitions }) => ({
          topic,
          partitions: partitions.filter((one) => isFree(memberId, topic, one)),
        }))
        .filter(({ partitions }) => partitions.length > 0),
    ]),
  )
}
