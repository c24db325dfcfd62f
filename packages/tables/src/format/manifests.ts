/** Manifests and manifest lists. Their fields keep the names of the specification. */
import { int64 } from '@ottla/connect'
import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import { stringifyExactJson } from '@ottla/java-compat/json'
import { AvroFileWriter, readAvroFile } from './avro-file.ts'
import {
  type Cell,
  compareScalars,
  decimalSizeBytes,
  encodeBound,
  type Primitive,
  type Row,
  type Scalar,
} from './cells.ts'
import { createManifestSchema, MANIFEST_LIST_SCHEMA, toAvroName } from './manifest-schemas.ts'
import { currentSchemaOf, type Snapshot, specOf, type TableMetadata } from './metadata.ts'
import { listPartitionTypes } from './partitioning.ts'

export const Content = { data: 0, positionDeletes: 1, equalityDeletes: 2 } as const
export const Status = { existing: 0, added: 1, deleted: 2 } as const

export type ByColumn<Value> = { readonly key: number; readonly value: Value }[]

export interface FileMetrics {
  readonly record_count: bigint
  readonly file_size_in_bytes: bigint
  readonly value_counts: ByColumn<bigint> | null
  readonly null_value_counts: ByColumn<bigint> | null
  readonly nan_value_counts: ByColumn<bigint> | null
  readonly lower_bounds: ByColumn<Uint8Array> | null
  readonly upper_bounds: ByColumn<Uint8Array> | null
  readonly split_offsets: readonly bigint[] | null
}

export interface DataFile extends FileMetrics {
  readonly content: number
  readonly file_path: string
  readonly file_format: string
  readonly partition: Row
  readonly referenced_data_file?: string | null
}

export interface ManifestEntry {
  readonly status: number
  readonly snapshot_id: bigint
  readonly sequence_number: bigint
  readonly file_sequence_number: bigint
  readonly data_file: DataFile
}

/** The files of a manifest have one partition spec, and are either all data files (0) or all delete files (1). */
export interface ManifestKind {
  readonly partition_spec_id: number
  readonly content: number
}

/** An entry of a manifest list. */
export interface Manifest extends ManifestKind {
  readonly manifest_path: string
  readonly manifest_length: bigint
  readonly sequence_number: bigint
  readonly min_sequence_number: bigint
  readonly added_snapshot_id: bigint
  readonly added_files_count: number
  readonly existing_files_count: number
  readonly deleted_files_count: number
  readonly added_rows_count: bigint
  readonly existing_rows_count: bigint
  readonly deleted_rows_count: bigint
  readonly partitions: readonly unknown[] | null
}

export type SnapshotNumbers = Pick<Snapshot, 'snapshot-id' | 'parent-snapshot-id' | 'sequence-number'>

export function encodeManifestList(snapshot: SnapshotNumbers, manifests: readonly Manifest[]): Uint8Array {
  const file = new AvroFileWriter(MANIFEST_LIST_SCHEMA, {
    'format-version': '2',
    'snapshot-id': String(snapshot['snapshot-id']),
    'parent-snapshot-id': String(snapshot['parent-snapshot-id'] ?? null),
    'sequence-number': String(snapshot['sequence-number']),
  })
  for (const manifest of manifests) file.add(manifest)
  return file.finish()
}

export function decodeManifestList(bytes: Uint8Array): Manifest[] {
  // A table that was upgraded from version 1 lacks these fields, and older writers have other names for the counts.
  const defaults = { content: 0, sequence_number: 0n, min_sequence_number: 0n }
  return Array.from(readAvroFile<object>(bytes), (stored) => {
    const fields = Object.entries(stored).map(([name, value]) => [name.replace('_data_files_', '_files_'), value])
    return { ...defaults, ...Object.fromEntries(fields) }
  })
}

/** Yields the entries of the files that are not deleted, with the numbers that they inherit from the manifest. */
export function* decodeLiveEntries(
  bytes: Uint8Array,
  manifest: Manifest,
  metadata: TableMetadata,
): Generator<ManifestEntry> {
  const types = listPartitionTypes(metadata, specOf(metadata, manifest.partition_spec_id))
  for (const entry of readAvroFile<ManifestEntry>(bytes)) {
    if (entry.status === Status.deleted) continue
    const { block_size_in_bytes: _ofVersion1, ...file } = entry.data_file as DataFile & { block_size_in_bytes?: bigint }
    const partition = Object.values(file.partition).map((value, index) => fromAvro(types[index]!, value))
    yield {
      status: entry.status,
      snapshot_id: entry.snapshot_id ?? manifest.added_snapshot_id,
      sequence_number: entry.sequence_number ?? manifest.sequence_number,
      file_sequence_number: entry.file_sequence_number ?? entry.sequence_number ?? manifest.sequence_number,
      data_file: { ...file, content: file.content ?? Content.data, partition },
    }
  }
}

