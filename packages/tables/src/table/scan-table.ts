/** Reads the current rows of a table, with values in forms that need no knowledge of Iceberg. */
import type { Properties } from '@ottla/connect'
import type { Platform } from '@ottla/platform'
import type { TableName } from '../catalog/catalog.ts'
import { openWarehouse } from '../catalog/open-warehouse.ts'
import { type Cell, parsePrimitive, type Row } from '../format/cells.ts'
import { currentSchemaOf, headOf, type IcebergType, type TableMetadata } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { ManifestReader } from './live-files.ts'
import { SnapshotFiles } from './position-deletes.ts'

export interface TableScanner {
  hasTable(name: TableName): Promise<boolean>
  /** Returns those of these columns that the table lacks. */
  findMissing(name: TableName, columns: readonly string[]): Promise<string[]>
  /** Reads these columns from the latest snapshot. One that the table lacks is null. */
  scan(name: TableName, columns: readonly string[]): AsyncGenerator<unknown[][]>
  close(): void | Promise<void>
}

const DAY_MS = 86_400_000

/** Opens the catalog and the store that the settings of a sink name. */
export async function openTableScanner(
  settings: Properties,
  platform: Pick<Platform, 'clock' | 'disk' | 'random' | 'logger'>,
): Promise<TableScanner> {
  const { catalog, files, close } = await openWarehouse(settings, { platform })
  return {
    close,
    hasTable: async (name) => (await catalog.loadTable(name)) !== undefined,
    async findMissing(name, columns) {
      const metadata = (await catalog.loadTable(name))?.metadata
      return columns.filter((column) => metadata === undefined || findColumn(metadata, column) === undefined)
    },
    async *scan(name, columns) {
      const metadata = (await catalog.loadTable(name))?.metadata
      if (metadata === undefined) return
      const wanted = columns.map((column) => findColumn(metadata, column))
      const fields = wanted.filter((field) => field !== undefined)
      const readers = wanted.map((field) => {
        const [index, convert] = field === undefined ? [] : [fields.indexOf(field), converterFor(field.type)]
        return (row: Row) => (index === undefined ? null : convert!(row[index]!))
      })
      const snapshot = new SnapshotFiles(
        { files },
        await new ManifestReader(files).listFiles(metadata, headOf(metadata)),
      )
      if (snapshot.hasEqualityDeletes) throw new PermanentError(`${name.name} has equality deletes of another writer`)
      for (const file of snapshot.dataFiles) {
        for await (const rows of snapshot.readRows(file, { type: 'struct', fields }, await snapshot.readMarks(file)))
          yield rows.map((row) => readers.map((read) => read(row)))
      }
    },
  }
}

function findColumn(metadata: TableMetadata, column: string) {
  const { fields } = currentSchemaOf(metadata)
  // The sink appends an underscore to the names that Iceberg reserves.
  return (
    fields.find(({ name }) => name === column) ?? fields.find(({ name }) => column[0] === '_' && name === `${column}_`)
  )
}

/** Decimals, dates and times become strings, and structs and maps become objects. */
function converterFor(type: IcebergType): (cell: Cell) => unknown {
  const convert = typeof type === 'string' ? primitiveConverter(type) : nestedConverter(type)
  return (cell) => (cell === null ? null : convert(cell as never))
}

function nestedConverter(type: Exclude<IcebergType, string>): (cells: Cell[]) => unknown {
  if (type.type === 'struct') {
    const converters = type.fields.map((field) => converterFor(field.type))
    return (cells) =>
      Object.fromEntries(type.fields.map(({ name }, index) => [name, converters[index]!(cells[index]!)]))
  }
  const convert = converterFor(type.type === 'list' ? type.element : type.value)
  if (type.type === 'list') return (cells) => cells.map(convert)
  return (pairs) => Object.fromEntries((pairs as Cell[][]).map(([key, value]) => [key, convert(value!)]))
}

function primitiveConverter(type: string): (cell: number | bigint) => unknown {
  const { name, scale } = parsePrimitive(type)
  if (name === 'decimal') return (unscaled) => `${BigInt(unscaled)}e${-scale}`
  if (name === 'date') return (days) => formatMicros(BigInt(days) * BigInt(DAY_MS) * 1000n).replace(/T.*/, '')
  if (name === 'time') return (micros) => formatMicros(BigInt(micros)).replace(/.*T/, '')
  return name.startsWith('timestamp') ? (micros) => formatMicros(BigInt(micros)) : (cell) => cell
}

function formatMicros(micros: bigint): string {
  const rest = ((micros % 1000n) + 1000n) % 1000n
  const date = new Date(Number((micros - rest) / 1000n))
  if (Number.isNaN(date.getTime())) return micros > 0n ? 'infinity' : '-infinity'
  return date.toISOString().slice(0, -1) + String(rest).padStart(3, '0')
}
