import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { type MetadataImage, StoredMetadata } from '@ottla/broker/inspect'
import { NodeDisk } from '@ottla/platform/node'
import { batches } from '@ottla/protocol/record'

/** The metadata that a stopped node has on disk. */
export interface MetadataFolder {
  readonly node: string
  /** The log's batches by base offset. */
  readonly log: ReadonlyMap<number, Uint8Array>
  /** Snapshots by file name. */
  readonly snapshots: ReadonlyMap<string, MetadataImage>
  readonly newestSnapshot: string
  readonly endOffset: number
  /** The image built from the snapshot and the log. */
  readonly image: MetadataImage
}

export async function readMetadataFolder(node: string, folder: string): Promise<MetadataFolder> {
  const path = join(folder, 'data', '__cluster_metadata-0')
  const log = new Map<number, Uint8Array>()
  const snapshots = new Map<string, MetadataImage>()
  let endOffset = 0
  for (const name of readdirSync(path).sort()) {
    if (name.endsWith('.checkpoint')) {
      snapshots.set(name, await new StoredMetadata(new NodeDisk(), join(path, name)).image())
    } else if (name.endsWith('.log')) {
      const bytes = readFileSync(join(path, name))
      for (const batch of batches(bytes)) {
        log.set(batch.baseOffset, bytes.subarray(batch.position, batch.position + batch.sizeBytes))
        endOffset = batch.lastOffset + 1
      }
    }
  }
  const [newest] = [...snapshots.keys()].reverse()
  if (newest === undefined) throw new Error(`${node} has not written a snapshot`)
  const image = await new StoredMetadata(new NodeDisk(), path).image()
  return { node, log, snapshots, newestSnapshot: join(path, newest), endOffset, image }
}

/**
 * Compares two nodes' metadata below `committed`: the log bytes, snapshots at the same offset, and the resulting
 * images.
 */
export function storyDifferences(left: MetadataFolder, right: MetadataFolder, committed: number): string[] {
  const names = `${left.node} and ${right.node}`
  const differences: string[] = []
  const start = Math.max(...[left, right].map(({ log }) => Math.min(...log.keys())))
  for (const [offset, bytes] of left.log) {
    if (offset < start || offset >= committed) continue
    const other = right.log.get(offset)
    if (other === undefined || Buffer.compare(bytes, other) !== 0) {
      differences.push(`${names}: the batches at offset ${offset} differ`)
      break
    }
  }
  for (const { node, endOffset } of [left, right]) {
    if (endOffset < committed) differences.push(`${node} ends at ${endOffset}, and ${committed} is committed`)
  }
  for (const [name, image] of left.snapshots) {
    const other = right.snapshots.get(name)
    if (other !== undefined)
      differences.push(...imageDifferences(image, other).map((part) => `${names}: ${part} in ${name}`))
  }
  differences.push(...imageDifferences(left.image, right.image).map((part) => `${names}: ${part} at the end`))
  return differences
}

/** Lists the parts in which two metadata images differ, ignoring no-op records. */
function imageDifferences(left: MetadataImage, right: MetadataImage): string[] {
  const parts = Object.keys(left) as (keyof MetadataImage)[]
  return parts.filter(
    (part) => !POSITION.includes(part) && !isDeepStrictEqual(contentOf(left[part]), contentOf(right[part])),
  )
}

const POSITION: readonly (keyof MetadataImage)[] = ['offset', 'epoch', 'timestampMs']

/** Converts an image part to a plain Map, because its own map class would compare equal to any other. */
function contentOf(part: MetadataImage[keyof MetadataImage]): unknown {
  // Treat a missing value as 0: Kafka 3.9 snapshots record "no ZooKeeper migration" even if the log has no such record.
  return typeof part === 'object' ? new Map([...part.entries()] as [unknown, unknown][]) : (part ?? 0)
}
