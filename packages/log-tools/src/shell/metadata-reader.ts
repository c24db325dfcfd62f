import { StoredMetadata, StoredMetadataError } from '@ottla/metadata/inspect'
import type { Disk } from '@ottla/platform'
import { InputError } from '@ottla/record-io'
import { metadataTree } from './metadata-tree.ts'
import { type Folder, folder, leaf } from './tree-node.ts'

/**
 * Returns a function that reads a snapshot, a segment or a metadata log directory as the root of a `MetadataShell`.
 * Each call includes the records that a running node has appended since the last one. `version` is shown as `/local/version`.
 *
 * @example
 * const read = metadataReader(new NodeDisk(), 'data/__cluster_metadata-0', '1.0.0')
 * new MetadataShell(await read()).run(['ls', 'image/topics/byName'], { out: console.log, error: console.error }, false)
 */
export function metadataReader(disk: Disk, path: string, version: string): () => Promise<Folder> {
  const stored = new StoredMetadata(disk, path)
  return async () => {
    const image = await stored.image().catch((error: unknown) => {
      throw error instanceof StoredMetadataError ? new InputError(error.message, { cause: error }) : error
    })
    return folder([
      ['image', () => metadataTree(image)],
      ['local', () => folder([['version', () => leaf(version)]])],
    ])
  }
}
