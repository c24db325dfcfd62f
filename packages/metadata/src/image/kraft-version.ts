import { Reader } from '@ottla/protocol'
import { kRaftVersionRecord } from '@ottla/protocol/records'
import { ControlType } from '../records/control-type.ts'
import type { MetadataImage } from './image.ts'

/** Returns the level of `kraft.version`. Unlike other features, it is stored in a Raft control record. */
export function kraftVersionOf({ quorumRecords }: Pick<MetadataImage, 'quorumRecords'>): number {
  const value = quorumRecords.get(ControlType.KRAFT_VERSION)
  return value === undefined ? 0 : kRaftVersionRecord.read(new Reader(value), 0).kRaftVersion
}
