import { HttpError } from '@ottla/http-server'
import { OPENING_BRACE, SPACE } from '@ottla/java-compat/json-core'
import { BracketMatcher } from '@ottla/java-compat/raw-json'

/** Splits a chunked stream of concatenated JSON objects. It only matches braces and does not validate the JSON. */
export class ObjectSplitter {
  readonly #bytesMax: number
  #pieces: Buffer[] = []
  #heldBytes = 0
  readonly #braces = new BracketMatcher(false)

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
    const text = chunk.toString('latin1')
    for (let position = 0; position < chunk.length;) {
      if (!this.#braces.isOpen && chunk[position] !== OPENING_BRACE) {
        if (chunk[position]! > SPACE) throw new HttpError(400, 'the body has to be JSON objects, one for each record')
        position += 1
        continue
      }
      const end = this.#braces.findEnd(text, position)
      this.#heldBytes += end - position
      if (this.#heldBytes > this.#bytesMax) throw new HttpError(413, `a record is larger than ${this.#bytesMax} bytes`)
      this.#pieces.push(chunk.subarray(position, end))
      position = end
      if (this.#braces.isOpen) return
      const pieces = this.#pieces
      this.#pieces = []
      this.#heldBytes = 0
      yield pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)
    }
  }
}
