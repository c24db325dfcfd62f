import { isDeepStrictEqual } from 'node:util'
import { backoffAfter, Mutex, maxOf, noteSituation, type Platform, pushAll } from '@ottla/platform'
import { applyCommit } from '../catalog/apply-commit.ts'
import { type Catalog, ConflictError, type TableCommit, type TableName, type TableUpdate } from '../catalog/catalog.ts'
import type { TableFiles } from '../files/table-files.ts'
import { FileNames } from '../format/file-names.ts'
import { Content } from '../format/manifests.ts'
import { headOf, type StringMap, type TableMetadata, type TableSchema } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import {
  findPurgeProblem,
  MODE_PROPERTY,
  PROGRESS_KEY,
  type Progress,
  progressPropertyOf,
  readProgress,
} from '../format/progress.ts'
import { type Codec, selectCodec } from '../parquet/codecs.ts'
import { FileWriter, type ParquetFile } from '../parquet/file-writer.ts'
import type { Layout } from '../parquet/layout.ts'
import { findExpired, type Retention } from './expiry.ts'
import { type FilePartition, type LiveFile, ManifestReader } from './live-files.ts'
import { limitMetrics } from './metrics-modes.ts'
import { type FileChanges, type NewFile, writeSnapshot } from './snapshot-writer.ts'

/** Another writer has invalidated the work in progress, which must start again from the table's state. */
export class FencedError extends Error {
  override readonly name = 'FencedError'
}

export interface TableOptions {
  readonly catalog: Catalog
  readonly files: TableFiles
  readonly platform: Pick<Platform, 'clock' | 'random' | 'logger'>
  readonly name: TableName
  readonly branch: string
  /** Snapshots do not expire without it. */
  readonly retention?: Retention | undefined
  /** These override the table's `write.parquet` properties. */
  readonly writeProperties?: StringMap
}

export interface Change extends Partial<FileChanges> {
  readonly progress?: Progress
  readonly properties?: StringMap
}

const ATTEMPTS_MAX = 30

export function formatTableName({ namespace, name }: TableName): string {
  return [...namespace, name].join('.')
}

/** One branch of an existing table, and the optimistic commits to it. */
export class Table {
  readonly label: string
  readonly branch: string
  readonly files: TableFiles
  readonly platform: TableOptions['platform']
  readonly names: FileNames
  readonly manifests: ManifestReader
  /** The metadata that the catalog returned last. */
  metadata: TableMetadata
  readonly #options: TableOptions
  readonly #mutex = new Mutex()
  /** The metadata that the catalog has, and the updates since then that it has not seen. */
  #draft: { readonly base: TableMetadata; readonly updates: TableUpdate[] } | undefined

  constructor(options: TableOptions, metadata: TableMetadata) {
    this.#options = options
    this.label = formatTableName(options.name)
    this.branch = options.branch
    this.files = options.files
    this.platform = options.platform
    this.names = new FileNames(metadata, options.branch, options.platform)
    this.manifests = new ManifestReader(options.files)
    this.metadata = metadata
    this.#adopt(metadata)
  }

  get codec(): Codec {
    return selectCodec({ ...this.metadata.properties, ...this.#options.writeProperties })
  }

  /** Creates a writer of data files. Upserts read single rows from them again. */
  createWriter(layout: Layout): FileWriter {
    const writer = new FileWriter(layout, this.codec)
    writer.isSeekable = this.metadata.properties?.[MODE_PROPERTY] === 'upsert'
    return writer
  }

  refresh(): Promise<TableMetadata> {
    return this.#mutex.runExclusive(() => this.#load())
  }

  get isDraft(): boolean {
    return this.#draft !== undefined
  }

  /** Keeps the following commits in memory until `publish`. Their files are written as usual. */
  beginDraft(): Promise<void> {
    return this.#mutex.runExclusive(async () => {
      this.#draft ??= { base: await this.#load(), updates: [] }
    })
  }

