import type { TableFiles } from '../files/table-files.ts'
import { identify, type Row } from '../format/cells.ts'
import {
  type DataFile,
  decodeLiveEntries,
  decodeManifestList,
  type Manifest,
  type ManifestEntry,
} from '../format/manifests.ts'
import type { Snapshot, TableMetadata } from '../format/metadata.ts'
import { decodeFile } from '../format/permanent-error.ts'

/** The reserved ID of the column `file_path` in a position delete file. */
export const FILE_PATH_ID = 2147483546

export interface FilePartition {
  readonly specId: number
  readonly partition: Row
}

/** A data or delete file of a snapshot, without the column metrics that make up most of a manifest. */
export interface LiveFile extends FilePartition {
  readonly path: string
  readonly content: number
  readonly rowCount: number
  readonly sizeBytes: number
  readonly sequenceNumber: number
  readonly manifestPath: string
  /** The data file to which all rows of a position delete file refer. */
  readonly target: string | undefined
}

export function partitionKeyOf({ specId, partition }: FilePartition): string {
  return `${specId} ${identify(partition)}`
}

/** Reads a table's manifests, and caches the files of the snapshot that was listed last. */
export class ManifestReader {
  readonly #files: TableFiles
  #lastList: { readonly path: string; readonly manifests: readonly Manifest[] } | undefined
  #byManifest = new Map<string, readonly LiveFile[]>()

  constructor(files: TableFiles) {
    this.#files = files
  }

  async listManifests(snapshot: Snapshot | undefined): Promise<readonly Manifest[]> {
    if (snapshot === undefined) return []
    const path = snapshot['manifest-list']
    if (this.#lastList?.path === path) return this.#lastList.manifests
    const bytes = await this.#files.get(path)
    this.#lastList = { path, manifests: decodeFile(path, () => decodeManifestList(bytes)) }
    return this.#lastList.manifests
  }

  async forEachEntry(
    metadata: TableMetadata,
    manifest: Manifest,
    visit: (entry: ManifestEntry) => void,
  ): Promise<void> {
    const bytes = await this.#files.get(manifest.manifest_path)
    decodeFile(manifest.manifest_path, () => {
      for (const entry of decodeLiveEntries(bytes, manifest, metadata)) visit(entry)
    })
  }

  async listFiles(metadata: TableMetadata, snapshot: Snapshot | undefined): Promise<LiveFile[]> {
    const byManifest = new Map<string, readonly LiveFile[]>()
    for (const manifest of await this.listManifests(snapshot))
      byManifest.set(manifest.manifest_path, await this.listFilesOf(metadata, manifest))
    this.#byManifest = byManifest
    return [...byManifest.values()].flat()
  }

  async listFilesOf(metadata: TableMetadata, manifest: Manifest): Promise<readonly LiveFile[]> {
    const known = this.#byManifest.get(manifest.manifest_path)
    if (known !== undefined) return known
    const files: LiveFile[] = []
    await this.forEachEntry(metadata, manifest, ({ data_file: file, sequence_number: sequenceNumber }) =>
      files.push({
        path: file.file_path,
        content: file.content,
        specId: manifest.partition_spec_id,
        partition: file.partition,
        rowCount: Number(file.record_count),
        sizeBytes: Number(file.file_size_in_bytes),
        sequenceNumber: Number(sequenceNumber),
        manifestPath: manifest.manifest_path,
        target: findTarget(file),
      }),
    )
    return files
  }
}

function findTarget(file: DataFile): string | undefined {
  const [lower, upper] = [file.lower_bounds, file.upper_bounds].map((bounds) =>
    bounds?.find(({ key }) => key === FILE_PATH_ID)?.value.toString(),
  )
  return file.referenced_data_file ?? (lower === upper ? lower : undefined)
}
