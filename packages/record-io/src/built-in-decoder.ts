import type { ConsumedRecord } from '@ottla/client'
import { decodePrimitive } from './primitive-types.ts'
import type { PrimitiveType, ShownRecord } from './shown-record.ts'

export interface BuiltInDecoding {
  readonly keyType?: PrimitiveType | undefined
  readonly valueType?: PrimitiveType | undefined
  /** Whether the records of `__consumer_offsets`, `__transaction_state` and `__share_group_state` are decoded. */
  readonly internalTopics: boolean
}

/** Adds the JSON of the keys and values that need no registry. Many of them start with a zero byte, so this comes before schemas. */
export type BuiltInDecoder = (record: ConsumedRecord) => ShownRecord

export async function createBuiltInDecoder({
  keyType,
  valueType,
  internalTopics,
}: BuiltInDecoding): Promise<BuiltInDecoder> {
  const internal = internalTopics ? await import('./internal-topics/decode.ts') : undefined
  return (record) => {
    if (record.isControl) return record
    const decoded = internal?.decodeInternalRecord(record)
    if (decoded !== undefined) return { ...record, ...decoded, keyFormat: 'json', valueFormat: 'json' }
    if (keyType === undefined && valueType === undefined) return record
    const keyJson = keyType && record.key ? decodePrimitive(record.key, keyType) : undefined
    const valueJson = valueType && record.value ? decodePrimitive(record.value, valueType) : undefined
    return {
      ...record,
      ...(keyJson !== undefined && keyType && { keyJson, keyFormat: keyType }),
      ...(valueJson !== undefined && valueType && { valueJson, valueFormat: valueType }),
    }
  }
}
