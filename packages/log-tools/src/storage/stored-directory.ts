import type { MetadataImage } from '@ottla/metadata'
import { StoredMetadata, StoredMetadataError } from '@ottla/metadata/inspect'
import { METADATA_FOLDER } from '@ottla/metadata/log'
import type { Disk } from '@ottla/platform'
import { joinPath, type MetaProperties, readMetaProperties } from '@ottla/storage/format'
import { StorageToolError } from './storage-tool-error.ts'

/** A log directory of a stopped node, or a copy of one. */
export interface StoredDirectory {
  readonly path: string
  readonly properties: MetaProperties
  /** Undefined if the directory has no metadata log, or one without records. */
  readonly image: MetadataImage | undefined
}

/** Reads directories without changing them. Throws if one is damaged, or if they belong to different clusters. */
export async function readStoredDirectories(disk: Disk, paths: readonly string[]): Promise<StoredDirectory[]> {
  const directories: StoredDirectory[] = []
  for (const path of new Set(paths)) {
    const properties = await readMetaProperties(disk, path)
    if (properties === undefined)
      throw new StorageToolError(`${path} is not a log directory: it has no meta.properties`)
    const [first] = directories
    if (first !== undefined && first.properties.clusterId !== properties.clusterId) {
      const clusters = `${first.path} belongs to cluster ${first.properties.clusterId}`
      throw new StorageToolError(`${clusters}, but ${path} to ${properties.clusterId}`)
    }
    directories.push({ path, properties, image: await readImage(disk, joinPath(path, METADATA_FOLDER)) })
  }
  return directories
}

async function readImage(disk: Disk, folder: string): Promise<MetadataImage | undefined> {
  const files = (await disk.stat(folder)) === undefined ? [] : await disk.list(folder)
  if (!files.some(({ name }) => name.endsWith('.log'))) return undefined
  const image = await new StoredMetadata(disk, folder).image().catch((error: unknown) => {
    throw error instanceof StoredMetadataError ? new StorageToolError(error.message) : error
  })
  return image.features.size === 0 ? undefined : image
}

/** Returns the directory whose metadata log would win an election. The first one wins a tie. */
export function findNewestMetadata(
  directories: readonly StoredDirectory[],
): StoredDirectory & { image: MetadataImage } {
  const [newest] = directories
    .flatMap(({ image, ...directory }) => (image === undefined ? [] : { ...directory, image }))
    .sort((one, other) => other.image.epoch - one.image.epoch || other.image.offset - one.image.offset)
  if (newest !== undefined) return newest
  throw new StorageToolError(`there is no metadata log in ${directories.map(({ path }) => path).join(', ')}`)
}
