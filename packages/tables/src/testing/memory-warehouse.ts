import type { SinkContext, SinkPlugin } from '@ottla/connect'
import type { Clock } from '@ottla/platform'
import { MemoryObjectStore } from '@ottla/tiered-storage'
import { applyCommit, createMetadata } from '../catalog/apply-commit.ts'
import {
  type Catalog,
  ConflictError,
  type LoadedTable,
  type NewTable,
  type TableCommit,
  type TableName,
} from '../catalog/catalog.ts'
import type { TableFiles } from '../files/table-files.ts'
import type { TableMetadata } from '../format/metadata.ts'
import { defineIcebergSink } from '../sink/iceberg-sink.ts'
import { IcebergTask } from '../sink/iceberg-task.ts'
import { formatTableName } from '../table/table.ts'

export const warehouseSteps = [
  'load',
  'create',
  'evolve',
  'commit',
  'write data',
  'write manifest',
  'read',
  'delete',
] as const
export type WarehouseStep = (typeof warehouseSteps)[number]

/** Runs around each request of a task, and can delay, repeat or fail it. */
export type Interceptor = <Result>(
  step: WarehouseStep,
  request: () => Promise<Result>,
  context: SinkContext,
) => Promise<Result>

/** A catalog and a store in memory. */
export class MemoryWarehouse implements Catalog {
  readonly files = new MemoryObjectStore()
  readonly tables = new Map<string, TableMetadata>()
  onChange: (label: string, metadata: TableMetadata) => void = () => {}
  readonly #clock: Pick<Clock, 'now'>
  #createdCount = 0

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  async loadTable(name: TableName): Promise<LoadedTable | undefined> {
    const metadata = this.tables.get(formatTableName(name))
    return metadata && { metadata, metadataLocation: '' }
  }

  async createTable(name: TableName, table: NewTable): Promise<LoadedTable> {
    const label = formatTableName(name)
    if (this.tables.has(label)) throw new ConflictError(`${label} exists`)
    return this.#store(
      label,
      createMetadata(table, {
        uuid: `table-${this.#createdCount++}`,
        location: `memory://${label}`,
        nowMs: this.#clock.now(),
      }),
    )
  }

  async commitTable(name: TableName, commit: TableCommit): Promise<LoadedTable> {
    const label = formatTableName(name)
    if (!this.tables.has(label)) throw new ConflictError(`${label} does not exist`)
    return this.#store(label, applyCommit(this.tables.get(label)!, commit, this.#clock.now()))
  }

  /** Returns the sink with this warehouse in place of the one that its settings name. */
  createSink(intercept: Interceptor): SinkPlugin {
    return defineIcebergSink(async (config, context) => {
      const catalog: Catalog = {
        loadTable: (name) => intercept('load', () => this.loadTable(name), context),
        createTable: (name, table) => intercept('create', () => this.createTable(name, table), context),
        commitTable: (name, commit) =>
          intercept(
            commit.updates[0]!.action === 'add-schema' ? 'evolve' : 'commit',
            () => this.commitTable(name, commit),
            context,
          ),
      }
      const files: TableFiles = {
        put: (path, bytes) =>
          intercept(
            path.includes('/data/') ? 'write data' : 'write manifest',
            () => this.files.put(path, bytes),
            context,
          ),
        get: (path, range) => intercept('read', () => this.files.get(path, range), context),
        delete: (path) => intercept('delete', () => this.files.delete(path), context),
        list: (prefix) => this.files.list(prefix),
      }
      return new IcebergTask(config, context, { catalog, files, close() {} })
    })
  }

  #store(label: string, metadata: TableMetadata): LoadedTable {
    this.tables.set(label, metadata)
    this.onChange(label, metadata)
    return { metadata, metadataLocation: '' }
  }
}

/** Settings for a simulated world, which cannot wait for compression on another thread. */
export const simulatedSinkSettings = {
  'connector.class': 'IcebergSink',
  'iceberg.catalog.warehouse': '/warehouse',
  'iceberg.tables.auto-create-props.write.parquet.compression-codec': 'uncompressed',
  'key.converter': 'StringConverter',
  'value.converter': 'JsonConverter',
  'value.converter.schemas.enable': 'false',
}
