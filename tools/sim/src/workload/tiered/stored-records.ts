import { decodeRemoteMetadata, type RemoteMetadataEvent } from '@ottla/broker/testing'
import type { SimulatedNode } from '@ottla/platform/simulated'
import { type BatchView, batches, CorruptBatchError } from '@ottla/protocol/record'
import { baseOffsetOf, segmentPathsOn } from '../../checkers/replica-copies.ts'
import type { KnownRecord } from '../../checkers/tiered-ledger.ts'

const METADATA_PARTITION = '__remote_log_metadata-0'

/** Returns the base offset of a replica's first local segment, or 0 if the machine has none. */
export function localStartOn(machine: SimulatedNode, folder: string): number {
  const [path] = segmentPathsOn(machine, folder)
  return path === undefined ? 0 : baseOffsetOf(path)
}

export function recordsIn(batch: BatchView): KnownRecord[] {
  return Array.from(batch.records(), ({ offset, value, timestamp }) => ({
    offset,
    value: Buffer.from(value!).toString(),
    timestampMs: timestamp,
  }))
}

/** Reads a machine's replica of the metadata topic, up to any damage that a kill or a power loss has left. */
export function readRemoteMetadata(machine: SimulatedNode): RemoteMetadataEvent[] {
  const events: RemoteMetadataEvent[] = []
  try {
    for (const path of segmentPathsOn(machine, METADATA_PARTITION)) {
      for (const batch of batches(machine.disk.volume.content(path))) {
        if (!batch.isCrcValid()) return events
        for (const { value } of batch.records()) events.push(decodeRemoteMetadata(value!)!)
      }
    }
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error
  }
  return events
}
