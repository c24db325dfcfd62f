import { type Json, jsonText } from '@ottla/protocol/record-json'

/** Formats one object of a dump's structured output, including the trailing newline. */
export type RowFormat = (row: { readonly [name: string]: Json }) => string

/** `text` is the output of kafka-dump-log, and `json` has one object on each line. */
export type DumpFormat = 'text' | 'json' | RowFormat

/** Standard output and standard error. The returned promises apply backpressure. */
export interface DumpStreams {
  out(text: string): Promise<void>
  err(text: string): Promise<void>
}

const FULL_CHARACTERS = 64 * 1024

/**
 * Buffers the output of a dump and preserves its order. The dumped content goes to standard output, and reports of file
 * damage go to standard error.
 */
export class DumpOutput {
  readonly format: DumpFormat
  /** The number of damage reports so far. */
  damageCount = 0
  readonly #streams: DumpStreams
  #pieces: { readonly to: 'out' | 'err'; text: string }[] = []
  #characters = 0

  constructor(format: DumpFormat, streams: DumpStreams) {
    this.format = format
    this.#streams = streams
  }

  /** Whether the dump is written as objects (JSON or YAML) instead of text. */
  get isJson(): boolean {
    return this.format !== 'text'
  }

  /** Whether the buffer is large enough that the caller should `flush`. */
  get isFull(): boolean {
    return this.#characters >= FULL_CHARACTERS
  }

  /** Writes a line of text output. The newline is added. */
  text(line: string): void {
    this.#add('out', `${line}\n`)
  }

  /** Writes one object of structured (JSON or YAML) output. */
  json(row: { readonly [name: string]: Json }): void {
    this.#add('out', typeof this.format === 'function' ? this.format(row) : `${jsonText(row)}\n`)
  }

  /** Writes a notice to standard error without counting it as damage. */
  note(line: string): void {
    this.#add('err', `${line}\n`)
  }

  /** Reports damage. `position` is the byte position in the file, if known. */
  damage(file: string, position: number | undefined, detail: string): void {
    this.damageCount += 1
    const where = position === undefined ? file : `${file}: position ${position}`
    this.#add('err', `ottla: ${where}: ${detail}\n`)
    if (this.isJson) this.json({ kind: 'damage', file, position: position ?? null, detail })
  }

  async flush(): Promise<void> {
    const pieces = this.#pieces
    this.#pieces = []
    this.#characters = 0
    for (const { to, text } of pieces) await this.#streams[to](text)
  }

  #add(to: 'out' | 'err', text: string): void {
    const last = this.#pieces.at(-1)
    if (last?.to === to) last.text += text
    else this.#pieces.push({ to, text })
    this.#characters += text.length
  }
}
