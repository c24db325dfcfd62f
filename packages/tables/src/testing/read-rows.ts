import type { TableFiles } from '../files/table-files.ts'
import type { Cell, Row } from '../format/cells.ts'
import { currentSchemaOf, headOf, type IcebergType, type TableMetadata } from '../format/metadata.ts'
import { ManifestReader } from '../table/live-files.ts'
import { SnapshotFiles } from '../table/position-deletes.ts'

export async function scanTable(files: TableFiles, metadata: TableMetadata, branch = 'main'): Promise<Row[]> {
  const snapshot = new SnapshotFiles(
    { files },
    await new ManifestReader(files).listFiles(metadata, headOf(metadata, branch)),
  )
  const all: Row[] = []
  for (const file of snapshot.dataFiles.toSorted((one, other) => one.sequenceNumber - other.sequenceNumber))
    for await (const rows of snapshot.readRows(file, currentSchemaOf(metadata), await snapshot.readMarks(file)))
      all.push(...rows)
  return all
}

/** Reads a table's rows as objects. The values are as they are stored: timestamps are microseconds, for example. */
export async function readRows(
  files: TableFiles,
  metadata: TableMetadata,
  branch?: string,
): Promise<Record<string, unknown>[]> {
  return (await scanTable(files, metadata, branch)).map(
    (row) => nameFields(currentSchemaOf(metadata), row) as Record<string, unknown>,
  )
}

export function nameFields(type: IcebergType, cell: Cell): unknown {
  if (typeof type === 'string' || !Array.isArray(cell)) return cell
  if (type.type === 'list') return cell.map((item) => nameFields(type.element, item))
  if (type.type === 'map')
    return new Map((cell as Row[]).map(([key, value]) => [nameFields(type.key, key!), nameFields(type.value, value!)]))
  return Object.fromEntries(type.fields.map((field, index) => [field.name, nameFields(field.type, cell[index]!)]))
}
