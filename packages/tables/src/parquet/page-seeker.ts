import type { ColumnChunk, ColumnMetaData } from 'hyparquet'
import { readOffsetIndex } from 'hyparquet/src/indexes.js'
import type { ColumnCursor } from './column-cursor.ts'

export type ReadRange = (position: number, sizeBytes: number) => Promise<Uint8Array>

interface Page {
  readonly position: number
  readonly sizeBytes: number
  readonly firstRow: number
}

export function locateChunk(chunk: ColumnMetaData): Page {
  return {
    position: Number(chunk.dictionary_page_offset || chunk.data_page_offset),
    sizeBytes: Number(chunk.total_compressed_size),
    firstRow: 0,
  }
}

/** Moves a cursor forward to single rows of a row group. With an offset index, it reads only their pages. */
export class PageSeeker {
  readonly #cursor: ColumnCursor
  readonly #chunk: ColumnMetaData
  readonly #pages: readonly Page[]
  #loaded = new Map<Page, Uint8Array>()
  #current: Page | undefined
  #row = 0

  static async open(cursor: ColumnCursor, column: ColumnChunk, read: ReadRange): Promise<PageSeeker> {
    const whole = locateChunk(column.meta_data!)
    let pages: Page[] = []
    if (column.offset_index_offset) {
      const bytes = await read(Number(column.offset_index_offset), column.offset_index_length!)
      const index = readOffsetIndex({ view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0 })
      pages = index.page_locations.map((page) => ({
        position: Number(page.offset),
        sizeBytes: page.compressed_page_size,
        firstRow: Number(page.first_row_index),
      }))
    }
    // A dictionary comes before the first page, which cannot be read without it.
    return new PageSeeker(cursor, column.meta_data!, pages[0]?.position === whole.position ? pages : [whole])
  }

  private constructor(cursor: ColumnCursor, chunk: ColumnMetaData, pages: readonly Page[]) {
    this.#cursor = cursor
    this.#chunk = chunk
    this.#pages = pages
  }

  /** Reads the pages of the next rows, all at once. */
  async load(rows: readonly number[], read: ReadRange): Promise<void> {
    const pages = [...new Set(rows.map((row) => this.#pageOf(row)))].filter((page) => page !== this.#current)
    this.#loaded = new Map(
      await Promise.all(pages.map(async (page) => [page, await read(page.position, page.sizeBytes)] as const)),
    )
  }

  /** The caller then takes that row from the cursor. */
  seek(row: number): void {
    const page = this.#pageOf(row)
    if (page !== this.#current) {
      this.#cursor.open(this.#chunk, this.#loaded.get(page)!)
      this.#current = page
      this.#row = page.firstRow
    }
    while (this.#row++ < row) this.#cursor.skipRow()
  }

  #pageOf(row: number): Page {
    return this.#pages.findLast(({ firstRow }) => firstRow <= row)!
  }
}
