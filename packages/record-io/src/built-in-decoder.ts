import type { ConsumedRecord } from '@ottla/client'
import { decodeCompactRows } from './compact-rows.ts'
import { decodePrimitive } from './primitive-types.ts'
import type { PrimitiveType, ShownRecord } from './shown-record.ts'

export interface BuiltInDecoding {
  readonly keyType?: PrimitiveType | undefined
  readonly valueType?: PrimitiveType | undefined
  /** Whether to decode the records of `__consumer_offsets`, `__transaction_state` and `__share_group_state`. */
  readonly internalTopics: boolean
  /** Whether to show the compact records of a database copy as lists of rows. */
  readonly compactRows?: boolean
}

/**
 * Decodes keys and values that need no registry to JSON. It must run before schema decoding, since many of them also
 * start with a zero byte.
 */
export type BuiltInDecoder = (record: ConsumedRecord) => ShownRecord

export async function createBuiltInDecoder({
  keyType,
  valueType,
  internalTopics,
  compactRows = false,
}: BuiltInDecoding): Promise<BuiltInDecoder> {
  const internal = internalTopics ? await import('./internal-topics/decode.ts') : undefined
  return (record) => {
    if (record.isControl) return record
    const decoded = internal?.decodeInternalRecord(record)
    if (decoded !== undefined) return { ...record, ...decoded, keyFormat: 'json', valueFormat: 'json' }
    const rows = compactRows ? decodeCompactRows(record) : undefined
    if (rows !== undefined) return { ...record, valueJson: rows, valueFormat: 'json' }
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
