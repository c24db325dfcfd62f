import type { ConsumedRecord } from '@ottla/client'
import { Reader } from '@ottla/protocol'
import { jsonText, recordToJson } from '@ottla/protocol/record-json'
import type { JsonTexts } from '../shown-record.ts'
import { type CoordinatorRecord, offsetsRecords, shareStateRecords, transactionRecords } from './record-types.ts'
import { isUndecodable } from './undecodable.ts'

const byTypeId = (types: readonly CoordinatorRecord[]) => new Map(types.map((type) => [type.key.apiKey!, type]))

const typesByTopic = new Map([
  ['__consumer_offsets', byTypeId(offsetsRecords)],
  ['__transaction_state', byTypeId(transactionRecords)],
  ['__share_group_state', byTypeId(shareStateRecords)],
])

/**
 * Decodes a record from a coordinator's internal topic. The key gets a `type` field, such as `OffsetCommit`. Returns
 * `undefined` for other topics and for unknown types or versions, so that the raw bytes are shown.
 */
export function decodeInternalRecord({
  topic,
  key,
  value,
}: Pick<ConsumedRecord, 'topic' | 'key' | 'value'>): JsonTexts | undefined {
  const types = typesByTopic.get(topic)
  if (types === undefined || key === null) return undefined
  try {
    const reader = new Reader(key)
    const type = types.get(reader.int16())
    if (type === undefined) return undefined
    const fields = recordToJson(type.key, type.key.read(reader, 0), 0) as object
    return {
      keyJson: jsonText({ type: type.key.name.replace(/Key$/, ''), ...fields }),
      valueJson: value === null ? undefined : decodeValue(type, value),
    }
  } catch (error) {
    if (isUndecodable(error)) return undefined
    throw error
  }
}

function decodeValue({ value: codec, refine }: CoordinatorRecord, bytes: Uint8Array): string {
  const reader = new Reader(bytes)
  const version = reader.int16()
  const value = codec.read(reader, version)
  const json = recordToJson(codec, value, version)
  return jsonText(refine?.(value, json, bytes) ?? json)
}
