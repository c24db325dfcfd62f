import type { Disk } from '@ottla/platform'
import { Reader, Writer } from '@ottla/protocol'
import { controlBatch } from '@ottla/protocol/record'
import { votersRecord } from '@ottla/protocol/records'
import { decodeQuorumState, encodeQuorumState, QuorumStateError } from '@ottla/raft'
import { readTextFile } from '@ottla/storage'
import type { MetadataImage } from '../image/image.ts'
import { ControlType } from '../records/control-type.ts'
import { type InitialVoter, memberOf } from './format-cluster.ts'
import { type MetadataLogParts, QUORUM_STATE } from './log-adapter.ts'
import { logStoreOn, quorumStoreOn } from './quorum-files.ts'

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
  if (soleVoter === undefined) return
  const writer = new Writer()
  votersRecord.write(writer, { version: 0, voters: [memberOf(soleVoter)] }, 0)
  const place = { baseOffset: files.log.logEndOffset, partitionLeaderEpoch: epoch, timestampMs: nowMs }
  const store = logStoreOn(files)
  await store.append(controlBatch(place, [{ type: 'KRAFT_VOTERS', value: writer.finish() }]))
  await store.flush()
}
