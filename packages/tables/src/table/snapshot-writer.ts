import { int64 } from '@ottla/connect'
import { assert, bufferOf, noteSituation, type Platform, pushAll } from '@ottla/platform'
import type { TableFiles } from '../files/table-files.ts'
import type { FileNames } from '../format/file-names.ts'
import {
  Content,
  type DataFile,
  encodeManifestList,
  type Manifest,
  type ManifestKind,
  ManifestWriter,
  type SnapshotNumbers,
  Status,
} from '../format/manifests.ts'
import { headOf, type Snapshot, type StringMap, type TableMetadata } from '../format/metadata.ts'
import type { LiveFile, ManifestReader } from './live-files.ts'
import { Uploads } from './uploads.ts'

export interface NewFile {
  readonly specId: number
  readonly file: DataFile
}

export interface FileChanges {
  readonly added: NewFile[]
  /** These files must have been listed from the parent snapshot. */
  readonly removed: LiveFile[]
  /** Whether the table has the same rows afterwards. */
  readonly isRewrite?: boolean
}

interface SnapshotTarget {
  readonly branch: string
  readonly files: TableFiles
  readonly names: FileNames
  readonly manifests: ManifestReader
  readonly platform: Pick<Platform, 'clock' | 'random'>
}

/** A manifest with this many entries is not merged again, which bounds the work of a commit. */
const FULL_ENTRIES = 500
const SMALL_MANIFESTS_MAX = 8

/** Writes the manifests and the manifest list of the next snapshot. */
export async function writeSnapshot(
  table: SnapshotTarget,
  metadata: TableMetadata,
  changes: FileChanges,
): Promise<Snapshot> {
  const { clock, random } = table.platform
  const parent = headOf(metadata, table.branch)
  const numbers = {
    'snapshot-id': int64(bufferOf(random.bytes(8)).readBigUInt64LE() >> 1n),
    'parent-snapshot-id': parent?.['snapshot-id'],
    'sequence-number': metadata['last-sequence-number'] + 1,
  }
  const uploads = new Uploads(table.files)
  const inherited = (await table.manifests.listManifests(parent)).filter((manifest) => liveCountOf(manifest) > 0)
  const inheritedPaths = new Set(inherited.map((manifest) => manifest.manifest_path))
  for (const { manifestPath } of changes.removed)
    assert(inheritedPaths.has(manifestPath), 'a file to remove was listed from another snapshot, and would stay')
  const oldByKind = Map.groupBy(inherited, (manifest) => `${manifest.partition_spec_id} ${manifest.content}`)
  const addedByKind = Map.groupBy(changes.added, ({ specId, file }) => `${specId} ${Math.sign(file.content)}`)
  const manifests: Manifest[] = []
  for (const key of new Set([...addedByKind.keys(), ...oldByKind.keys()])) {
    const [specId, content] = key.split(' ').map(Number)
    const kind = { partition_spec_id: specId!, content: content! }
    const ofKind = { added: addedByKind.get(key) ?? [], removed: changes.removed }
    pushAll(
      manifests,
      await updateManifests({ table, metadata, numbers, uploads, kind }, oldByKind.get(key) ?? [], ofKind),
    )
  }
  const path = table.names.create(metadata, 'avro')
  await uploads.add(path, encodeManifestList(numbers, manifests))
  await uploads.finish()
  return {
    ...numbers,
    // Catalogs reject a snapshot that goes back in time.
    'timestamp-ms': Math.max(clock.now(), metadata['last-updated-ms'], (parent?.['timestamp-ms'] ?? 0) + 1),
    'manifest-list': path,
    'schema-id': metadata['current-schema-id'],
    summary: summarize(parent, changes),
  }
}

function liveCountOf(manifest: Manifest): number {
  // The counts are optional in a manifest list of version 1.
  return (manifest.added_files_count ?? 1) + manifest.existing_files_count
}

interface ManifestJob {
  readonly table: SnapshotTarget
  readonly metadata: TableMetadata
  readonly numbers: SnapshotNumbers
  readonly uploads: Uploads
  readonly kind: ManifestKind
}