export class ManifestWriter {
  readonly #kind: ManifestKind
  readonly #snapshot: SnapshotNumbers
  readonly #file: AvroFileWriter
  readonly #names: readonly string[]
  readonly #types: readonly Primitive[]
  readonly #partitions: Row[] = []
  readonly #fileCounts = [0, 0, 0]
  readonly #rowCounts = [0n, 0n, 0n]
  #sequenceMin: bigint

  constructor(metadata: TableMetadata, kind: ManifestKind, snapshot: SnapshotNumbers) {
    const spec = specOf(metadata, kind.partition_spec_id)
    this.#kind = kind
    this.#snapshot = snapshot
    this.#sequenceMin = BigInt(snapshot['sequence-number'])
    this.#names = spec.fields.map(({ name }) => toAvroName(name))
    this.#types = listPartitionTypes(metadata, spec)
    this.#file = new AvroFileWriter(createManifestSchema(spec, this.#types), {
      schema: stringifyExactJson(currentSchemaOf(metadata)),
      'schema-id': String(metadata['current-schema-id']),
      'partition-spec': JSON.stringify(spec.fields),
      'partition-spec-id': String(spec['spec-id']),
      'format-version': '2',
      content: kind.content === Content.data ? 'data' : 'deletes',
    })
  }

  get count(): number {
    return this.#partitions.length
  }

  add(entry: ManifestEntry): void {
    const { status, sequence_number: sequence, data_file: file } = entry
    const values = this.#names.map((name, index) => [name, toAvro(this.#types[index]!, file.partition[index]!)])
    this.#file.add({ ...entry, data_file: { ...file, partition: Object.fromEntries(values) } })
    this.#partitions.push(file.partition)
    this.#fileCounts[status]! += 1
    this.#rowCounts[status]! += file.record_count
    if (status !== Status.deleted && sequence < this.#sequenceMin) this.#sequenceMin = sequence
  }

  finish(path: string): { bytes: Uint8Array; manifest: Manifest } {
    const bytes = this.#file.finish()
    const manifest = {
      ...this.#kind,
      manifest_path: path,
      manifest_length: BigInt(bytes.length),
      sequence_number: BigInt(this.#snapshot['sequence-number']),
      min_sequence_number: this.#sequenceMin,
      added_snapshot_id: BigInt(this.#snapshot['snapshot-id']),
      added_files_count: this.#fileCounts[Status.added]!,
      existing_files_count: this.#fileCounts[Status.existing]!,
      deleted_files_count: this.#fileCounts[Status.deleted]!,
      added_rows_count: this.#rowCounts[Status.added]!,
      existing_rows_count: this.#rowCounts[Status.existing]!,
      deleted_rows_count: this.#rowCounts[Status.deleted]!,
      partitions: this.#types.map((type, index) =>
        summarize(
          type,
          this.#partitions.map((values) => values[index]!),
        ),
      ),
    }
    return { bytes, manifest }
  }
}

function summarize(type: Primitive, values: readonly Cell[]) {
  const sorted = (values.filter((value) => value !== null && !Number.isNaN(value)) as Scalar[]).sort(compareScalars)
  return {
    contains_null: values.includes(null),
    contains_nan: values.includes(Number.NaN),
    lower_bound: sorted.length === 0 ? null : encodeBound(type, sorted[0]!),
    upper_bound: sorted.length === 0 ? null : encodeBound(type, sorted.at(-1)!),
  }
}

function toAvro({ name, storage, precision }: Primitive, value: Cell): Cell {
  if (value === null) return null
  if (name === 'decimal') return bigintToBytes(BigInt(value as number), decimalSizeBytes(precision))
  return storage === 'INT64' ? BigInt(value as number) : value
}

function fromAvro({ name }: Primitive, value: Cell): Cell {
  if (value instanceof Uint8Array) return name === 'decimal' ? int64(bigintFromBytes(value)) : new Uint8Array(value)
  return typeof value === 'bigint' ? int64(value) : value
}
