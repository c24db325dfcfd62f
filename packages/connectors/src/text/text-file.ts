import { createReadStream } from 'node:fs'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { DataError } from '@ottla/connect'

export interface TextFileOptions {
  /** The configured encoding. A byte-order mark overrides it. Without either, the encoding is detected. */
  readonly charset: string
  /** The name of the encoding setting, for error messages. */
  readonly charsetSetting: string
  readonly bufferBytes: number
  readonly signal: AbortSignal
}

/** A text file, optionally compressed with gzip, that is read in chunks. By default, line endings become `\n`. */
export class TextFile {
  readonly path: string
  readonly #options: TextFileOptions
  #encoding = 'utf-8'
  #isGuess = false

  /** Reads the file once to determine its encoding, so that a wrong encoding fails before the first record. */
  static async open(path: string, options: TextFileOptions): Promise<TextFile> {
    const file = new TextFile(path, options)
    await file.#findEncoding()
    return file
  }

  private constructor(path: string, options: TextFileOptions) {
    this.path = path
    this.#options = options
  }

  /** The encoding if it was guessed: the file is not UTF-8, and neither a byte-order mark nor a setting names one. */
  get guessedEncoding(): string | undefined {
    return this.#isGuess ? this.#encoding : undefined
  }

  async *pieces(keepsReturns = false): AsyncGenerator<string> {
    let held = ''
    for await (const decoded of this.#decoded(true)) {
      const text = held + decoded
      // Hold back a trailing CR, because the next chunk may begin with its LF.
      held = text.endsWith('\r') ? '\r' : ''
      const piece = text.slice(0, text.length - held.length)
      yield keepsReturns ? piece : normalizeLineEnds(piece)
    }
    if (held !== '') yield '\n'
  }

  async #findEncoding(): Promise<void> {
    const { charset, charsetSetting } = this.#options
    let marked: string | undefined
    for await (const first of this.#bytes()) {
      marked = markedEncoding(first)
      break
    }
    this.#encoding = marked ?? (charset === '' ? 'utf-8' : encodingOf(charset))
    if (await this.#isValid()) return
    const { line, looksWestern } = await this.#findInvalidLine()
    if (marked !== undefined || charset !== '' || !looksWestern)
      throw new DataError(`line ${line} is not valid ${this.#encoding}; set ${charsetSetting} to the file's encoding`)
    this.#encoding = 'windows-1252'
    this.#isGuess = true
  }

  async #isValid(): Promise<boolean> {
    try {
      for await (const _ of this.#decoded(true));
      return true
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_ENCODING_INVALID_ENCODED_DATA') return false
      throw error
    }
  }

  /**
   * Finds the first invalid line and guesses whether the text is Western. Western text has isolated accented letters,
   * whereas Cyrillic, Greek and Asian encodings have long non-ASCII runs.
   */
  async #findInvalidLine(): Promise<{ line: number; looksWestern: boolean }> {
    let line = 1
    let isFound = false
    let isMixed = false
    let hasRuns = false
    for await (const text of this.#decoded(false)) {
      const at = text.indexOf('\ufffd')
      if (!isFound) line += countLineEnds(at < 0 ? text : text.slice(0, at))
      isFound ||= at >= 0
      isMixed ||= /[\u00a0-\u017f]/.test(text)
      hasRuns ||= /[\u0080-\uffff]{4}/.test(text)
    }
    return { line, looksWestern: !isMixed && !hasRuns }
  }

  async *#decoded(fatal: boolean): AsyncGenerator<string> {
    const decoder = new TextDecoder(this.#encoding, { fatal })
    for await (const bytes of this.#bytes()) yield decoder.decode(bytes, { stream: true })
    yield decoder.decode()
  }

  async *#bytes(): AsyncGenerator<Buffer> {
    const { bufferBytes, signal } = this.#options
    const stream = createReadStream(this.path, { highWaterMark: bufferBytes, signal })
    // The iterator rejects with the error of either stream.
    const source = /\.gz$/i.test(this.path)
      ? pipeline(stream, createGunzip({ chunkSize: bufferBytes }), () => {})
      : stream
    try {
      yield* source
    } catch (error) {
      if (!(error as NodeJS.ErrnoException).code?.startsWith('Z_')) throw error
      throw new DataError(`it is not a valid gzip file: ${(error as Error).message}`, { cause: error })
    }
  }
}

/** Returns the standard name of an encoding given by its Java or WHATWG name. Throws if it is unknown. */
export function encodingOf(charset: string): string {
  return new TextDecoder(charset.replace(/^ISO8859_/i, 'iso-8859-').replace(/^MacRoman$/i, 'macintosh')).encoding
}

export function normalizeLineEnds(text: string): string {
  return text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text
}

export function countLineEnds(text: string): number {
  let count = 0
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count += 1
  return count
}

const notText: readonly [start: RegExp, what: string][] = [
  [/^504b0304/, 'a zip archive, such as an Excel workbook'],
  [/^d0cf11e0/, 'an Office document'],
  [/^1f8b/, 'compressed with gzip, but its name does not end in .gz'],
  [/^(425a683.31|04224d18|28b52ffd|ff060000|1f9d)/, 'compressed with a codec other than gzip'],
  [/^(fffe0000|0000feff)/, 'UTF-32'],
]

/**
 * Detects the encoding from the first bytes. UTF-16 without a byte-order mark is recognized by the zero byte of its
 * first character.
 */
function markedEncoding(bytes: Buffer): string | undefined {
  const start = bytes.toString('hex', 0, 5)
  const what = notText.find(([form]) => form.test(start))?.[1]
  if (what !== undefined) throw new DataError(`it is ${what}; save it as plain text in UTF-8`)
  if (start.startsWith('efbbbf')) return 'utf-8'
  if (/^(fffe|..00)/.test(start)) return 'utf-16le'
  return /^(feff|00)/.test(start) ? 'utf-16be' : undefined
}
