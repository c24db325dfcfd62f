import { InvalidJsonError, JsonReader } from '@ottla/java-compat/json'
import { DataError } from '../errors.ts'
import { type JsonNode, Numeral } from './json-node.ts'

const options = { allowsLeadingZeros: true }
const createNumeral = (text: string) => new Numeral(text)

/** Reads JSON losslessly, with the leniency of Java's `JsonConverter`. Throws a `DataError` for invalid JSON. */
export class JsonParser {
  readonly #reader: JsonReader

  constructor(text: string) {
    this.#reader = new JsonReader(text, options)
  }

  /** Returns the first value, or `undefined` if there is only white space. */
  parse(): JsonNode | undefined {
    try {
      return this.#reader.isAtEnd() ? undefined : this.#reader.readPlain(createNumeral)
    } catch (cause) {
      if (!(cause instanceof InvalidJsonError)) throw cause
      throw new DataError(`the data are not valid JSON: ${cause.message}`, { cause })
    }
  }

  /** Like `parse`, but returns `undefined` if something follows the value. */
  parseWhole(): JsonNode | undefined {
    const value = this.parse()
    return this.#reader.isAtEnd() ? value : undefined
  }
}
