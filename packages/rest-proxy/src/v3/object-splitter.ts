import { HttpError } from '@ottla/http-server'

const [QUOTE, BACKSLASH, OPEN, CLOSE, SPACE] = [0x22, 0x5c, 0x7b, 0x7d, 0x20]

/** Splits a chunked stream of concatenated JSON objects. It only matches braces and does not validate the JSON. */
export class ObjectSplitter {
  readonly #bytesMax: number
  #pieces: Buffer[] = []
  #heldBytes = 0
  #depth = 0
  #isInString = false
  #isEscaped = false

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** The buffered size of the current incomplete object. */
  get heldBytes(): number {
    return this.#heldBytes
  }

  /**
   * Yields the objects that end in this chunk. Throws for an oversized object, or for input that does not start an
   * object.
   */
  *split(chunk: Buffer): Generator<Buffer> {
    for (let position = 0; position < chunk.length; ) {
      if (this.#depth === 0 && chunk[position] !== OPEN) {
        if (chunk[position]! > SPACE) throw new HttpError(400, 'the body has to be JSON objects, one for each record')
        position += 1
        continue
      }
      const end = this.#scan(chunk, position)
      this.#heldBytes += end - position
      if (this.#heldBytes > this.#bytesMax) throw new HttpError(413, `a record is larger than ${this.#bytesMax} bytes`)
      this.#pieces.push(chunk.subarray(position, end))
      position = end
      if (this.#depth > 0) return
      const pieces = this.#pieces
      this.#pieces = []
      this.#heldBytes = 0
      yield pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)
    }
  }

  /**
   * Scans for the end of the current JSON object. Returns the position after its closing brace, or the end of the chunk
   * if the object continues.
   */
  #scan(chunk: Buffer, start: number): number {
    for (let position = start; position < chunk.length; position += 1) {
      const byte = chunk[position]
      if (this.#isEscaped) this.#isEscaped = false
      else if (this.#isInString) {
        if (byte === BACKSLASH) this.#isEscaped = true
        else if (byte === QUOTE) this.#isInString = false
      } else if (byte === QUOTE) this.#isInString = true
      else if (byte === OPEN) this.#depth += 1
      else if (byte === CLOSE && --this.#depth === 0) return position + 1
    }
    return chunk.length
  }
}
