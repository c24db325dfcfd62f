import { decodeAssignment, decodeMetadata, encodeAssignment, encodeMetadata } from '../group/wire.ts'
import { decodeConfigRecord, encodeConfigRecord } from '../storage/config-record.ts'
import { decodeOffsetRecord, OffsetTable } from '../storage/offset-table.ts'
import type { TextRecord } from '../storage/record-log.ts'
import { decodeStatusRecord, encodeStatusRecord } from '../storage/status-record.ts'

/** Decodes an internal topic record that another worker wrote and encodes it again, to compare the formats. */
export function rewriteInternalRecord(topic: 'config' | 'status' | 'offset', record: TextRecord): TextRecord {
  if (topic === 'config') return encodeConfigRecord(decodeConfigRecord(record))
  if (topic === 'status') return encodeStatusRecord(decodeStatusRecord(record))
  const offset = decodeOffsetRecord(record)
  return new OffsetTable().encode(offset.connector, [offset])[0]!
}

/** Decodes a group member's metadata or assignment and encodes it again, to compare the formats. */
export function rewriteMemberBytes(request: 'JOIN_GROUP' | 'SYNC_GROUP', bytes: Uint8Array): Uint8Array {
  return request === 'JOIN_GROUP' ? encodeMetadata(decodeMetadata(bytes)) : encodeAssignment(decodeAssignment(bytes))
}
