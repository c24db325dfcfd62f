import type { SinkRecord } from '@ottla/connect'
import { toText } from '../rows/scalars.ts'

/** The table property that says whether keys are stored `raw` as the topic has them, `decoded`, or in `both` forms. */
export const KEY_FORM_PROPERTY = 'ottla.key-form'

/** Returns the form of a table's keys once it includes this record's key. */
export function includeKeyForm(known: string | undefined, { key, consumed }: SinkRecord): string | undefined {
  const raw = consumed?.key
  if (known === 'both' || key === null || !raw) return known
  const isRaw =
    key instanceof Uint8Array
      ? key.length === raw.length
      : typeof key === 'string' && (Buffer.byteLength(key) === raw.length || key.includes('\ufffd'))
  const form = isRaw ? 'raw' : 'decoded'
  // A key such as {"id":1} is the same in both forms.
  if (form === known || (!isRaw && Buffer.from(toText(key)).equals(raw))) return known
  return known === undefined ? form : 'both'
}

export function describeKeyFormChange({ originalTopic, originalPartition, originalOffset }: SinkRecord): string {
  return `the key at offset ${originalOffset} of ${originalTopic}-${originalPartition} has another format or key.converter than earlier keys, so updates and deletes may miss their rows. Purge the table, and create it again with iceberg.tables.default-id-columns`
}
