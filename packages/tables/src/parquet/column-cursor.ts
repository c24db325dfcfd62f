import type { ColumnMetaData, SchemaTree } from 'hyparquet'
import { parquetHeader, readPage } from 'hyparquet/src/column.js'
import { DEFAULT_PARSERS } from 'hyparquet/src/convert.js'
import { getMaxDefinitionLevel } from 'hyparquet/src/schema.js'
import type { Scalar } from '../format/cells.ts'
import { decompressors } from './codecs.ts'

type Page = ReturnType<typeof readPage>

/** Iterates over the levels and stored values of one column. Only one page is decoded at a time. */
export class ColumnCursor {
  /** The levels of the current value. Both are 0 after the last one. */
  definition = 0
  repetition = 0
  readonly path: SchemaTree[]
  readonly #definitionMax: number
  #pages!: Generator<Page, undefined>
  #page: Page | undefined
  #count = 0
  #index = 0
  #valueIndex = 0

  constructor(path: SchemaTree[]) {
    this.path = path
    this.#definitionMax = getMaxDefinitionLevel(path)
  }

  open(chunk: ColumnMetaData, bytes: Uint8Array): void {
    this.#pages = readPages(this.path, chunk, bytes)
    this.#index = this.#count
    this.#readLevels()
  }

  /** Returns the current value, and moves to the next one. */
  take(): Scalar | null {
    if (this.#page === undefined) throw new Error('a column has fewer values than its row group has rows')
    // The library leaves the nulls of a nested column out, and puts those of a flat column among the values.
    const isStored = this.definition === this.#definitionMax || this.#page.definitionLevels === undefined
    const value = isStored ? this.#page.data![this.#valueIndex++] : null
    this.#index += 1
    this.#readLevels()
    return value
  }

  skipRow(): void {
    do this.take()
    while (this.repetition > 0)
  }

  #readLevels(): void {
    while (this.#index === this.#count) {
      this.#page = this.#pages.next().value
      this.#count = this.#page === undefined ? Infinity : this.#page.definitionLevels?.length || this.#page.data!.length
      this.#index = 0
      this.#valueIndex = 0
    }
    const page = this.#page
    this.definition = page?.definitionLevels?.length ? page.definitionLevels[this.#index]! : 0
    this.repetition = page?.repetitionLevels?.length ? page.repetitionLevels[this.#index]! : 0
  }
}

function* readPages(schemaPath: SchemaTree[], chunk: ColumnMetaData, bytes: Uint8Array): Generator<Page, undefined> {
  // Without the annotations, the library does not round decimals to doubles and timestamps to milliseconds.
  const { converted_type: _converted, logical_type: _logical, ...element } = schemaPath.at(-1)!.element
  const { type, codec, path_in_schema: pathInSchema } = chunk
  const decoder = {
    type,
    codec,
    pathInSchema,
    element,
    schemaPath,
    parsers: DEFAULT_PARSERS,
    compressors: decompressors,
    utf8: false,
  }
  const reader = { view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0 }
  let dictionary: Page['data']
  while (reader.offset < bytes.length) {
    const header = parquetHeader(reader)
    const page = readPage(reader, header, decoder, dictionary, 0)
    if (header.type === 'DICTIONARY_PAGE') dictionary = page.data
    else yield page
  }
}
