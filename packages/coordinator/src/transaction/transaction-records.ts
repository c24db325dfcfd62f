import {
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
} from '@ottla/protocol'
import { transactionLogKey, transactionLogValue } from '@ottla/protocol/records'
import type { CoordinatorRecord } from '../shard.ts'
import { listed, withPartitions } from './partition-set.ts'
import { EPOCH_RAISING_VERSION, NO_EPOCH, NO_PRODUCER_ID, type Transaction } from './transaction.ts'
import { statesById } from './transaction-state.ts'

/** The version of the transaction record value at `transaction.version` 0. Higher levels use record version 1. */
const OLD_VALUE_VERSION = 0
const VALUE_VERSION = 1

export function transactionRecord(transaction: Transaction, transactionVersion: number): CoordinatorRecord {
  const version = transactionVersion >= 1 || needsLaterFields(transaction) ? VALUE_VERSION : OLD_VALUE_VERSION
  const { transactionalId, producerId, producerEpoch, timeoutMs, state, partitions, startMs, updateMs } = transaction
  const { previousProducerId, nextProducerId, clientVersion } = transaction
  const later = { previousProducerId, nextProducerId, clientTransactionVersion: clientVersion }
  const topics = listed(partitions).map(({ topic, partitions: partitionIds }) => ({ topic, partitionIds }))
  const value = {
    producerId,
    producerEpoch,
    transactionTimeoutMs: timeoutMs,
    transactionStatus: statesById.indexOf(state),
    // As in Kafka, the partition list is null in the Empty state, and is an empty list after a completed transaction.
    transactionPartitions: state === 'Empty' ? null : topics,
    transactionLastUpdateTimestampMs: updateMs,
    transactionStartTimestampMs: startMs,
    ...(version === OLD_VALUE_VERSION ? {} : later),
  }
  return { key: keyOf(transactionalId), value: encodeCoordinatorValue(transactionLogValue, value, version) }
}

/**
 * Whether the record needs version 1 to store a producer id change that the producer already knows of. Such a change
 * happens only under transaction version 2, so all brokers can read record version 1, even after `transaction.version`
 * is downgraded.
 */
function needsLaterFields({ clientVersion, producerId, previousProducerId, nextProducerId }: Transaction): boolean {
  if (clientVersion < EPOCH_RAISING_VERSION) return false
  return (
    nextProducerId !== NO_PRODUCER_ID || (previousProducerId !== NO_PRODUCER_ID && previousProducerId !== producerId)
  )
}

export function transactionTombstone(transactionalId: string): CoordinatorRecord {
  return { key: keyOf(transactionalId), value: null }
}

export function isTransactionKey(recordType: number): boolean {
  return recordType === transactionLogKey.apiKey
}

export function readTransactionalId(key: Uint8Array): string {
  return decodeCoordinatorKey(transactionLogKey, key).transactionalId
}

export function readTransaction(transactionalId: string, bytes: Uint8Array): Transaction {
  const { value } = decodeCoordinatorValue(transactionLogValue, bytes)
  const state = statesById[value.transactionStatus]
  if (state === undefined) throw new Error(`transaction ${transactionalId} is in state ${value.transactionStatus}`)
  const topics = value.transactionPartitions ?? []
  return {
    transactionalId,
    state,
    producerId: value.producerId,
    producerEpoch: value.producerEpoch,
    previousProducerId: value.previousProducerId,
    nextProducerId: value.nextProducerId,
    lastProducerEpoch: NO_EPOCH,
    timeoutMs: value.transactionTimeoutMs,
    partitions: withPartitions(
      new Map(),
      topics.map(({ topic, partitionIds }) => ({ topic, partitions: partitionIds })),
    ),
    startMs: value.transactionStartTimestampMs,
    updateMs: value.transactionLastUpdateTimestampMs,
    clientVersion: value.clientTransactionVersion,
  }
}

function keyOf(transactionalId: string): Uint8Array {
  return encodeCoordinatorKey(transactionLogKey, { transactionalId })
}
