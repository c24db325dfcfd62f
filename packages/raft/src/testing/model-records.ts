import type { LogFound } from '../core/log-view.ts'
import type { ControlRecord, EpochStart, LogEnd, Records } from '../core/records.ts'

/** A record in a test scenario. Each record is its own batch. */
export interface Entry {
  readonly epoch: number
  readonly value: string
  readonly control?: ControlRecord
}

/** Builds records for test scenarios. They need no bytes, because the Raft state machine never parses them. */
export interface ModelRecords extends Records {
  readonly entries: readonly Entry[]
}

const NO_BYTES = new Uint8Array(0)

export function modelRecords(entries: readonly Entry[], baseOffset: number): ModelRecords {
  const epochs: EpochStart[] = []
  for (const [index, { epoch }] of entries.entries()) {
    if (epochs.at(-1)?.epoch !== epoch) epochs.push({ epoch, startOffset: baseOffset + index })
  }
  const changes = entries.flatMap(({ control }, index) =>
    control === undefined || control.kind === 'leader-change' ? [] : [{ ...control, offset: baseOffset + index }],
  )
  return { bytes: NO_BYTES, baseOffset, endOffset: baseOffset + entries.length, epochs, changes, entries }
}

/** Describes a log that contains these entries after `start`. */
export function logOf(entries: readonly Entry[], start: LogEnd, newestSnapshot: LogEnd | undefined): LogFound {
  const { epochs, endOffset } = modelRecords(entries, start.offset)
  return { startOffset: start.offset, startEpoch: start.epoch, endOffset, epochs, newestSnapshot }
}
