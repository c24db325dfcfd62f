import { type Disk, DiskError } from '@ottla/platform'
import { CorruptBatchError } from '@ottla/protocol/record'
import { joinPath, METADATA_TOPIC, parseSegmentFileName, parseSnapshotFileName } from '@ottla/storage/inspect'
import { MetadataError, type MetadataImage } from '../index.ts'
import { decodeSnapshot, replayLog } from '../log/index.ts'
import { type SegmentFile, storedLog } from './stored-log.ts'

/** Thrown if a path does not contain cluster metadata, or the metadata is corrupt. */
export class StoredMetadataError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'StoredMetadataError'
  }
}

const METADATA_FOLDER = `${METADATA_TOPIC}-0`

interface FoundFiles {
  /** A fingerprint of the file names and sizes, used to detect changes. */
  readonly state: string
  readonly read: () => Promise<MetadataImage>
}

/**
 * Reads cluster metadata from a snapshot (`.checkpoint`), a metadata log segment (`.log`) or the log's directory,
 * without changing any file. A node may be writing to the directory, in which case the last records may not be
 * committed yet.
 */
export class StoredMetadata {
  readonly #disk: Disk
  readonly #path: string
  #known: { readonly state: string; readonly image: MetadataImage } | undefined

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.#path = path
  }

  /** Returns the current image, reading the files again if they have changed. Throws `StoredMetadataError`. */
  async image(): Promise<MetadataImage> {
    try {
      const { state, read } = await this.#find()
      if (this.#known?.state !== state) this.#known = { state, image: await read() }
      return this.#known.image
    } catch (error) {
      if (error instanceof MetadataError || error instanceof CorruptBatchError) {
        throw new StoredMetadataError(`${this.#path}: ${error.message}`, { cause: error })
      }
      if (error instanceof DiskError) throw new StoredMetadataError(error.message, { cause: error })
      throw error
    }
  }

  async #find(): Promise<FoundFiles> {
    const path = this.#path
    const status = await this.#disk.stat(path)
    if (status === undefined) throw new StoredMetadataError(`${path}: no such file or directory`)
    if (status.kind === 'directory') return this.#findIn(path)
    const state = String(status.sizeBytes)
    const slash = path.lastIndexOf('/')
    const name = path.slice(slash + 1)
    if (name.endsWith('.checkpoint')) return { state, read: () => this.#readSnapshot(name) }
    const segment = parseSegmentFileName(name)
    if (segment?.kind !== 'log') {
      throw new StoredMetadataError(`${path} is not a snapshot (.checkpoint) or a segment (.log) of a metadata log`)
    }
    const folder = slash < 0 ? '.' : path.slice(0, slash + 1)
    return { state, read: () => this.#readSegment(folder, { ...segment, path }) }
  }

  async #findIn(folder: string): Promise<FoundFiles> {
    const names = (await this.#disk.list(folder)).map(({ name }) => name)
    if (names.includes(METADATA_FOLDER)) return this.#findIn(joinPath(folder, METADATA_FOLDER))
    const segments: SegmentFile[] = []
    const state: string[] = []
    for (const name of names) {
      const segment = parseSegmentFileName(name)
      const path = joinPath(folder, name)
      if (segment?.kind === 'log') segments.push({ ...segment, path })
      else if (parseSnapshotFileName(name) === undefined) continue
      state.push(`${name} ${(await this.#disk.stat(path))?.sizeBytes}`)
    }
    if (segments.length === 0) throw new StoredMetadataError(`${folder} has no metadata log`)
    const read = async () => (await replayLog(await storedLog(this.#disk, folder, segments))).image
    return { state: state.join(), read }
  }

  /** Builds the image at the end of one segment, ignoring later snapshots. */
  async #readSegment(folder: string, segment: SegmentFile): Promise<MetadataImage> {
    const log = await storedLog(this.#disk, folder, [segment])
    const listSnapshots = async () => (await log.listSnapshots()).filter(({ offset }) => offset <= log.endOffset)
    return (await replayLog({ ...log, listSnapshots })).image
  }

  /**
   * Reads a snapshot. Its file name gives the log position that it covers; the bootstrap records have none.
   */
  async #readSnapshot(name: string): Promise<MetadataImage> {
    const { offset, epoch } = parseSnapshotFileName(name) ?? { offset: 0, epoch: -1 }
    return decodeSnapshot(await this.#disk.readFile(this.#path), {
      offset: offset - 1,
      epoch: offset === 0 ? -1 : epoch,
    })
  }
}
