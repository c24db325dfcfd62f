import { type MessageCodec, Reader, Writer } from '@ottla/protocol'
import {
  type BatchView,
  type ControlRecord as ControlBytes,
  controlBatch,
  controlRecordType,
} from '@ottla/protocol/record'
import { kRaftVersionRecord, leaderChangeMessage, type VotersRecord, votersRecord } from '@ottla/protocol/records'
import type { ControlRecord, QuorumChange } from './core/records.ts'
import type { Voter } from './core/voters.ts'

/** Encodes the leader's control records as one control batch. */
export function encodeControlRecords(
  records: readonly ControlRecord[],
  place: { readonly baseOffset: number; readonly epoch: number; readonly timestampMs: number },
): Uint8Array {
  const { baseOffset, epoch: partitionLeaderEpoch, timestampMs } = place
  return controlBatch({ baseOffset, partitionLeaderEpoch, timestampMs }, records.map(encodeControlRecord))
}

function encodeControlRecord(record: ControlRecord): ControlBytes {
  const writer = new Writer()
  switch (record.kind) {
    case 'leader-change': {
      const voters = record.voterIds.map((voterId) => ({ voterId }))
      const grantingVoters = record.grantingVoterIds.map((voterId) => ({ voterId }))
      leaderChangeMessage.write(writer, { version: 0, leaderId: record.leaderId, voters, grantingVoters }, 0)
      return { type: 'LEADER_CHANGE', value: writer.finish() }
    }
    case 'kraft-version':
      kRaftVersionRecord.write(writer, { version: 0, kRaftVersion: record.kraftVersion }, 0)
      return { type: 'KRAFT_VERSION', value: writer.finish() }
    case 'voters':
      votersRecord.write(writer, { version: 0, voters: record.voters.map(encodeVoter) }, 0)
      return { type: 'KRAFT_VOTERS', value: writer.finish() }
  }
}

function encodeVoter({ id, directoryId, endpoints, kraftVersions }: Voter) {
  const { min: minSupportedVersion, max: maxSupportedVersion } = kraftVersions
  return {
    voterId: id,
    voterDirectoryId: directoryId,
    endpoints,
    kRaftVersionFeature: { minSupportedVersion, maxSupportedVersion },
  }
}

/** Extracts the voter sets and `kraft.version` changes from a control batch. */
export function quorumChangesIn(batch: BatchView): readonly QuorumChange[] {
  if (!batch.isControl) return []
  const changes: QuorumChange[] = []
  for (const { offset, key, value } of batch.records()) {
    const type = controlRecordType(key)
    if (value === null) continue
    if (type === 'KRAFT_VERSION') changes.push({ offset, kraftVersion: decode(kRaftVersionRecord, value).kRaftVersion })
    if (type === 'KRAFT_VOTERS') changes.push({ offset, voters: decode(votersRecord, value).voters.map(decodeVoter) })
  }
  return changes
}

function decodeVoter({
  voterId,
  voterDirectoryId,
  endpoints,
  kRaftVersionFeature,
}: VotersRecord['voters'][number]): Voter {
  const { minSupportedVersion: min, maxSupportedVersion: max } = kRaftVersionFeature
  return { id: voterId, directoryId: voterDirectoryId, endpoints, kraftVersions: { min, max } }
}

/** Decodes a control record value, whose first field is its version. */
function decode<Message>(codec: MessageCodec<Message>, value: Uint8Array): Message {
  return codec.read(new Reader(value), new Reader(value).int16())
}
