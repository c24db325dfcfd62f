import { type Disk, DiskError } from '@ottla/platform'
import { CorruptBatchError } from '@ottla/protocol/record'
import { joinPath, METADATA_TOPIC, parseSegmentFileName, parseSnapshotFileName } from '@ottla/storage/inspect'
import { MetadataError, type MetadataImage } from '../index.ts'
import { decodeSnapshot, replayLog } from '../log/index.ts'
import { type SegmentFile, storedLog } from './stored-log.ts'

/** The path does not lead to metadata, or what is there is damaged. */
export class StoredMetadataError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'StoredMetadataError'
  }
}

const METADATA_FOLDER = `${METADATA_TOPIC}-0`

interface FoundFiles {
  /** Changes when the files do. */
  readonly state: string
  readonly read: () => Promise<MetadataImage>
}

/**
 * The metadata in files that are only read: a snapshot (`.checkpoint`), a segment of the metadata log (`.log`), or the folder of
 * that log, which a node may be writing to. The last records of a live log may not be committed yet.
 */
export class StoredMetadata {
  readonly #disk: Disk
  readonly #path: string
  #known: { readonly state: string; readonly image: MetadataImage } | undefined

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.#path = path
  }

  /** As of now: files that have changed since the last call are read again. Throws `StoredMetadataError`. */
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
    if (status === undefined) throw new StoredMetadataError(`${path}: no such file or folder`)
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

  /** As it was at the end of that segment, whatever came later. */
  async #readSegment(folder: string, segment: SegmentFile): Promise<MetadataImage> {
    const log = await storedLog(this.#disk, folder, [segment])
    const listSnapshots = async () => (await log.listSnapshots()).filter(({ offset }) => offset <= log.endOffset)
    return (await replayLog({ ...log, listSnapshots })).image
  }

  /** Its name says for which records of the log a snapshot stands; `bootstrap.checkpoint` stands for none. */
  async #readSnapshot(name: string): Promise<MetadataImage> {
    const { offset, epoch } = parseSnapshotFileName(name) ?? { offset: 0, epoch: -1 }
    return decodeSnapshot(await this.#disk.readFile(this.#path), { offset: offset - 1, epoch })
  }
}
