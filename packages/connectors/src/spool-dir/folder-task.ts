import {
  DataError,
  type SourceContext,
  type SourcePosition,
  type SourceRecord,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import type { FileFormat } from './file-format.ts'
import { fileRecords } from './file-records.ts'
import { type InputFile, InputFolder } from './input-folder.ts'
import type { FolderSettings } from './settings.ts'

/** A file whose records are being read or are not yet acknowledged. */
interface OpenFile {
  readonly file: InputFile
  /** The remaining record batches, or undefined after the last record. */
  batches: AsyncGenerator<SourceRecordInput[]> | undefined
  unacknowledged: number
  error?: DataError
}

const RECENT_OFFSETS_MAX = 10_000

/**
 * Reads a directory's files one by one. A file is moved or deleted only after the brokers have acknowledged all of its
 * records.
 */
export class FolderTask implements SourceTask {
  readonly #settings: FolderSettings
  readonly #context: SourceContext
  readonly #format: FileFormat
  readonly #folder: InputFolder
  readonly #open = new Map<string, OpenFile>()
  /** The latest offsets by file name, which the worker may not have stored yet. */
  readonly #recent = new Map<string, SourcePosition>()
  /** The fingerprint of each finished file that stays in the directory, so that the file is not read again. */
  readonly #kept = new Map<string, string>()
  /** The files waiting to be read, in reverse order. */
  #queue: InputFile[] = []
  #current: OpenFile | undefined
  #listAtMs = 0

  constructor(settings: FolderSettings, context: SourceContext, format: FileFormat) {
    this.#settings = settings
    this.#context = context
    this.#format = format
    this.#folder = new InputFolder(settings)
  }

  async poll(): Promise<readonly SourceRecordInput[]> {
    await this.#settle()
    for (let open = await this.#next(); open !== undefined; open = await this.#next()) {
      const records = await this.#read(open)
      if (records !== undefined) return records
      await this.#settle()
    }
    return []
  }

  commitRecord({ sourcePartition }: SourceRecord): void {
    const open = this.#open.get(sourcePartition?.fileName as string)
    if (open !== undefined) open.unacknowledged -= 1
  }

  async stop(): Promise<void> {
    for (const open of this.#open.values()) {
      await open.batches?.return(undefined)
      await this.#folder.unmark(open.file)
    }
  }

  async #next(): Promise<OpenFile | undefined> {
    if (this.#context.signal.aborted) return undefined
    if (this.#current?.batches !== undefined) return this.#current
    if (this.#current?.error !== undefined && this.#settings['halt.on.error']) return undefined
    if (this.#queue.length === 0) await this.#list()
    for (let file = this.#queue.pop(); file !== undefined; file = this.#queue.pop()) {
      if (await this.#isUnchanged(file)) return this.#begin(file)
    }
    return undefined
  }

  async #list(): Promise<void> {
    const { clock } = this.#context.platform
    if (clock.monotonicMs() < this.#listAtMs) return
    const files = await this.#folder.list(clock.now())
    const names = new Set(files.map(({ name }) => name))
    for (const name of this.#kept.keys()) if (!names.has(name)) this.#kept.delete(name)
    this.#queue = files.filter(({ name, stamp }) => !this.#open.has(name) && this.#kept.get(name) !== stamp).reverse()
    if (this.#queue.length === 0) this.#listAtMs = clock.monotonicMs() + this.#settings['empty.poll.wait.ms']
  }

  async #begin(file: InputFile): Promise<OpenFile> {
    const context = this.#context
    const partition = { fileName: file.name }
    const stored = this.#recent.get(file.name) ?? (await context.offsetOf(partition))
    await this.#folder.mark(file)
    const batches = fileRecords({ file, partition, stored, format: this.#format, settings: this.#settings, context })
    this.#current = { file, batches, unacknowledged: 0 }
    this.#open.set(file.name, this.#current)
    return this.#current
  }

  /** Reads the next batch. Returns undefined at the end of the file or after a data error. */
  async #read(open: OpenFile): Promise<SourceRecordInput[] | undefined> {
    try {
      const { done, value: records } = await open.batches!.next()
      if (!done) {
        open.unacknowledged += records.length
        this.#remember(open.file.name, records.at(-1)!.sourceOffset!)
        return records
      }
    } catch (error) {
      if (this.#context.signal.aborted) return []
      if (error instanceof DataError) open.error = error
      else if (await this.#isUnchanged(open.file)) throw error
    }
    open.batches = undefined
    return undefined
  }

  #remember(name: string, offset: SourcePosition): void {
    this.#recent.delete(name)
    if (this.#recent.size >= RECENT_OFFSETS_MAX) this.#recent.delete(this.#recent.keys().next().value!)
    this.#recent.set(name, offset)
  }

  /**
   * Cleans up the files whose records are all acknowledged. A file that has changed in the meantime stays and is read
   * again.
   */
  async #settle(): Promise<void> {
    const { logger } = this.#context
    for (const open of this.#open.values()) {
      const { file, error } = open
      if (open.batches !== undefined || open.unacknowledged > 0) continue
      this.#open.delete(file.name)
      if (this.#current === open) this.#current = undefined
      await this.#folder.unmark(file)
      if (!(await this.#isUnchanged(file))) continue
      if (error === undefined) {
        await this.#folder.finish(file)
        if (this.#settings['cleanup.policy'] === 'NONE') this.#kept.set(file.name, file.stamp)
        logger.info({ file: file.path }, 'finished a file')
        continue
      }
      const failure = new DataError(
        `${file.name}: ${error.message}. The file is now ${await this.#folder.reject(file)}`,
      )
      if (this.#settings['halt.on.error']) throw failure
      logger.error({ error: failure }, 'skipped the rest of a file')
    }
  }

  async #isUnchanged({ name, stamp }: InputFile): Promise<boolean> {
    return (await this.#folder.find(name))?.stamp === stamp
  }
}
