import { prefixedSchemaIdOf } from '../serde-calls.ts'
import { fromRowKey, type RowKey, type RowTable } from './rows/rows.ts'
import type { StoreContext } from './state-store.ts'

type Rewrite = (rowKey: RowKey, row: Uint8Array) => RowKey

/**
 * Reports stored keys that the key serde no longer writes. `rewrite` deserializes a key and serializes it again. The
 * schema id is part of a key's bytes, so the first and the last key have the oldest and the newest schema.
 */
export function checkKeySchema(
  store: string,
  rows: Pick<RowTable, 'range'>,
  context: StoreContext | undefined,
  rewrite: Rewrite,
): void {
  for (const isReverse of [false, true]) {
    const [entry] = rows.range({ isReverse })
    const id = entry && prefixedSchemaIdOf(fromRowKey(entry[0]))
    if (entry === undefined || id === undefined || canFind(rewrite, ...entry)) continue
    context?.warn?.(
      `${store}: stored keys have another schema (id ${id}) than the key serde writes, so their entries are not found; go back to that schema, or reset the application`,
    )
    return
  }
}

function canFind(rewrite: Rewrite, rowKey: RowKey, row: Uint8Array): boolean {
  try {
    return rowKey.startsWith(rewrite(rowKey, row))
  } catch {
    // The key does not fit the serde's current schema, which the caller reports.
    return false
  }
}
