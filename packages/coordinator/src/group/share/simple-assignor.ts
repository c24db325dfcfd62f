import type { Uuid } from '@ottla/protocol'
import type { TopicPartitions } from '../consumer/partitions.ts'
import { addTo } from './partition-sets.ts'

export const SIMPLE_ASSIGNOR = 'simple'

export interface AssignedMember {
  readonly memberId: string
  readonly topicIds: ReadonlySet<Uuid>
  readonly current: TopicPartitions
}

interface Place {
  readonly topicId: Uuid
  readonly partition: number
}

interface Holder {
  readonly member: AssignedMember
  readonly assigned: Map<Uuid, Set<number>>
}

/**
 * Assigns a share group's partitions evenly and with few moves, so that every partition has a member and every member
 * has at least one partition. Partitions are shared only if there are more members than partitions. If subscriptions
 * differ, each topic is assigned separately.
 */
export function assignSimply(
  members: readonly AssignedMember[],
  assignable: TopicPartitions,
): Map<string, TopicPartitions> {
  const holders: Holder[] = members.map((member) => ({ member, assigned: new Map() }))
  const topics = [...assignable].map(([topicId, partitions]) => ({
    places: [...partitions].map((partition) => ({ topicId, partition })),
    subscribers: holders.filter(({ member }) => member.topicIds.has(topicId)),
  }))
  if (topics.every(({ subscribers }) => subscribers.length === holders.length)) {
    const places = topics.flatMap((topic) => topic.places)
    spread(places, holders)
  } else {
    for (const { places, subscribers } of topics) {
      spread(
        places,
        subscribers.toSorted((one, other) => one.assigned.size - other.assigned.size),
      )
    }
  }
  return new Map(holders.map(({ member, assigned }) => [member.memberId, assigned]))
}

/**
 * Assigns each partition to the same number of members, so that the members' partition counts differ by at most one.
 */
function spread(places: readonly Place[], holders: readonly Holder[]): void {
  if (places.length === 0 || holders.length === 0) return
  const seatsPerPlace = Math.ceil(holders.length / places.length)
  const share = Math.floor((places.length * seatsPerPlace) / holders.length)
  let spareCount = (places.length * seatsPerPlace) % holders.length
  const loads = new Map(holders.map((holder) => [holder, 0]))
  const hasRoom = (holder: Holder) => loads.get(holder)! < share + Math.min(spareCount, 1)
  const seat = (holder: Holder, { topicId, partition }: Place) => {
    const load = loads.get(holder)!
    if (load === share) spareCount -= 1
    loads.set(holder, load + 1)
    addTo(holder.assigned, topicId, partition)
  }
  const free: Place[] = []
  for (const place of places) {
    let seats = seatsPerPlace
    for (const holder of holders) {
      if (seats === 0 || !holds(holder.member.current, place) || !hasRoom(holder)) continue
      seat(holder, place)
      seats -= 1
    }
    for (; seats > 0; seats -= 1) free.push(place)
  }
  free.reverse()
  for (let load = 0; load <= share; load += 1) {
    for (const holder of holders) {
      if (loads.get(holder) !== load || !hasRoom(holder)) continue
      const index = free.findLastIndex((place) => !holds(holder.assigned, place))
      if (index !== -1) seat(holder, free.splice(index, 1)[0]!)
    }
  }
}

function holds(set: TopicPartitions, { topicId, partition }: Place): boolean {
  return set.get(topicId)?.has(partition) === true
}
