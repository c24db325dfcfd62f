import type { Client, PartitionName } from '@ottla/client'
import { InputError } from '@ottla/record-io'
import { type OnGap, orGap, withLeaders } from './gaps.ts'
import { sortPartitions } from './partition-order.ts'

/**
 * Returns the producer whose open transaction starts at this offset, in the form that `admin.transactions.abort` takes.
 */
export async function transactionProducerAt(client: Client, name: PartitionName, startOffset: number) {
  const producers = await client.admin.transactions.producers(name)
  const found = producers.find(({ transactionStartOffset }) => transactionStartOffset === startOffset)
  if (found === undefined) {
    throw new InputError(`no transaction is open in ${name.topic}-${name.partition} that begins at ${startOffset}`)
  }
  // The partition reports coordinator epoch -1 until the producer's first transaction marker is written. Use 0 in that
  // case: it is the lowest coordinator epoch, so it fences no coordinator.
  return { ...found, coordinatorEpoch: Math.max(0, found.coordinatorEpoch) }
}

export interface TransactionSearch {
  readonly brokerId?: number
  readonly topic?: string
  readonly partition?: number
}

/**
 * Finds open transactions that are unknown to their coordinator and whose producer has not written for `idleMs`. With
 * `onGap`, it skips the partitions that an outage makes unavailable.
 */
export async function findHangingTransactions(
  client: Client,
  { brokerId, topic, partition }: TransactionSearch,
  idleMs: number,
  onGap?: OnGap,
) {
  const topics = topic === undefined ? await client.admin.topics.list() : await client.admin.topics.metadata([topic])
  const names = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter((one) => partition === undefined || one.partition === partition)
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map((one) => ({ topic: name, partition: one.partition })),
  )
  if (partition !== undefined && names.length === 0) throw new InputError(`there is no ${topic}-${partition}`)
  const search = (partitions: readonly PartitionName[]) =>
    client.admin.transactions.hanging(partitions, idleMs, brokerId)
  if (onGap === undefined) return search(names)
  const byLeader = new Map<number | undefined, PartitionName[]>()
  for (const name of withLeaders(client, names, 'the producers', onGap)) {
    const leader = client.metadata.snapshot.partition(name.topic, name.partition)?.leader
    if (byLeader.has(leader)) byLeader.get(leader)!.push(name)
    else byLeader.set(leader, [name])
  }
  const found = await Promise.all(
    [...byLeader].map(([id, led]) =>
      orGap(`the transactions in the partitions that broker ${id} leads`, search(led), onGap),
    ),
  )
  return sortPartitions(found.flatMap((hanging) => hanging ?? []))
}