  /** Shows readers the result of the draft's commits, and none of the states in between. */
  publish(): Promise<void> {
    return this.#mutex.runExclusive(async () => {
      const { branch } = this
      const { base, updates } = this.#draft!
      const lastRef = updates.findLast(({ action }) => action === 'set-snapshot-ref')
      this.#draft = undefined
      const fence = this.names.fenceProperty
      const isFenced = (await this.#load()).properties?.[fence] !== base.properties?.[fence]
      const commit: TableCommit = {
        requirements: [
          { type: 'assert-ref-snapshot-id', ref: branch, 'snapshot-id': headOf(base, branch)?.['snapshot-id'] ?? null },
          { type: 'assert-current-schema-id', 'current-schema-id': base['current-schema-id'] },
          { type: 'assert-last-assigned-field-id', 'last-assigned-field-id': base['last-column-id'] },
        ],
        updates: updates.filter((update) => update.action !== 'set-snapshot-ref' || update === lastRef),
      }
      if (isFenced || !(await this.#send(commit)))
        throw new FencedError(`another writer has changed ${this.label} while its source read it again`)
    })
  }

  listFiles(metadata: TableMetadata): Promise<LiveFile[]> {
    return this.manifests.listFiles(metadata, headOf(metadata, this.branch))
  }

  listExpired(metadata: TableMetadata) {
    const { retention } = this.#options
    return retention === undefined || this.isDraft
      ? []
      : findExpired(metadata, this.branch, retention, this.platform.clock.now())
  }

  /** Names a new file, and returns its manifest entry. */
  describeFile({ metrics }: ParquetFile, content: number, { specId, partition }: FilePartition): NewFile {
    const path = this.names.create(this.metadata, 'parquet')
    const { schemas, properties } = this.metadata
    const allowed =
      content === Content.data
        ? limitMetrics(metrics, schemas, { ...properties, ...this.#options.writeProperties })
        : metrics
    return { specId, file: { content, file_path: path, file_format: 'PARQUET', partition, ...allowed } }
  }

  /**
   * Commits a snapshot. `prepare` runs for each attempt, and the commit succeeds only if the branch is still as `prepare`
   * saw it. No file is deleted after a failure, because the commit may have succeeded nevertheless.
   */
  commit(prepare: (metadata: TableMetadata) => Change | Promise<Change>): Promise<TableMetadata> {
    const { clock, random } = this.platform
    return this.#mutex.runExclusive(async () => {
      for (let attempt = 1; ; attempt++) {
        const metadata = await this.#load()
        const commit = await this.#build(metadata, await prepare(metadata))
        if (await this.#send(commit)) return this.metadata
        if (attempt === ATTEMPTS_MAX)
          throw new Error(`${attempt} commits to ${this.label} conflicted with other writers`)
        await clock.sleep(random.float() * backoffAfter(attempt))
      }
    })
  }

  /** Returns false, with refreshed metadata, if the schema is no longer that of `base`. */
  changeSchema(base: TableMetadata, schema: TableSchema, lastColumnId: number): Promise<boolean> {
    const id = maxOf(base.schemas.map((each) => each['schema-id'])) + 1
    // Java's catalogs reuse the ID of an equal schema, and the snapshots of a draft have to know that ID in advance.
    const equal = this.isDraft ? base.schemas.find(({ fields }) => isDeepStrictEqual(fields, schema.fields)) : undefined
    return this.#mutex.runExclusive(async () => {
      const isChanged = await this.#send({
        requirements: [
          { type: 'assert-current-schema-id', 'current-schema-id': base['current-schema-id'] },
          { type: 'assert-last-assigned-field-id', 'last-assigned-field-id': base['last-column-id'] },
        ],
        updates: equal
          ? [{ action: 'set-current-schema', 'schema-id': equal['schema-id'] }]
          : [
              { action: 'add-schema', schema: { ...schema, 'schema-id': id }, 'last-column-id': lastColumnId },
              { action: 'set-current-schema', 'schema-id': -1 },
            ],
      })
      if (!isChanged) await this.#load()
      return isChanged
    })
  }

  async #build(metadata: TableMetadata, change: Change): Promise<TableCommit> {
    const { branch } = this
    if (change.added?.some(({ file }) => this.names.isFenced(metadata, file.file_path))) {
      noteSituation('table-fences-old-files')
      throw new FencedError(`new files of ${this.label} are so old that they may have been removed as orphans`)
    }
    const snapshot = await writeSnapshot(this, metadata, { added: [], removed: [], ...change })
    const progress = JSON.stringify(change.progress ?? readProgress(metadata, branch))
    return {
      requirements: [
        { type: 'assert-ref-snapshot-id', ref: branch, 'snapshot-id': snapshot['parent-snapshot-id'] ?? null },
      ],
      updates: [
        {
          action: 'add-snapshot',
          snapshot: { ...snapshot, summary: { ...snapshot.summary, [PROGRESS_KEY]: progress } },
        },
        {
          ...metadata.refs?.[branch],
          action: 'set-snapshot-ref',
          'ref-name': branch,
          type: 'branch',
          'snapshot-id': snapshot['snapshot-id'],
        },
        { action: 'set-properties', updates: { ...change.properties, [progressPropertyOf(branch)]: progress } },
        ...this.listExpired(metadata).map((id) => ({ action: 'remove-snapshots' as const, 'snapshot-ids': [id] })),
      ],
    }
  }

  async #send({ requirements, updates }: TableCommit): Promise<boolean> {
    const { catalog, name } = this.#options
    const isSameTable = { type: 'assert-table-uuid', uuid: this.metadata['table-uuid'] } as const
    try {
      if (this.#draft !== undefined) {
        this.metadata = applyCommit(this.metadata, { requirements, updates }, this.platform.clock.now())
        pushAll(this.#draft.updates, updates)
      } else
        this.#adopt(
          (await catalog.commitTable(name, { requirements: [isSameTable, ...requirements], updates })).metadata,
        )
      return true
    } catch (error) {
      if (!(error instanceof ConflictError)) throw error
      noteSituation('table-commit-conflicts')
      return false
    }
  }

  async #load(): Promise<TableMetadata> {
    if (this.#draft !== undefined) return this.metadata
    return this.#adopt((await this.#options.catalog.loadTable(this.#options.name))?.metadata)
  }

  #adopt(metadata: TableMetadata | undefined): TableMetadata {
    if (metadata === undefined || metadata['table-uuid'] !== this.metadata['table-uuid'])
      throw new FencedError(`the table ${this.label} was dropped`)
    const problem = findPurgeProblem(this.label, metadata)
    if (problem !== undefined) throw new PermanentError(problem)
    if (metadata['format-version'] !== 2)
      throw new PermanentError(
        `the table ${this.label} has format version ${metadata['format-version']}; only version 2 is supported`,
      )
    if (metadata.refs?.[this.branch]?.type === 'tag')
      throw new PermanentError(`${this.branch} is a tag of ${this.label}, not a branch`)
    this.metadata = metadata
    return metadata
  }
}
