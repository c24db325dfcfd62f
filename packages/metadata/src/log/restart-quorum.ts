import type { Disk } from '@ottla/platform'
import { Reader, Writer } from '@ottla/protocol'
import { controlBatch } from '@ottla/protocol/record'
import { votersRecord } from '@ottla/protocol/records'
import { decodeQuorumState, encodeQuorumState, QuorumStateError } from '@ottla/raft'
import { readTextFile } from '@ottla/storage'
import type { MetadataImage } from '../image/image.ts'
import { imageRecords } from '../image/image-records.ts'
import { findUnusedProducerId } from '../image/producer-ids.ts'
import { ControlType } from '../records/control-type.ts'
import { type MetadataRecord, metadataRecord } from '../records/record.ts'
import { type InitialVoter, memberOf } from './format-cluster.ts'
import { type MetadataLogParts, metadataLogOn, QUORUM_STATE } from './log-adapter.ts'
import { logStoreOn, quorumStoreOn } from './quorum-files.ts'
import { encodeBatches } from './record-batch.ts'
import { replayLog } from './replay.ts'

const PARTITION_EPOCH_MARGIN = 1_000
const PRODUCER_ID_MARGIN = 10_000_000
const BATCH_BYTES = 512 * 1024

/** Returns the voters that a metadata log names, or undefined if they are static. */
export function storedVoters({ quorumRecords }: MetadataImage) {
  const bytes = quorumRecords.get(ControlType.KRAFT_VOTERS)
  return bytes && votersRecord.read(new Reader(bytes), 0).voters
}

/** Returns the epoch in the `quorum-state` of a metadata log's directory, or 0 if that is missing or damaged. */
export async function readQuorumEpoch(disk: Disk, folder: string): Promise<number> {
  const text = await readTextFile(disk, `${folder}/${QUORUM_STATE}`)
  try {
    return text === undefined ? 0 : decodeQuorumState(text).election.epoch
  } catch (error) {
    if (error instanceof QuorumStateError && error.kind === 'damaged') return 0
    throw error
  }
}

/**
 * Makes a stopped controller continue in `epoch`, which must be higher than any that the lost quorum has used. With
 * `soleVoter`, it also replaces the voters of a dynamic quorum.
 */
export async function restartQuorum(
  files: MetadataLogParts,
  { epoch, nowMs, soleVoter }: { epoch: number; nowMs: number; soleVoter: InitialVoter | undefined },
): Promise<void> {
  const election = { epoch, leaderId: -1, vote: undefined }
  await quorumStoreOn(files).save(encodeQuorumState({ election, voterIds: [] }, soleVoter === undefined ? 0 : 1))
  const store = logStoreOn(files)
  const { image, hasOpenTransaction } = await replayLog(metadataLogOn(files))
  // The next active controller would abort an open transaction, and these records with it.
  const abort = hasOpenTransaction ? [metadataRecord('abortTransaction', 0, { reason: 'the quorum was lost' })] : []
  const start = { baseOffset: store.endOffset, epoch, timestampMs: nowMs }
  for (const { bytes } of encodeBatches([...abort, ...advanceCounters(image, nowMs)], start, BATCH_BYTES))
    await store.append(bytes)
  if (soleVoter !== undefined) {
    const writer = new Writer()
    votersRecord.write(writer, { version: 0, voters: [memberOf(soleVoter)] }, 0)
    const place = { baseOffset: files.log.logEndOffset, partitionLeaderEpoch: epoch, timestampMs: nowMs }
    await store.append(controlBatch(place, [{ type: 'KRAFT_VOTERS', value: writer.finish() }]))
  }
  await store.flush()
}

/**
 * Skips the producer ids and epochs that the lost end of the log may have assigned. A second producer with the same id
 * has its batches dropped as duplicates, and a reused leader epoch hides a divergence from followers and consumers.
 */
function* advanceCounters(image: MetadataImage, nowMs: number): Iterable<MetadataRecord> {
  // The next active controller may be Apache Kafka's, which only counts up.
  const nextProducerId = findUnusedProducerId(image, nowMs) + PRODUCER_ID_MARGIN
  yield metadataRecord('producerIds', 0, { brokerId: -1, brokerEpoch: -1, nextProducerId })
  for (const record of imageRecords(image)) {
    if (record.kind !== 'partition') continue
    const leaderEpoch = record.value.leaderEpoch + PARTITION_EPOCH_MARGIN
    const partitionEpoch = record.value.partitionEpoch + PARTITION_EPOCH_MARGIN
    yield metadataRecord('partition', record.version, { ...record.value, leaderEpoch, partitionEpoch })
  }
}
