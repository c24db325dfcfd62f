import type { Uuid } from '@ottla/protocol'
import { shareSnapshotKey, shareSnapshotValue, shareUpdateKey, shareUpdateValue } from '@ottla/protocol/records'
import { codedRecord, tombstone } from '../coded-records.ts'
import type { CoordinatorRecord } from '../shard.ts'
import type { StateBatch } from './stored-deliveries.ts'

/** Identifies a share partition: one topic partition as consumed by one share group. */
export interface SharePartitionId {
  readonly groupId: string
  readonly topicId: Uuid
  readonly partition: number
}

/** The fields that share snapshot and update records have in common, other than their state batches. */
export interface StateHead {
  readonly snapshotEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount: number
}

/**
 * The maximum number of state batches in one record. At 20 bytes each, the record then fits the smallest record batch
 * size limit in use.
 */
const RECORD_BATCHES_MAX = 10_000

/** Returns the key whose hash selects the `__share_group_state` partition. FindCoordinator uses the same key. */
export function sharePartitionKey({ groupId, topicId, partition }: SharePartitionId): string {
  return `${groupId}:${topicId}:${partition}`
}

/** Whether a snapshot with this many state batches fits into one record. */
export function fitsOneRecord(batchCount: number): boolean {
  return batchCount <= RECORD_BATCHES_MAX
}

/** Encodes a snapshot record, followed by update records for the state batches that do not fit into it. */
export function snapshotRecords(
  id: SharePartitionId,
  head: StateHead & { readonly stateEpoch: number },
  batches: Iterable<StateBatch>,
  nowMs: number,
): CoordinatorRecord[] {
  const records: CoordinatorRecord[] = []
  for (const stateBatches of inParts(batches)) {
    if (records.length > 0) {
      records.push(updateRecord(id, head, stateBatches))
      continue
    }
    const value = { ...head, createTimestamp: nowMs, writeTimestamp: nowMs, stateBatches }
    records.push(codedRecord(shareSnapshotKey, id, shareSnapshotValue, value))
  }
  return records
}

export function updateRecords(
  id: SharePartitionId,
  head: StateHead,
  batches: Iterable<StateBatch>,
): CoordinatorRecord[] {
  return Array.from(inParts(batches), (stateBatches) => updateRecord(id, head, stateBatches))
}

export function stateTombstone(id: SharePartitionId): CoordinatorRecord {
  return tombstone(shareSnapshotKey, id)
}

function updateRecord(id: SharePartitionId, head: StateHead, stateBatches: readonly StateBatch[]): CoordinatorRecord {
  return codedRecord(shareUpdateKey, id, shareUpdateValue, { ...head, stateBatches })
}

/** Splits state batches into parts that each fit a record. Always yields at least one part, possibly empty. */
function* inParts(batches: Iterable<StateBatch>): Generator<StateBatch[]> {
  let part: StateBatch[] = []
  for (const batch of batches) {
    if (part.length === RECORD_BATCHES_MAX) {
      yield part
      part = []
    }
    part.push(batch)
  }
  yield part
}
