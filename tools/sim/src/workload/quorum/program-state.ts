import { joinBytes, Writer } from '@ottla/protocol'
import { batches, controlBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { snapshotFooterRecord, snapshotHeaderRecord } from '@ottla/protocol/records'
import type { Voter } from '@ottla/raft'
import { type BatchMark, encodeControlRecords } from '@ottla/raft/testing'

/** The state of the test state machine: a checksum of all batches up to an offset. */
export interface ProgramState {
  readonly offset: number
  /** The leader epoch of the last batch. */
  readonly epoch: number
  readonly checksum: number
  /** The `kraft.version` from the log. Snapshots must preserve it and the voter set. */
  readonly kraftVersion: number
  readonly voters: readonly Voter[]
}

export const FIRST_STATE: ProgramState = { offset: 0, epoch: 0, checksum: 1, kraftVersion: 0, voters: [] }

export function stateAfter(state: ProgramState, { endOffset, epoch, crc }: BatchMark): ProgramState {
  const checksum = Math.imul(state.checksum ^ crc ^ epoch, 0x01000193) >>> 0
  return { ...state, offset: endOffset, epoch, checksum }
}

/** Encodes the state as a metadata snapshot. */
export function snapshotOf(state: ProgramState): Uint8Array {
  const records = new RecordBatchBuilder({ baseOffset: 3, partitionLeaderEpoch: state.epoch })
  records.append(
    0,
    null,
    Uint8Array.from(JSON.stringify(state), (character) => character.charCodeAt(0)),
  )
  return framed(state, records.buildSync())
}

/** Returns the bootstrap snapshot that formatting writes for an initial voter. */
export function formattedSnapshot(voters: readonly Voter[]): Uint8Array {
  return framed({ ...FIRST_STATE, kraftVersion: 1, voters }, new Uint8Array(0))
}

function framed({ epoch, kraftVersion, voters }: ProgramState, body: Uint8Array): Uint8Array {
  const place = { partitionLeaderEpoch: epoch, timestampMs: 0 }
  const header = new Writer()
  snapshotHeaderRecord.write(header, { lastContainedLogTimestamp: 0 }, 0)
  const footer = new Writer()
  snapshotFooterRecord.write(footer, {}, 0)
  const records = [{ kind: 'kraft-version', kraftVersion } as const, { kind: 'voters', voters } as const]
  return joinBytes([
    controlBatch({ ...place, baseOffset: 0 }, [{ type: 'SNAPSHOT_HEADER', value: header.finish() }]),
    ...(kraftVersion === 0 ? [] : [encodeControlRecords(records, { baseOffset: 1, epoch, timestampMs: 0 })]),
    body,
    controlBatch({ ...place, baseOffset: 4 }, [{ type: 'SNAPSHOT_FOOTER', value: footer.finish() }]),
  ])
}

export function stateIn(snapshot: Uint8Array): ProgramState {
  for (const batch of batches(snapshot)) {
    if (batch.isControl) continue
    for (const { value } of batch.records()) return JSON.parse(String.fromCharCode(...value!)) as ProgramState
  }
  throw new Error('the snapshot holds no state')
}
