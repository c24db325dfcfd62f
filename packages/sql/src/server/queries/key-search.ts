import type { Source } from '../../catalog/source.ts'
import { SYSTEM_COLUMNS } from '../../catalog/source-row.ts'
import { encodeRow } from '../../run/row-encoding.ts'
import { pickFields } from '../../run/row-functions.ts'
import type { Row } from '../../types/value.ts'

type ReadKeys = (keys: readonly Row[], searchesAll: boolean) => AsyncIterable<readonly Row[]>

/** Looks up keys in their expected partitions, and then searches all partitions for those that were not there. */
export async function* searchKeys(
  { columns }: Source,
  keys: readonly Row[],
  read: ReadKeys,
): AsyncGenerator<readonly Row[]> {
  const fields = columns.flatMap(({ role }, index) => (role === 'key' ? SYSTEM_COLUMNS.length + index : []))
  const identify = (key: Row) => Buffer.from(encodeRow(key)).toString('latin1')
  const found = new Set<string>()
  for await (const rows of read(keys, false)) {
    for (const row of rows) found.add(identify(pickFields(row, fields)))
    yield rows
  }
  if (found.size >= keys.length) return
  const missing = keys.filter((key) => !found.has(identify(key)))
  // A literal can have another encoding than the key that it has found.
  for await (const rows of read(missing, true))
    yield rows.filter((row) => !found.has(identify(pickFields(row, fields))))
}
