import { isUtf8 } from 'node:buffer'
import { type FileHandle, open, stat } from 'node:fs/promises'
import { DataError } from '@ottla/connect-data'
import type { Logger } from '@ottla/platform'

export interface Line {
  readonly text: string
  /** The byte position in the file after this line's ending. */
  readonly end: number
}

const CHUNK_BYTES = 256 * 1024
const LINE_BYTES_MAX = 64 * 1024 * 1024
const LINE_FEED = 10
const CARRIAGE_RETURN = 13
const UTF16_MARKS = ['fffe', 'feff']

/**
 * Reads complete UTF-8 lines from a file, starting at a byte position. Lines end with LF, CRLF or CR. The file need not
 * exist yet.
 */
export class LineReader {
  /** Whether the last read found neither more bytes nor a file at the path. */
  isMissing = false
  /** The file's path, or undefined for standard input. */
  readonly #path: string | undefined
  readonly #logger: Logger
  readonly #reportGap: ((gap: string, at: string) => void) | undefined
  #isRotated = false
  readonly #warnings = new Set<string>()
  #handle: FileHandle | undefined
  #position: number
  /** Bytes that have been read but not yet returned as lines. They end at `#position`. */
  #rest: Buffer = Buffer.alloc(0)

  constructor(
    path: string | undefined,
    position: number,
    logger: Logger,
    reportGap?: (gap: string, at: string) => void,
  ) {
    this.#reportGap = reportGap
    this.#path = path
    this.#position = position
    this.#logger = logger
  }

  async read(countMax: number): Promise<Line[]> {
    const name = this.#path ?? 'standard input'
    for (;;) {
      const lines = this.#take(countMax)
      if (lines.length > 0) return lines
      if (this.#rest.length > LINE_BYTES_MAX)
        throw new DataError(`${name} has a line of more than ${LINE_BYTES_MAX} bytes`)
      const chunk =
        this.#path === undefined ? (process.stdin.read() as Buffer | null) : await this.#readFile(this.#path)
      if (chunk === null) return []
      if (this.#position === 0 && UTF16_MARKS.includes(chunk.toString('hex', 0, 2)))
        throw new DataError(`${name} is in UTF-16, but it has to be in UTF-8`)
      this.#position += chunk.length
      this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    }
  }

  close(): Promise<void> | undefined {
    return this.#handle?.close()
  }

  async #readFile(path: string): Promise<Buffer | null> {
    this.#handle ??= await open(path, 'r').catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error
      this.#warnOnce('the file does not exist; waiting for it')
      return undefined
    })
    this.isMissing = this.#handle === undefined
    if (this.#handle === undefined) return null
    const { size, ino } = await this.#handle.stat()
    const leftBytes = size - this.#position
    if (leftBytes < 0) this.#warnOnce('the file is shorter than the stored offset; reset the offsets to read it again')
    const inodeAtPath = leftBytes === 0 ? await findInode(path) : ino
    this.isMissing = inodeAtPath === undefined
    if (!this.#isRotated && (leftBytes < 0 || (!this.isMissing && inodeAtPath !== ino))) {
      this.#isRotated = true
      this.#reportGap?.(`${path} was truncated or replaced, so its new lines are skipped`, `${ino} ${this.#position}`)
    }
    if (leftBytes <= 0) return null
    // While a long line is incomplete, read as many bytes as are already buffered. The buffer then doubles with each
    // read, so the bytes copied add up to at most twice the line's size.
    const buffer = Buffer.allocUnsafe(Math.min(leftBytes, Math.max(CHUNK_BYTES, this.#rest.length)))
    const { bytesRead } = await this.#handle.read(buffer, 0, buffer.length, this.#position)
    return bytesRead === 0 ? null : buffer.subarray(0, bytesRead)
  }

  #take(countMax: number): Line[] {
    const rest = this.#rest
    const base = this.#position - rest.length
    const lines: Line[] = []
    let start = 0
    // Each search resumes only after its last match was consumed, so a file without CR is searched for one only once.
    let feedAt = rest.indexOf(LINE_FEED)
    let returnAt = rest.indexOf(CARRIAGE_RETURN)
    while (lines.length < countMax) {
      if (feedAt >= 0 && feedAt < start) feedAt = rest.indexOf(LINE_FEED, start)
      if (returnAt >= 0 && returnAt < start) returnAt = rest.indexOf(CARRIAGE_RETURN, start)
      let end = returnAt >= 0 && (feedAt < 0 || returnAt < feedAt) ? returnAt : feedAt
      if (end < 0) break
      const byte = rest[end]
      // A trailing CR may be the first half of a CRLF whose LF has not been written yet.
      if (byte === CARRIAGE_RETURN && end + 1 === rest.length) break
      const text = rest.toString('utf8', start, end)
      if (byte === CARRIAGE_RETURN && rest[end + 1] === LINE_FEED) end += 1
      lines.push({ text: base + start === 0 ? text.replace(/^\uFEFF/, '') : text, end: base + end + 1 })
      start = end + 1
    }
    if (!isUtf8(rest.subarray(0, start))) this.#warnOnce('the file is not valid UTF-8; invalid bytes become U+FFFD')
    this.#rest = rest.subarray(start)
    return lines
  }

  #warnOnce(message: string): void {
    if (!this.#warnings.has(message)) this.#logger.warn({ file: this.#path }, message)
    this.#warnings.add(message)
  }
}

async function findInode(path: string): Promise<number | undefined> {
  try {
    return (await stat(path)).ino
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
