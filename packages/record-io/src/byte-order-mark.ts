import { TextDecoder } from 'node:util'
import { InputError } from './user-errors.ts'

/**
 * Takes the byte-order mark from the beginning of a stream, and makes UTF-8 of text that is marked as UTF-16, as Windows
 * PowerShell writes it. All else passes as it is.
 */
export class ByteOrderMark {
  /** The first bytes, until they tell; then `undefined`. */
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
    // Text in UTF-16 has zero bytes, at the end of its first line at the latest. Other bytes only begin like it.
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

/** Whether more bytes are needed to know. */
function mayBeMark(head: Buffer): boolean {
  if (head.length < 3 && head.equals(utf8Mark.subarray(0, head.length))) return true
  return head.length < 4 && (head[0] === 0xff || head[0] === 0xfe) && (head.length < 2 || (head[0]! ^ head[1]!) === 1)
}
