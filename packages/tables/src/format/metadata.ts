/** Table metadata of Iceberg's format version 2, in the shape in which `parseExactJson` returns its JSON. */

/** A 63-bit ID. It is a bigint only beyond 2^53, so two IDs can be compared with `===`. */
export type SnapshotId = number | bigint

export type StringMap = Readonly<Record<string, string>>

/** A primitive type is its name, such as `long`, `decimal(9, 2)` or `fixed[16]`. */
export type IcebergType = string | StructType | ListType | MapType

export interface StructField {
  readonly id: number
  readonly name: string
  readonly required: boolean
  readonly type: IcebergType
  readonly doc?: string
}

export interface StructType {
  readonly type: 'struct'
  readonly fields: readonly StructField[]
}

export interface ListType {
  readonly type: 'list'
  readonly 'element-id': number
  readonly 'element-required': boolean
  readonly element: IcebergType
}

export interface MapType {
  readonly type: 'map'
  readonly 'key-id': number
  readonly key: IcebergType
  readonly 'value-id': number
  readonly 'value-required': boolean
  readonly value: IcebergType
}

export interface TableSchema extends StructType {
  readonly 'schema-id': number
  readonly 'identifier-field-ids'?: readonly number[]
}

export interface PartitionField {
  readonly 'source-id': number
  readonly 'field-id': number
  readonly name: string
  /** For example `identity`, `day` or `bucket[16]`. */
  readonly transform: string
}

export interface PartitionSpec {
  readonly 'spec-id': number
  readonly fields: readonly PartitionField[]
}

export interface Snapshot {
  readonly 'snapshot-id': SnapshotId
  readonly 'parent-snapshot-id'?: SnapshotId | undefined
  readonly 'sequence-number': number
  readonly 'timestamp-ms': number
  readonly 'manifest-list': string
  readonly 'schema-id'?: number
  readonly summary: StringMap
}

export interface SnapshotRef {
  readonly 'snapshot-id': SnapshotId
  readonly type: 'branch' | 'tag'
  readonly 'min-snapshots-to-keep'?: number
  readonly 'max-snapshot-age-ms'?: number
  readonly 'max-ref-age-ms'?: number
}

export interface TableMetadata {
  readonly 'format-version': number
  readonly 'table-uuid': string
  readonly location: string
  readonly 'last-sequence-number': number
  readonly 'last-updated-ms': number
  readonly 'last-column-id': number
  readonly schemas: readonly TableSchema[]
  readonly 'current-schema-id': number
  readonly 'partition-specs': readonly PartitionSpec[]
  readonly 'default-spec-id': number
  readonly 'last-partition-id': number
  readonly 'sort-orders': readonly { readonly 'order-id': number; readonly fields: readonly unknown[] }[]
  readonly 'default-sort-order-id': number
  readonly properties?: StringMap
  /** An empty table has -1, null or none. */
  readonly 'current-snapshot-id'?: SnapshotId | null
  readonly snapshots?: readonly Snapshot[]
  readonly refs?: Readonly<Record<string, SnapshotRef>>
  readonly 'snapshot-log'?: readonly { readonly 'snapshot-id': SnapshotId; readonly 'timestamp-ms': number }[]
  readonly 'metadata-log'?: readonly { readonly 'metadata-file': string; readonly 'timestamp-ms': number }[]
}

export function currentSchemaOf(metadata: TableMetadata): TableSchema {
  const id = metadata['current-schema-id']
  const schema = metadata.schemas.find((each) => each['schema-id'] === id)
  if (schema === undefined) throw new Error(`the metadata of the table at ${metadata.location} has no schema ${id}`)
  return schema
}

export function specOf(metadata: TableMetadata, id = metadata['default-spec-id']): PartitionSpec {
  const spec = metadata['partition-specs'].find((each) => each['spec-id'] === id)
  if (spec === undefined)
    throw new Error(`the metadata of the table at ${metadata.location} has no partition spec ${id}`)
  return spec
}

/** Returns the newest snapshot of a branch, or undefined if it has none. */
export function headOf(metadata: TableMetadata, branch = 'main'): Snapshot | undefined {
  const id = branch === 'main' ? metadata['current-snapshot-id'] : metadata.refs?.[branch]?.['snapshot-id']
  return metadata.snapshots?.findLast((snapshot) => snapshot['snapshot-id'] === id)
}

/** Returns the snapshots of a branch that have not expired, newest first. */
export function listAncestors(metadata: TableMetadata, branch = 'main'): Snapshot[] {
  const remaining = new Map(metadata.snapshots?.map((snapshot) => [snapshot['snapshot-id'], snapshot]))
  const ancestors: Snapshot[] = []
  for (
    let next = headOf(metadata, branch);
    next !== undefined;
    next = remaining.get(next['parent-snapshot-id'] ?? -1)
  ) {
    remaining.delete(next['snapshot-id'])
    ancestors.push(next)
  }
  return ancestors
}
