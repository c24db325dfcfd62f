import { TextDecoder } from 'node:util'
import { InputError } from './user-errors.ts'

/**
 * Strips the byte-order mark from a stream, and converts text marked as UTF-16, such as Windows PowerShell's output, to
 * UTF-8. Other input passes through unchanged.
 */
export class ByteOrderMark {
  /** Buffers the first bytes until the encoding is known, then becomes `undefined`. */
  #head: Buffer | undefined = Buffer.alloc(0)
  #decoder: TextDecoder | undefined

  push(chunk: Buffer): Buffer {
    if (this.#head === undefined) return this.#decoded(chunk)
    this.#head = Buffer.concat([this.#head, chunk])
    return mayBeMark(this.#head) ? Buffer.alloc(0) : this.#begin(this.#head)
  }

  end(): Buffer {
    const rest = this.#head === undefined ? Buffer.alloc(0) : this.#begin(this.#head)
    return this.#decoder === undefined ? rest : Buffer.concat([rest, this.#decoded(undefined)])
  }

  #begin(head: Buffer): Buffer {
    this.#head = undefined
    if (head.subarray(0, 3).equals(utf8Mark)) return head.subarray(3)
    const encoding =
      head[0] === 0xff && head[1] === 0xfe ? 'utf-16le' : head[0] === 0xfe && head[1] === 0xff ? 'utf-16be' : ''
    if (head.subarray(0, 4).equals(utf32Mark))
      throw new InputError('the input is UTF-32, which cannot be read; save it as UTF-8')
    // Real UTF-16 text has a zero byte by the end of its first line. If there is none, the input's first bytes only
    // happen to look like a byte-order mark.
    if (encoding === '' || !head.includes(0)) return head
    this.#decoder = new TextDecoder(encoding, { fatal: true })
    return this.#decoded(head)
  }

  #decoded(chunk: Buffer | undefined): Buffer {
    if (this.#decoder === undefined) return chunk ?? Buffer.alloc(0)
    try {
      return Buffer.from(this.#decoder.decode(chunk, { stream: chunk !== undefined }))
    } catch (error) {
      const encoding = this.#decoder.encoding.toUpperCase()
      throw new InputError(`the input is marked as ${encoding} and is not valid ${encoding}`, { cause: error })
    }
  }
}

const utf8Mark = Buffer.from([0xef, 0xbb, 0xbf])
/** It begins like the mark of UTF-16. */
const utf32Mark = Buffer.from([0xff, 0xfe, 0, 0])

/** Whether these bytes could still become a byte-order mark, so that more are needed. */
function mayBeMark(head: Buffer): boolean {
  if (head.length < 3 && head.equals(utf8Mark.subarray(0, head.length))) return true
  return head.length < 4 && (head[0] === 0xff || head[0] === 0xfe) && (head.length < 2 || (head[0]! ^ head[1]!) === 1)
}
