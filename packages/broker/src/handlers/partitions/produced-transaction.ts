import type { ErrorName } from '@ottla/protocol'
import { BatchView } from '@ottla/protocol/record'
import { IN_OPEN_TRANSACTION } from '@ottla/storage'
import { failedProduce } from '../../replica/failed-produce.ts'
import type { RequestContext } from '../../server/context.ts'
import { isOfTransaction } from './produced-records.ts'
import type { RequestedPartition } from './requested-partition.ts'
import { mapVerificationError } from './transaction-errors.ts'

const ABORTABLE_FROM = 11
/** From this version, Produce implicitly adds partitions to the transaction. */
const ADDING_FROM = 12

/**
 * Rejects transactional records that are not part of an open transaction. A record that arrives after its transaction
 * has ended would otherwise start a hanging transaction (KIP-890). The check has three steps: each partition's log
 * issues a verification guard, the coordinator verifies the partition, and the log rejects the append if the
 * transaction ended in between. Sets the result of each rejected partition. Returns `undefined` if there is nothing to
 * wait for.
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
    if (rejectAsFollower(partition, context)) continue
    partition.guard = context.access.topics.replicas.beginVerification(
      { topicId: partition.topic!.id, partition: partition.index },
      // With implicit partition adds, each transaction has its own epoch, and its sequence numbers start at 0.
      { producerId, producerEpoch, baseSequence: raisesEpoch ? 0 : baseSequence, raisesEpoch },
    )
    if (partition.guard !== IN_OPEN_TRANSACTION) unknown.push(partition)
  }
  if (producer === undefined || unknown.length === 0) return undefined
  const partitions = unknown.map(({ topic, index }) => ({ topic: topic!.name, partitions: [index] }))
  const transactions = context.access.transactions.withId('WRITE', transactionalId)
  return transactions.admit({ ...producer, partitions, admittance })?.then((outcomes) => {
    for (const [position, [errorName]] of outcomes.entries()) {
      const partition = unknown[position]!
      if (errorName !== 'NONE' && !rejectAsFollower(partition, context))
        reject(partition, errorName!, context.apiVersion)
    }
  })
}

/** A broker that has lost its partitions may not reach the coordinator either, and only this error sends the producer elsewhere. */
function rejectAsFollower(partition: RequestedPartition, { access }: RequestContext): boolean {
  if (!access.topics.replicas.isFollowing({ topicId: partition.topic!.id, partition: partition.index })) return false
  partition.result = failedProduce('NOT_LEADER_OR_FOLLOWER')
  return true
}

/** Translates the log's rejection of records whose transaction has ended into the error for this Produce version. */
export function reportEndedTransaction(partition: RequestedPartition, apiVersion: number): void {
  if (partition.result?.errorName === 'TRANSACTION_ABORTABLE') reject(partition, 'TRANSACTION_ABORTABLE', apiVersion)
}

/** Fails a partition, adding a message if the error code alone would be misleading. */
function reject(partition: RequestedPartition, errorName: ErrorName, apiVersion: number): void {
  const mapped = asProduceError(errorName, apiVersion)
  partition.result = failedProduce(mapped)
  if (mapped === 'INVALID_TXN_STATE') partition.rejectionText = 'The partition does not belong to the transaction.'
  if (mapped !== 'NOT_ENOUGH_REPLICAS') return
  partition.rejectionText = `Could not verify that the partition belongs to the transaction: ${errorName}.`
}

/** Maps a coordinator error to an error that producers know how to handle in a Produce response. */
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
      return mapVerificationError(errorName, apiVersion >= ABORTABLE_FROM)
  }
}
