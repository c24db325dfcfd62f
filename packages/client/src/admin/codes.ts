/** A two-way mapping between names and their numeric protocol codes. */
export class Codes<Word extends string> {
  readonly #codes: Readonly<Record<Word, number>>
  readonly #words: ReadonlyMap<number, Word>

  constructor(codes: Readonly<Record<Word, number>>) {
    this.#codes = codes
    this.#words = new Map((Object.keys(codes) as Word[]).map((word) => [codes[word], word]))
  }

  get words(): Word[] {
    return [...this.#words.values()]
  }

  /** Returns the code of a name. Throws a `RangeError` for an invalid name and for `unknown`, which cannot be sent. */
  codeOf(word: Word | 'unknown'): number {
    const code = this.#codes[word as Word]
    if (word === undefined)
      throw new RangeError(`a required field is missing: expected one of ${this.words.join(', ')}`)
    if (code === undefined) throw new RangeError(`${word} is not one of ${Object.keys(this.#codes).join(', ')}`)
    return code
  }

  /** Returns the name of a code, or `unknown` if the code is newer than this client. */
  wordOf(code: number): Word | 'unknown' {
    return this.#words.get(code) ?? 'unknown'
  }
}

export type WordOf<Table> = Table extends Codes<infer Word> ? Word : never
