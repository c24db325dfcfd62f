import type {
  PartitionSpec,
  Snapshot,
  SnapshotId,
  SnapshotRef,
  StringMap,
  TableMetadata,
  TableSchema,
} from '../format/metadata.ts'

export interface TableName {
  readonly namespace: readonly string[]
  readonly name: string
}

export interface LoadedTable {
  readonly metadataLocation: string
  readonly metadata: TableMetadata
}

export interface NewTable {
  readonly schema: TableSchema
  readonly spec: PartitionSpec
  readonly properties: StringMap
}

export type TableRequirement =
  | { readonly type: 'assert-table-uuid'; readonly uuid: string }
  | { readonly type: 'assert-ref-snapshot-id'; readonly ref: string; readonly 'snapshot-id': SnapshotId | null }
  | { readonly type: 'assert-current-schema-id'; readonly 'current-schema-id': number }
  | { readonly type: 'assert-last-assigned-field-id'; readonly 'last-assigned-field-id': number }

export type TableUpdate =
  | { readonly action: 'add-snapshot'; readonly snapshot: Snapshot }
  | ({ readonly action: 'set-snapshot-ref'; readonly 'ref-name': string } & SnapshotRef)
  | { readonly action: 'remove-snapshots'; readonly 'snapshot-ids': readonly SnapshotId[] }
  | { readonly action: 'add-schema'; readonly schema: TableSchema; readonly 'last-column-id': number }
  | { readonly action: 'set-current-schema'; readonly 'schema-id': number }
  | { readonly action: 'set-properties'; readonly updates: StringMap }

export interface TableCommit {
  readonly requirements: readonly TableRequirement[]
  readonly updates: readonly TableUpdate[]
}

/**
 * The operations of an Iceberg catalog that the sink needs. After a `ConflictError` or a `PermanentError`, nothing has
 * changed. After any other error the outcome is unknown, and the change may even take effect later.
 */
export interface Catalog {
  /** Returns undefined if the table does not exist. */
  loadTable(name: TableName): Promise<LoadedTable | undefined>
  /** Creates a table of format version 2, and its namespace if needed. The catalog may assign other field IDs. */
  createTable(name: TableName, table: NewTable): Promise<LoadedTable>
  /** Applies all updates atomically if all requirements hold. */
  commitTable(name: TableName, commit: TableCommit): Promise<LoadedTable>
}

/** A requirement of a commit does not hold, or the table to create exists. */
export class ConflictError extends Error {
  override readonly name = 'ConflictError'
}
