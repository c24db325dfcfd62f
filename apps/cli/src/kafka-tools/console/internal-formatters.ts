import type { ConsumedRecord } from '@ottla/client'
import { type MessageCodec, Reader } from '@ottla/protocol'
import { recordToJson } from '@ottla/protocol/record-json'
import * as records from '@ottla/protocol/records'
import { isUndecodable } from '@ottla/record-io/internal-topics'
import { InputError } from '../../errors/report.ts'

// biome-ignore lint/suspicious/noExplicitAny: what a codec reads goes back into the same codec
type Codec = MessageCodec<any>

/**
 * The formatters for `__consumer_offsets`, `__transaction_state` and `__share_group_state`. As in Kafka, no newline
 * follows an object.
 */
export const internalFormatters = new Map([
  [
    'OffsetsMessageFormatter',
    jsonFormatter([
      [records.legacyOffsetCommitKey, records.legacyOffsetCommitValue],
      [records.offsetCommitKey, records.offsetCommitValue],
    ]),
  ],
  ['GroupMetadataMessageFormatter', jsonFormatter([[records.groupMetadataKey, records.groupMetadataValue]])],
  ['TransactionLogMessageFormatter', jsonFormatter([[records.transactionLogKey, records.transactionLogValue]])],
  [
    'ShareGroupMessageFormatter',
    jsonFormatter([
      [records.shareGroupMemberMetadataKey, records.shareGroupMemberMetadataValue],
      [records.shareGroupMetadataKey, records.shareGroupMetadataValue],
      [records.shareGroupTargetAssignmentMetadataKey, records.shareGroupTargetAssignmentMetadataValue],
      [records.shareGroupTargetAssignmentMemberKey, records.shareGroupTargetAssignmentMemberValue],
      [records.shareGroupCurrentMemberAssignmentKey, records.shareGroupCurrentMemberAssignmentValue],
      [records.shareGroupStatePartitionMetadataKey, records.shareGroupStatePartitionMetadataValue],
    ]),
  ],
  [
    'group.share.ShareGroupStateMessageFormatter',
    jsonFormatter([
      [records.shareSnapshotKey, records.shareSnapshotValue],
      [records.shareUpdateKey, records.shareUpdateValue],
    ]),
  ],
])

function jsonFormatter(types: readonly (readonly [key: Codec, value: Codec])[]) {
  const dataOf = (codec: Codec, reader: Reader, version: number) =>
    recordToJson(codec, codec.read(reader, version), version)
  const versioned = (codec: Codec, reader: Reader) => {
    const version = reader.int16()
    return { version, data: dataOf(codec, reader, version) }
  }
  return ({ key, value, topic, partition, offset }: ConsumedRecord, output: Uint8Array[]): void => {
    if (key === null) return
    try {
      const reader = new Reader(key)
      const type = reader.int16()
      const codecs = types.find(([{ apiKey }]) => apiKey === type)
      if (codecs === undefined) return
      const shown = {
        key: { type, data: dataOf(codecs[0], reader, 0) },
        value: value && versioned(codecs[1], new Reader(value)),
      }
      output.push(Buffer.from(JSON.stringify(shown)))
    } catch (cause) {
      if (!isUndecodable(cause)) throw cause
      throw new InputError(
        `the record at offset ${offset} of ${topic}-${partition} cannot be decoded: ${cause.message}`,
        { cause },
      )
    }
  }
}
