import type { ErrorName } from '@ottla/protocol'
import { BatchView } from '@ottla/protocol/record'
import { IN_OPEN_TRANSACTION } from '@ottla/storage'
import { failedProduce } from '../../replica/failed-produce.ts'
import type { RequestContext } from '../../server/context.ts'
import { isOfTransaction } from './produced-records.ts'
import type { RequestedPartition } from './requested-partition.ts'
import { ofVerification } from './transaction-errors.ts'

const ABORTABLE_FROM = 11
/** From here on, Produce itself adds partitions to the transaction. */
const ADDING_FROM = 12

/**
 * Keeps out what is not part of a transaction that is open: a record that comes after the end of its transaction would be
 * the first of one that never ends (KIP-890). The log of each partition gives a guard, then the coordinator is asked, and
 * the log refuses the records where the transaction has ended in between. Refused partitions get their result.
 * `undefined` where there is nothing to wait for.
 */
export function admitTransaction(
  asked: readonly RequestedPartition[],
  transactionalId: string | null,
  context: RequestContext,
): Promise<void> | undefined {
  if (transactionalId === null) return undefined
  const admittance = context.apiVersion >= ADDING_FROM ? 'add' : 'verify'
  if (admittance === 'verify' && !context.broker.config.transactionPartitionVerificationEnable) return undefined
  const raisesEpoch = admittance === 'add'
  let producer: { producerId: number; producerEpoch: number } | undefined
  const unknown: RequestedPartition[] = []
  for (const partition of asked) {
    if (partition.result !== undefined || !isOfTransaction(partition.records!)) continue
    const { producerId, producerEpoch, baseSequence } = new BatchView(partition.records!)
    producer ??= { producerId, producerEpoch }
    if (producerId !== producer.producerId || producerEpoch !== producer.producerEpoch) {
      partition.result = failedProduce('INVALID_PRODUCER_ID_MAPPING')
      continue
    }
    partition.guard = context.access.topics.replicas.beginVerification(
      { topicId: partition.topic!.id, partition: partition.index },
      // Producers that leave it to Produce to add partitions have an epoch for each transaction, which begins at 0.
      { producerId, producerEpoch, baseSequence: raisesEpoch ? 0 : baseSequence, raisesEpoch },
    )
    if (partition.guard !== IN_OPEN_TRANSACTION) unknown.push(partition)
  }
  if (producer === undefined || unknown.length === 0) return undefined
  const partitions = unknown.map(({ topic, index }) => ({ topic: topic!.name, partitions: [index] }))
  const transactions = context.access.transactions.withId('WRITE', transactionalId)
  return transactions.admit({ ...producer, partitions, admittance })?.then((outcomes) => {
    for (const [position, [errorName]] of outcomes.entries()) {
      if (errorName !== 'NONE') refuse(unknown[position]!, errorName!, context.apiVersion)
    }
  })
}

/** What a producer is told where the log has refused its records because their transaction has ended. */
export function tellOfEndedTransaction(partition: RequestedPartition, apiVersion: number): void {
  if (partition.result?.errorName === 'TRANSACTION_ABORTABLE') refuse(partition, 'TRANSACTION_ABORTABLE', apiVersion)
}

/** With a text where the error alone would not say what is wrong. */
function refuse(partition: RequestedPartition, errorName: ErrorName, apiVersion: number): void {
  const told = asProduceError(errorName, apiVersion)
  partition.result = failedProduce(told)
  if (told === 'INVALID_TXN_STATE') partition.refusalText = 'The partition does not belong to the transaction.'
  if (told !== 'NOT_ENOUGH_REPLICAS') return
  partition.refusalText = `Whether the partition belongs to the transaction could not be found out: ${errorName}.`
}

/** Producers know what to do about the errors of Produce alone: one of them stands for those of the coordinator. */
function asProduceError(errorName: ErrorName, apiVersion: number): ErrorName {
  switch (errorName) {
    case 'CONCURRENT_TRANSACTIONS':
      return apiVersion >= ADDING_FROM ? errorName : 'NOT_ENOUGH_REPLICAS'
    case 'COORDINATOR_LOAD_IN_PROGRESS':
    case 'COORDINATOR_NOT_AVAILABLE':
    case 'NOT_COORDINATOR':
    case 'NETWORK_EXCEPTION':
      return 'NOT_ENOUGH_REPLICAS'
    default:
      return ofVerification(errorName, apiVersion >= ABORTABLE_FROM)
  }
}
