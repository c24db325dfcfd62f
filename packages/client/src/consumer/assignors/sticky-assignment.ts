import {
  type AssignableTopic,
  AssignmentBuilder,
  type Assignments,
  compareText,
  inMemberOrder,
  type MemberSubscription,
  subscribersByTopic,
  type TopicPartitions,
} from './assignor.ts'
import { hasReplicaInRack, needsRacks } from './rack-awareness.ts'

/** The partitions that a member owned, and the generation in which they were assigned. */
export interface Claim {
  readonly generationId: number
  readonly partitions: readonly TopicPartitions[]
}

interface Member {
  readonly subscription: MemberSubscription
  load: number
}

interface Partition {
  readonly topic: AssignableTopic
  readonly partition: number
  owner: Member | undefined
}

/**
 * A pool is a set of topics that have the same subscribers, so any of its partitions can move to any of those members.
 */
interface Pool {
  readonly members: readonly Member[]
  readonly partitions: Partition[]
  /** The partitions that each member has from this set of topics with the same subscribers. */
  readonly owned: Map<Member, Set<Partition>>
}

/**
 * Balances partitions as evenly as the subscriptions allow, while keeping existing assignments. A partition moves only
 * if its owner has at least two more than the receiver. If two members claim a partition, the later generation wins; if
 * the generations are equal, neither does.
 */
export function assignSticky(
  topics: readonly AssignableTopic[],
  members: readonly MemberSubscription[],
  claimOf: (member: MemberSubscription) => Claim,
): Assignments {
  const ordered = inMemberOrder(members).map((subscription): Member => ({ subscription, load: 0 }))
  const owners = claimedOwners(ordered, claimOf)
  const pools = poolsOf(topics, ordered)
  for (const pool of pools) keepOwned(pool, owners)
  for (const pool of pools) assignRemaining(pool, needsRacksIn(pool))
  // Moving a partition within one `Pool` (topics with the same subscribers) may enable a move within another. Every
  // move reduces the imbalance, so the loop ends.
  for (let isMoving = true; isMoving;) {
    isMoving = false
    for (const pool of pools) while (moveOne(pool)) isMoving = true
  }
  const built = new AssignmentBuilder(members)
  for (const { partitions } of pools) {
    for (const { owner, topic, partition } of partitions) {
      built.add(owner!.subscription.memberId, topic.name, partition)
    }
  }
  return built.build()
}

/** The previous owner of each partition, by topic. */
type Owners = ReadonlyMap<string, ReadonlyMap<number, Member | undefined>>

function claimedOwners(members: readonly Member[], claimOf: (member: MemberSubscription) => Claim): Owners {
  const owners = new Map<string, Map<number, Member | undefined>>()
  const generations = new Map<string, Map<number, number>>()
  for (const member of members) {
    const { generationId, partitions } = claimOf(member.subscription)
    for (const { topic, partitions: claimed } of partitions) {
      const ofTopic = owners.get(topic) ?? new Map<number, Member | undefined>()
      const since = generations.get(topic) ?? new Map<number, number>()
      owners.set(topic, ofTopic)
      generations.set(topic, since)
      for (const partition of claimed) {
        const other = since.get(partition)
        if (other !== undefined && other > generationId) continue
        ofTopic.set(partition, other === generationId && ofTopic.get(partition) !== member ? undefined : member)
        since.set(partition, generationId)
      }
    }
  }
  return owners
}

/**
 * Groups topics that have the same subscribers into pools. Pools with few subscribers come first, so that pools with
 * more subscribers can even out the load afterwards.
 */
function poolsOf(topics: readonly AssignableTopic[], members: readonly Member[]): Pool[] {
  const subscribers = subscribersByTopic(members, ({ subscription }) => subscription.topics)
  const numbers = new Map(members.map((member, index) => [member, index]))
  const pools = new Map<string, Pool>()
  for (const topic of [...topics].sort((a, b) => compareText(a.name, b.name))) {
    const wanting = subscribers.get(topic.name)
    if (wanting === undefined) continue
    const key = wanting.map((member) => numbers.get(member)).join()
    const pool = pools.get(key) ?? {
      members: wanting,
      partitions: [],
      owned: new Map(wanting.map((m) => [m, new Set()])),
    }
    pools.set(key, pool)
    for (let partition = 0; partition < topic.partitionCount; partition += 1) {
      pool.partitions.push({ topic, partition, owner: undefined })
    }
  }
  return [...pools.values()].sort((a, b) => a.members.length - b.members.length)
}

function needsRacksIn(pool: Pool): boolean {
  return needsRacks(
    [...new Set(pool.partitions.map(({ topic }) => topic))],
    pool.members.map(({ subscription }) => subscription),
  )
}

/**
 * Keeps each partition with its previous owner, unless the owner's rack has no replica of it and another member's rack
 * has one.
 */
function keepOwned(pool: Pool, owners: Owners): void {
  const areRacksNeeded = needsRacksIn(pool)
  for (const partition of pool.partitions) {
    const owner = owners.get(partition.topic.name)?.get(partition.partition)
    if (owner === undefined || !pool.owned.has(owner)) continue
    const isKept =
      !areRacksNeeded || isRackLocal(owner, partition) || !pool.members.some((member) => isRackLocal(member, partition))
    if (isKept) give(pool, partition, owner)
  }
}

function assignRemaining(pool: Pool, areRacksNeeded: boolean): void {
  const share = Math.ceil(pool.partitions.length / pool.members.length)
  if (areRacksNeeded) {
    for (const partition of pool.partitions) {
      if (partition.owner !== undefined) continue
      const near = leastLoaded(pool.members.filter((member) => member.load < share && isRackLocal(member, partition)))
      if (near !== undefined) give(pool, partition, near)
    }
  }
  for (const partition of pool.partitions) {
    if (partition.owner === undefined) give(pool, partition, leastLoaded(pool.members)!)
  }
}

/**
 * Moves one partition from the most loaded member to the least loaded. Returns false if that would not improve the
 * balance.
 */
function moveOne(pool: Pool): boolean {
  const receiver = leastLoaded(pool.members)!
  let donor: Member | undefined
  for (const member of pool.members) {
    if (pool.owned.get(member)!.size > 0 && (donor === undefined || member.load > donor.load)) donor = member
  }
  if (donor === undefined || donor.load < receiver.load + 2) return false
  const offered = pool.owned.get(donor)!
  let moved: Partition | undefined
  for (const partition of offered) {
    moved = partition
    if (receiver.subscription.rackId === null || isRackLocal(receiver, partition)) break
  }
  offered.delete(moved!)
  donor.load -= 1
  give(pool, moved!, receiver)
  return true
}

function give(pool: Pool, partition: Partition, owner: Member): void {
  partition.owner = owner
  owner.load += 1
  pool.owned.get(owner)!.add(partition)
}

function isRackLocal({ subscription }: Member, { topic, partition }: Partition): boolean {
  return hasReplicaInRack(topic, partition, subscription.rackId)
}

function leastLoaded(members: readonly Member[]): Member | undefined {
  let least: Member | undefined
  for (const member of members) if (least === undefined || member.load < least.load) least = member
  return least
}