/** Returns the manifests of one kind after the changes. Small ones are merged if there are many. */
async function updateManifests(
  { table, metadata, numbers, uploads, kind }: ManifestJob,
  old: readonly Manifest[],
  { added, removed }: FileChanges,
): Promise<Manifest[]> {
  const removedPaths = new Set(removed.map(({ path }) => path))
  const rewritten = new Set(removed.map(({ manifestPath }) => manifestPath))
  const small = old.filter((manifest) => liveCountOf(manifest) < FULL_ENTRIES)
  if (small.length >= SMALL_MANIFESTS_MAX && metadata.properties?.['commit.manifest-merge.enabled'] !== 'false') {
    noteSituation('table-merges-manifests')
    for (const manifest of small.slice(0, 4 * SMALL_MANIFESTS_MAX)) rewritten.add(manifest.manifest_path)
  }
  const written: Manifest[] = []
  let writer = new ManifestWriter(metadata, kind, numbers)
  const endManifest = async () => {
    const { bytes, manifest } = writer.finish(table.names.create(metadata, 'avro'))
    written.push(manifest)
    writer = new ManifestWriter(metadata, kind, numbers)
    await uploads.add(manifest.manifest_path, bytes)
  }
  const snapshot_id = BigInt(numbers['snapshot-id'])
  const sequence = BigInt(numbers['sequence-number'])
  for (const { file } of added) {
    writer.add({
      status: Status.added,
      snapshot_id,
      sequence_number: sequence,
      file_sequence_number: sequence,
      data_file: file,
    })
    if (writer.count >= FULL_ENTRIES) await endManifest()
  }
  for (const manifest of old.filter(({ manifest_path: path }) => rewritten.has(path))) {
    await table.manifests.forEachEntry(metadata, manifest, (entry) =>
      writer.add(
        removedPaths.has(entry.data_file.file_path)
          ? { ...entry, status: Status.deleted, snapshot_id }
          : { ...entry, status: Status.existing },
      ),
    )
    if (writer.count >= FULL_ENTRIES) await endManifest()
  }
  if (writer.count > 0) await endManifest()
  return [...written, ...old.filter(({ manifest_path: path }) => !rewritten.has(path))]
}

type Measured = Pick<LiveFile, 'content' | 'rowCount' | 'sizeBytes'>

const rowsOf = (wanted: number) => (file: Measured) => (file.content === wanted ? file.rowCount : 0)

/** The name of each total in a summary, the word for its decrease, and the contribution of a file. */
const totals: readonly (readonly [string, string, (file: Measured) => number])[] = [
  ['data-files', 'deleted', ({ content }) => Number(content === Content.data)],
  ['delete-files', 'removed', ({ content }) => Number(content !== Content.data)],
  ['records', 'deleted', rowsOf(Content.data)],
  ['position-deletes', 'removed', rowsOf(Content.positionDeletes)],
  ['equality-deletes', 'removed', rowsOf(Content.equalityDeletes)],
  ['files-size', 'removed', ({ sizeBytes }) => sizeBytes],
]

function summarize(parent: Snapshot | undefined, { added, removed, isRewrite }: FileChanges): StringMap {
  const measured = added.map(({ file }) => ({
    content: file.content,
    rowCount: Number(file.record_count),
    sizeBytes: Number(file.file_size_in_bytes),
  }))
  const isAppend = removed.length === 0 && measured.every(({ content }) => content === Content.data)
  const summary: Record<string, string> = { operation: isAppend ? 'append' : isRewrite ? 'replace' : 'overwrite' }
  for (const [name, decrease, measure] of totals) {
    const more = measured.reduce((sum, file) => sum + measure(file), 0)
    const less = removed.reduce((sum, file) => sum + measure(file), 0)
    const before = parent === undefined ? 0 : parent.summary?.[`total-${name}`]
    if (more > 0) summary[`added-${name}`] = String(more)
    if (less > 0) summary[`${decrease}-${name}`] = String(less)
    if (before !== undefined) summary[`total-${name}`] = String(Number(before) + more - less)
  }
  return summary
}
