import type { Platform } from '@ottla/platform'
import { ConflictError } from '../catalog/catalog.ts'
import { currentSchemaOf, headOf, specOf } from '../format/metadata.ts'
import { parseTableLabel } from '../sink/sink-config.ts'
import { PendingRows } from '../table/pending-rows.ts'
import { writeSnapshot } from '../table/snapshot-writer.ts'
import { Table } from '../table/table.ts'
import type { MemoryWarehouse } from './memory-warehouse.ts'
import { scanTable } from './read-rows.ts'

/**
 * Acts like the maintenance job of an engine that knows nothing of the sink: it moves all rows to files of its own, and
 * may expire every other snapshot. Returns false if it lost against another commit.
 */
export async function rewriteAsOtherWriter(
  warehouse: MemoryWarehouse,
  label: string,
  { platform, expires }: { readonly platform: Platform; readonly expires: boolean },
): Promise<boolean> {
  const { files } = warehouse
  const metadata = warehouse.tables.get(label)!
  const name = parseTableLabel(label)!
  const table = new Table({ catalog: warehouse, files, platform, name, branch: 'other' }, metadata)
  const rows = new PendingRows(currentSchemaOf(metadata), specOf(metadata))
  for (const row of (await scanTable(files, metadata)).reverse()) rows.add(row)
  const changes = {
    added: await rows.flush(table),
    removed: await table.manifests.listFiles(metadata, headOf(metadata)),
    isRewrite: true,
  }
  const snapshot = await writeSnapshot({ ...table, branch: 'main' }, metadata, changes)
  try {
    await warehouse.commitTable(name, {
      requirements: [
        { type: 'assert-ref-snapshot-id', ref: 'main', 'snapshot-id': snapshot['parent-snapshot-id'] ?? null },
      ],
      updates: [
        { action: 'add-snapshot', snapshot },
        { action: 'set-snapshot-ref', 'ref-name': 'main', type: 'branch', 'snapshot-id': snapshot['snapshot-id'] },
        {
          action: 'remove-snapshots',
          'snapshot-ids': expires ? metadata.snapshots!.map((each) => each['snapshot-id']) : [],
        },
      ],
    })
    return true
  } catch (error) {
    if (error instanceof ConflictError) return false
    throw error
  }
}
