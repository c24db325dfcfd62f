import { InputError } from './user-errors.ts'

/**
 * The maximum length of an input line. It is longer than any record that a broker accepts, but small enough to hold in
 * memory.
 */
const LINE_BYTES_MAX = 256 * 1024 * 1024
const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d

/**
 * Splits a byte stream into lines as chunks arrive, without changing their bytes. A line ends with `\n` or `\r\n`. If
 * the input has no `\n` at all, lines end with `\r`, as in classic Mac OS files.
 */
export class InputLines {
  /** The pieces of the current incomplete line, kept separate so that a long line is joined only once. */
  #rest: Buffer[] = []
  #restBytes = 0
  #hasLineFeed = false

  /** Whether there is an incomplete line. */
  get hasRest(): boolean {
    return this.#restBytes > 0
  }

  /** Returns the lines that this chunk completes. */
  push(chunk: Buffer): Buffer[] {
    const lines: Buffer[] = []
    let start = 0
    for (let end = chunk.indexOf(LINE_FEED); end >= 0; end = chunk.indexOf(LINE_FEED, start)) {
      lines.push(withoutReturn(this.#joined(chunk.subarray(start, end))))
      start = end + 1
    }
    this.#hasLineFeed ||= lines.length > 0
    if (start < chunk.length) {
      this.#rest.push(chunk.subarray(start))
      this.#restBytes += chunk.length - start
    }
    if (this.#restBytes > LINE_BYTES_MAX) {
      throw new InputError(`a line of the input is longer than ${LINE_BYTES_MAX / 1024 / 1024} MiB`)
    }
    return lines
  }

  /** Returns the remaining lines at the end of the input. */
  end(): Buffer[] {
    if (this.#restBytes === 0) return []
    const rest = this.#joined(Buffer.alloc(0))
    if (this.#hasLineFeed || !rest.includes(CARRIAGE_RETURN)) return [withoutReturn(rest)]
    const lines: Buffer[] = []
    let start = 0
    for (let end = rest.indexOf(CARRIAGE_RETURN); end >= 0; end = rest.indexOf(CARRIAGE_RETURN, start)) {
      lines.push(rest.subarray(start, end))
      start = end + 1
    }
    return start < rest.length ? [...lines, rest.subarray(start)] : lines
  }

  #joined(last: Buffer): Buffer {
    if (this.#rest.length === 0) return last
    const line = Buffer.concat([...this.#rest, last])
    this.#rest = []
    this.#restBytes = 0
    return line
  }
}

function withoutReturn(line: Buffer): Buffer {
  return line[line.length - 1] === CARRIAGE_RETURN ? line.subarray(0, -1) : line
}

export function isBlank(line: Buffer): boolean {
  return line.every((byte) => byte === 0x20 || byte === 0x09)
}
