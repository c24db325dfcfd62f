import { letGo } from '@ottla/platform'
import { Slots } from '@ottla/storage'
import { allocate } from './object-store.ts'

/** The number of parts that are in memory at once, for all uploads of a store together. */
const PARTS_MAX = 4

export interface Part {
  readonly bytes: Uint8Array
  /** The position of the part among those of its object, starting at 0. */
  readonly index: number
  /** True if the part is the whole object. */
  readonly isOnly: boolean
}

/** Cuts streams into parts of one size and sends them concurrently. All uploads share a fixed number of buffers. */
export class PartUploads {
  readonly #partBytes: number
  readonly #slots = new Slots(PARTS_MAX)
  readonly #free: Uint8Array[] = []
  #uploadCount = 0

  constructor(partBytes: number) {
    this.#partBytes = partBytes
  }

  /** Calls `send` for each part. It settles only after all calls have settled, so that the caller can then clean up. */
  async upload(
    content: AsyncIterable<Uint8Array>,
    send: (part: Part) => Promise<void>,
    signal?: AbortSignal,
  ): Promise<void> {
    const fill = filler(content)
    const sending: Promise<void>[] = []
    const errors: unknown[] = []
    this.#uploadCount += 1
    for (let index = 0, hasMore = true; hasMore && errors.length === 0; index += 1) {
      // The next part starts as soon as this one is filled, while this one keeps its buffer until it is sent.
      hasMore = await new Promise<boolean>((onFilled) => {
        const sent = this.#withBuffer(async (buffer) => {
          const bytes = buffer.subarray(0, await fill(buffer))
          const isFull = bytes.length === buffer.length
          onFilled(isFull)
          if (index === 0 || bytes.length > 0) await send({ bytes, index, isOnly: index === 0 && !isFull })
        }, signal)
        sending.push(
          sent.catch((error) => {
            errors.push(error)
            onFilled(false)
          }),
        )
      })
    }
    await Promise.all(sending)
    this.#uploadCount -= 1
    if (this.#uploadCount === 0) for (const { buffer } of this.#free.splice(0)) letGo(buffer as ArrayBuffer)
    if (errors.length > 0) throw errors[0]
  }

  #withBuffer(use: (buffer: Uint8Array) => Promise<void>, signal: AbortSignal | undefined): Promise<void> {
    return this.#slots.run(async () => {
      const buffer = this.#free.pop() ?? allocate(this.#partBytes)
      await use(buffer)
      this.#free.push(buffer)
    }, signal)
  }
}

/** Returns a function that copies the next bytes of a stream into a buffer. The count is short only at the stream's end. */
function filler(content: AsyncIterable<Uint8Array>): (buffer: Uint8Array) => Promise<number> {
  const pieces = content[Symbol.asyncIterator]()
  let rest: Uint8Array = new Uint8Array(0)
  return async (buffer) => {
    let filled = 0
    while (filled < buffer.length) {
      if (rest.length === 0) {
        const next = await pieces.next()
        if (next.done) break
        rest = next.value
      }
      const taken = rest.subarray(0, buffer.length - filled)
      buffer.set(taken, filled)
      filled += taken.length
      rest = rest.subarray(taken.length)
    }
    return filled
  }
}
