import type { MaybePromise } from '@ottla/protocol/compression'
import { ByteWriter } from 'hyparquet-writer/src/bytewriter.js'
import { writePageHeader } from 'hyparquet-writer/src/datapage.js'
import { writeRleBitPackedHybrid } from 'hyparquet-writer/src/encoding.js'
import { writePlain } from 'hyparquet-writer/src/plain.js'
import type { Codec } from './codecs.ts'
import type { Leaf } from './layout.ts'
import { type RowBuffer, SHORT_BYTES } from './row-buffer.ts'
import { Statistics } from './statistics.ts'

type PageHeader = Parameters<typeof writePageHeader>[1]

export const SEEKABLE_PAGE_BYTES = 16 * 1024

/** The finished pages of one column in a row group. */
export class ColumnChunk {
  readonly pieces: Uint8Array[] = []
  readonly statistics = new Statistics()
  /** The data pages, with offsets from the chunk's start. */
  readonly pages: { readonly offset: number; readonly firstRow: number }[] = []
  rowCount = 0
  sizeBytes = 0
  uncompressedBytes = 0
  dictionaryBytes = 0
}

/**
 * Collects the levels and plain-encoded values of one column into pages. The library's own column writer needs a
 * JavaScript object for every long and string, so only its encoders are used.
 */
export class ColumnWriter {
  readonly leaf: Leaf
  chunk = new ColumnChunk()
  readonly #codec: Codec
  readonly #values = new ByteWriter(256)
  readonly #page = new ByteWriter(256)
  #capacity = 0
  #definitions: Uint8Array = new Uint8Array(64)
  #repetitions: Uint8Array = new Uint8Array(64)
  #count = 0

  constructor(leaf: Leaf, codec: Codec) {
    this.leaf = leaf
    this.#codec = codec
  }

  /** Whether the open page is full for a seekable file. Values of a fixed size are never looked up. */
  get isWorthSeeking(): boolean {
    return this.#values.index >= SEEKABLE_PAGE_BYTES && (this.leaf.type.sizeBytes === 0 || this.leaf.repetition > 0)
  }

  addNull(definition: number, repetition: number): void {
    this.#addLevels(definition, repetition)
    this.chunk.statistics.nullCount += 1
  }

  addValue(source: RowBuffer, start: number, length: number, repetition: number): void {
    this.#addLevels(this.leaf.definition, repetition)
    const values = this.#values
    const at = values.index
    if (at + length > this.#capacity) {
      values.ensure(length)
      this.#capacity = values.buffer.byteLength
    }
    values.index += length
    if (length > 4 * SHORT_BYTES) {
      source.bytes.copy(values.getBytes(), at, start, start + length)
      return
    }
    const from = source.view
    const to = values.view
    let index = 0
    for (; index + 4 <= length; index += 4) to.setInt32(at + index, from.getInt32(start + index, true), true)
    for (; index < length; index++) to.setUint8(at + index, from.getUint8(start + index))
  }

  /** `rowCount` is the number of rows in the row group so far. */
  endPage(rowCount: number): MaybePromise<void> {
    const { type, definition, repetition } = this.leaf
    const values = this.#values
    const count = this.#count
    if (count === 0) return
    this.chunk.pages.push({ offset: this.chunk.sizeBytes, firstRow: this.chunk.rowCount })
    this.chunk.rowCount = rowCount
    this.chunk.statistics.scan(type, values.view, values.index)
    this.#writeLevels(this.#repetitions, repetition)
    this.#writeLevels(this.#definitions, definition)
    if (type.storage === 'BOOLEAN') writePlain(this.#page, Array.from(values.getBytes(), Boolean), 'BOOLEAN', undefined)
    else this.#page.appendBytes(values.getBytes())
    values.index = 0
    this.#count = 0
    return this.#storeDataPage(count, 'PLAIN')
  }

  /** Fills the chunk of a required string column with one value, which is stored once in a dictionary. */
  async fill(value: Uint8Array, count: number): Promise<void> {
    writePlain(this.#page, [value], 'BYTE_ARRAY', undefined)
    await this.#storePage({ type: 'DICTIONARY_PAGE', dictionary_page_header: { num_values: 1, encoding: 'PLAIN' } })
    this.chunk.dictionaryBytes = this.chunk.sizeBytes
    this.chunk.statistics.widen(value, value)
    const bitWidth = 1
    this.#page.appendUint8(bitWidth)
    writeRleBitPackedHybrid(this.#page, new Uint8Array(count), bitWidth)
    await this.#storeDataPage(count, 'RLE_DICTIONARY')
  }

  #addLevels(definition: number, repetition: number): void {
    if (this.#count === this.#definitions.length) {
      this.#definitions = doubled(this.#definitions)
      this.#repetitions = doubled(this.#repetitions)
    }
    this.#definitions[this.#count] = definition
    this.#repetitions[this.#count++] = repetition
  }

  #writeLevels(levels: Uint8Array, levelMax: number): void {
    if (levelMax === 0) return
    const page = this.#page
    const lengthAt = page.index
    page.appendUint32(0)
    const length = writeRleBitPackedHybrid(page, levels.subarray(0, this.#count), 32 - Math.clz32(levelMax))
    page.view.setUint32(lengthAt, length, true)
  }

  #storeDataPage(count: number, encoding: 'PLAIN' | 'RLE_DICTIONARY'): MaybePromise<void> {
    this.chunk.statistics.count += count
    return this.#storePage({
      type: 'DATA_PAGE',
      data_page_header: {
        num_values: count,
        encoding,
        definition_level_encoding: 'RLE',
        repetition_level_encoding: 'RLE',
      },
    })
  }

  #storePage(header: Omit<PageHeader, 'compressed_page_size' | 'uncompressed_page_size'>): MaybePromise<void> {
    const page = this.#page
    const plainBytes = page.index
    const store = (body: Uint8Array) => {
      page.index = 0
      writePageHeader(page, { uncompressed_page_size: plainBytes, compressed_page_size: body.length, ...header })
      this.chunk.pieces.push(Buffer.from(page.getBytes()), body)
      this.chunk.sizeBytes += page.index + body.length
      this.chunk.uncompressedBytes += page.index + plainBytes
      page.index = 0
      page.offset = 0
    }
    const compressed = this.#codec.compress(page.getBytes())
    return compressed instanceof Uint8Array ? store(compressed) : compressed.then(store)
  }
}

function doubled(levels: Uint8Array): Uint8Array {
  const larger = new Uint8Array(2 * levels.length)
  larger.set(levels)
  return larger
}
