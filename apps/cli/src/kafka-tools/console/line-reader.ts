import type { RecordToSend } from '@ottla/client'
import { InputError } from '../../errors/report.ts'
import { isTrue } from '../runner/tool-settings.ts'

/** Lines are Latin-1 strings here, so that each character is one byte and any input is written unchanged. */
const asBytes = (text: string) => Buffer.from(text).toString('latin1')
const LINE_BYTES_MAX = 128 * 1024 * 1024

/** Yields the complete lines of each input chunk. A line ends with LF, CR or CRLF. */
export async function* linesOf(input: AsyncIterable<Buffer>): AsyncGenerator<string[]> {
  let rest = ''
  let isAfterReturn = false
  let isFirst = true
  for await (const chunk of input) {
    let text = chunk.toString('latin1')
    if (isFirst) text = text.replace(/^\xef\xbb\xbf/, '')
    if (isAfterReturn && text.startsWith('\n')) text = text.slice(1)
    isFirst = false
    isAfterReturn = text.endsWith('\r')
    const lines = text.split(/\r\n|\r|\n/)
    lines[0] = rest + lines[0]
    rest = lines.pop()!
    if (lines.length > 0) yield lines
    if (rest.length > LINE_BYTES_MAX) throw new InputError(`a line is longer than ${LINE_BYTES_MAX} bytes`)
  }
  if (rest !== '') yield [rest]
}

/** Parses lines into records, configured with the properties of Kafka's `LineMessageReader`. */
export class LineReader {
  readonly #marks: Record<'key.separator' | 'headers.delimiter' | 'headers.separator' | 'headers.key.separator', string>
  readonly #hasKey: boolean
  readonly #hasHeaders: boolean
  readonly #isLenient: boolean
  readonly #nullMarker: string | undefined
  #lineNumber = 0

  constructor(properties: ReadonlyMap<string, string>) {
    const mark = (name: string, byDefault: string) => asBytes(properties.get(name) ?? byDefault)
    this.#marks = {
      'key.separator': mark('key.separator', '\t'),
      'headers.delimiter': mark('headers.delimiter', '\t'),
      'headers.separator': mark('headers.separator', ','),
      'headers.key.separator': mark('headers.key.separator', ':'),
    }
    this.#hasKey = isTrue(properties, 'parse.key')
    this.#hasHeaders = isTrue(properties, 'parse.headers')
    this.#isLenient = isTrue(properties, 'ignore.error')
    this.#nullMarker = properties.has('null.marker') ? mark('null.marker', '') : undefined
    const { 'key.separator': _key, ...ofHeaders } = this.#marks
    if (new Set(Object.values(ofHeaders)).size < 3) {
      throw new InputError(`${Object.keys(ofHeaders).join(', ')} must differ from each other`)
    }
    const clash = Object.entries(this.#marks).find(([, text]) => text === this.#nullMarker)
    if (clash !== undefined) throw new InputError(`null.marker must differ from ${clash[0]}`)
  }

  read(line: string): RecordToSend {
    this.#lineNumber += 1
    const [headers, afterHeaders] = this.#hasHeaders ? this.#split(line, 'headers.delimiter') : [undefined, line]
    const [key, value] = this.#hasKey ? this.#split(afterHeaders, 'key.separator') : [undefined, afterHeaders]
    return {
      key: this.#bytes(key),
      value: this.#bytes(value),
      headers: headers === undefined || headers === this.#nullMarker ? undefined : this.#headers(headers),
    }
  }

  #headers(text: string) {
    return text.split(this.#marks['headers.separator']).map((pair) => {
      const [before, after] = this.#split(pair, 'headers.key.separator')
      const key = before ?? after
      if (key === this.#nullMarker)
        throw new InputError(`line ${this.#lineNumber} has the null marker as the key of a header`)
      return { key: Buffer.from(key, 'latin1').toString(), value: before === undefined ? null : this.#bytes(after) }
    })
  }

  #split(
    text: string,
    name: 'key.separator' | 'headers.delimiter' | 'headers.key.separator',
  ): [string | undefined, string] {
    const mark = this.#marks[name]
    const at = text.indexOf(mark)
    if (at >= 0) return [text.slice(0, at), text.slice(at + mark.length)]
    if (this.#isLenient) return [undefined, text]
    const shown = (part: string) => JSON.stringify(Buffer.from(part.slice(0, 200), 'latin1').toString())
    throw new InputError(`line ${this.#lineNumber} has no ${name} ${shown(mark)} in ${shown(text)}`)
  }

  #bytes(text: string | undefined): Buffer | null {
    return text === undefined || text === this.#nullMarker ? null : Buffer.from(text, 'latin1')
  }
}
