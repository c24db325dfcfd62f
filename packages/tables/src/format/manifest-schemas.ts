/** The Avro schemas of manifests and manifest lists. Readers match their fields by the IDs of the specification. */
import { decimalSizeBytes, type Primitive } from './cells.ts'
import type { PartitionSpec } from './metadata.ts'

const field = (id: number, name: string, type: unknown) => ({ name, type, 'field-id': id })
const optional = (id: number, name: string, type: unknown) => ({ ...field(id, name, ['null', type]), default: null })
const record = (name: string, fields: readonly unknown[]) => ({ type: 'record', name, fields })
const list = (id: number, items: unknown) => ({ type: 'array', items, 'element-id': id })
const byColumn = (keyId: number, type: string) => ({
  type: 'array',
  logicalType: 'map',
  items: record(`k${keyId}_v${keyId + 1}`, [field(keyId, 'key', 'int'), field(keyId + 1, 'value', type)]),
})

const partitionSummary = record('r508', [
  field(509, 'contains_null', 'boolean'),
  optional(518, 'contains_nan', 'boolean'),
  optional(510, 'lower_bound', 'bytes'),
  optional(511, 'upper_bound', 'bytes'),
])

export const MANIFEST_LIST_SCHEMA = JSON.stringify(
  record('manifest_file', [
    field(500, 'manifest_path', 'string'),
    field(501, 'manifest_length', 'long'),
    field(502, 'partition_spec_id', 'int'),
    field(517, 'content', 'int'),
    field(515, 'sequence_number', 'long'),
    field(516, 'min_sequence_number', 'long'),
    field(503, 'added_snapshot_id', 'long'),
    field(504, 'added_files_count', 'int'),
    field(505, 'existing_files_count', 'int'),
    field(506, 'deleted_files_count', 'int'),
    field(512, 'added_rows_count', 'long'),
    field(513, 'existing_rows_count', 'long'),
    field(514, 'deleted_rows_count', 'long'),
    optional(507, 'partitions', list(508, partitionSummary)),
    optional(519, 'key_metadata', 'bytes'),
  ]),
)

export function createManifestSchema(spec: PartitionSpec, types: readonly Primitive[]): string {
  const partition = spec.fields.map(({ 'field-id': id, name }, index) =>
    optional(id, toAvroName(name), toAvroType(types[index]!, `fixed_${id}`)),
  )
  const dataFile = record('r2', [
    field(134, 'content', 'int'),
    field(100, 'file_path', 'string'),
    field(101, 'file_format', 'string'),
    field(102, 'partition', record('r102', partition)),
    field(103, 'record_count', 'long'),
    field(104, 'file_size_in_bytes', 'long'),
    optional(108, 'column_sizes', byColumn(117, 'long')),
    optional(109, 'value_counts', byColumn(119, 'long')),
    optional(110, 'null_value_counts', byColumn(121, 'long')),
    optional(137, 'nan_value_counts', byColumn(138, 'long')),
    optional(125, 'lower_bounds', byColumn(126, 'bytes')),
    optional(128, 'upper_bounds', byColumn(129, 'bytes')),
    optional(131, 'key_metadata', 'bytes'),
    optional(132, 'split_offsets', list(133, 'long')),
    optional(135, 'equality_ids', list(136, 'int')),
    optional(140, 'sort_order_id', 'int'),
    optional(143, 'referenced_data_file', 'string'),
  ])
  return JSON.stringify(
    record('manifest_entry', [
      field(0, 'status', 'int'),
      optional(1, 'snapshot_id', 'long'),
      optional(3, 'sequence_number', 'long'),
      optional(4, 'file_sequence_number', 'long'),
      field(2, 'data_file', dataFile),
    ]),
  )
}

export function toAvroName(name: string): string {
  return name.replace(/^\d/, '_$&').replace(/\W/g, (letter) => `_x${letter.charCodeAt(0).toString(16).toUpperCase()}`)
}

function toAvroType({ name, sizeBytes, precision, scale }: Primitive, fixedName: string): unknown {
  const fixed = { type: 'fixed', name: fixedName, size: sizeBytes }
  switch (name) {
    case 'date':
      return { type: 'int', logicalType: 'date' }
    case 'time':
      return { type: 'long', logicalType: 'time-micros' }
    case 'timestamp':
    case 'timestamptz':
      return { type: 'long', logicalType: 'timestamp-micros', 'adjust-to-utc': name === 'timestamptz' }
    case 'decimal':
      return { ...fixed, size: decimalSizeBytes(precision), logicalType: 'decimal', precision, scale }
    case 'uuid':
      return { ...fixed, logicalType: 'uuid' }
    case 'fixed':
      return fixed
    case 'binary':
      return 'bytes'
    default:
      return name
  }
}
