import type { Client, PartitionName } from '@ottla/client'
import { InputError } from '@ottla/record-io'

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

/** Finds open transactions that are unknown to their coordinator and whose producer has not written for `idleMs`. */
export async function findHangingTransactions(
  client: Client,
  { brokerId, topic, partition }: TransactionSearch,
  idleMs: number,
) {
  const topics = topic === undefined ? await client.admin.topics.list() : await client.admin.topics.metadata([topic])
  const names = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter((one) => partition === undefined || one.partition === partition)
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map((one) => ({ topic: name, partition: one.partition })),
  )
  if (partition !== undefined && names.length === 0) throw new InputError(`there is no ${topic}-${partition}`)
  return client.admin.transactions.hanging(names, idleMs, brokerId)
}
