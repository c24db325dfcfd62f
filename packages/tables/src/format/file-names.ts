import { hash } from 'node:crypto'
import type { Platform } from '@ottla/platform'
import type { TableMetadata } from './metadata.ts'

/**
 * Names the files that the sink writes to one branch of a table. A name has a tag of the table and the branch, so that
 * maintenance never touches the files of others, and the time of creation, which orphan removal fences.
 */
export class FileNames {
  /** The table property with the time before which a new file may have been removed as an orphan. */
  readonly fenceProperty: string
  readonly #prefix: string
  readonly #platform: Pick<Platform, 'clock' | 'random'>

  constructor(metadata: TableMetadata, branch: string, platform: Pick<Platform, 'clock' | 'random'>) {
    this.fenceProperty = `ottla.orphan-fence-ms.${branch}`
    this.#prefix = `ottla-${hash('sha256', metadata['table-uuid'] + branch).slice(0, 12)}-`
    this.#platform = platform
  }

  prefixOf({ location, properties }: TableMetadata, folder: 'data' | 'metadata'): string {
    const directory = properties?.[`write.${folder}.path`] ?? `${location.replace(/\/$/, '')}/${folder}`
    return `${directory.replace(/\/$/, '')}/${this.#prefix}`
  }

  create(metadata: TableMetadata, extension: 'parquet' | 'avro'): string {
    const { clock, random } = this.#platform
    const createdMs = Math.max(clock.now(), this.#fenceMsOf(metadata))
    const prefix = this.prefixOf(metadata, extension === 'avro' ? 'metadata' : 'data')
    return `${prefix}${createdMs}-${Buffer.from(random.bytes(8)).toString('hex')}.${extension}`
  }

  /** Returns undefined for a file of another writer. */
  createdMsOf(path: string): number | undefined {
    const name = baseNameOf(path)
    const createdMs = name.startsWith(this.#prefix) ? Number.parseInt(name.slice(this.#prefix.length), 10) : Number.NaN
    return Number.isNaN(createdMs) ? undefined : createdMs
  }

  isFenced(metadata: TableMetadata, path: string): boolean {
    return (this.createdMsOf(path) ?? Infinity) < this.#fenceMsOf(metadata)
  }

  #fenceMsOf({ properties }: TableMetadata): number {
    return Number(properties?.[this.fenceProperty] ?? 0)
  }
}

export function baseNameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}
