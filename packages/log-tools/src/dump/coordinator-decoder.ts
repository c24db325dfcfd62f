import { type MessageCodec, Reader } from '@ottla/protocol'
import type { RecordIterator } from '@ottla/protocol/record'
import { type Json, recordToJson } from '@ottla/protocol/record-json'
import { type CoordinatorRecord, isUndecodable } from '@ottla/record-io/internal-topics'
import type { Shown } from './record-decoder.ts'

type AnyCodec = MessageCodec<object>

const KEY_VERSION = 0

/**
 * Returns a decoder for a coordinator's log. Keys look like `{"type":"1","data":{...}}` and values like
 * `{"version":"3","data":{...}}`; the type and version are strings, as in Kafka. A record of an unknown type is
 * reported and skipped.
 */
export function coordinatorDecoder(types: readonly CoordinatorRecord[]): (record: RecordIterator) => Shown {
  const byType = new Map(types.map((type) => [type.key.apiKey!, type]))
  return ({ offset, key, value }) => {
    const failed = (detail: string): Shown => ({
      key: `Error at offset ${offset}, skipping. ${detail}`,
      payload: undefined,
    })
    if (key === null) return failed('The record has no key')
    try {
      const reader = new Reader(key)
      const typeId = reader.int16()
      const type = byType.get(typeId)
      if (type === undefined) {
        return { key: `Unknown record type ${typeId} at offset ${offset}, skipping.`, payload: undefined }
      }
      const keyJson = recordToJson(type.key as AnyCodec, type.key.read(reader, KEY_VERSION) as object, KEY_VERSION)
      return { key: { type: String(typeId), data: keyJson }, payload: valueJson(type, value) }
    } catch (error) {
      if (!isUndecodable(error)) throw error
      return failed(error.message)
    }
  }
}

function valueJson({ value: codec, refine }: CoordinatorRecord, bytes: Uint8Array | null): Json {
  if (bytes === null) return '<DELETE>'
  const reader = new Reader(bytes)
  const version = reader.int16()
  const value = codec.read(reader, version) as object
  const json = recordToJson(codec as AnyCodec, value, version)
  return { version: String(version), data: refine === undefined ? json : refine(value, json, bytes) }
}
