import type { AvroType } from '../type.ts'
import { AvroInput } from './input.ts'
import { AvroOutput } from './output.ts'
import { compileReader } from './reader.ts'
import type { ValueForm } from './value-form.ts'
import { compileWriter } from './writer.ts'

export interface DecoderOptions extends ValueForm {
  /** The schema to resolve the data to; by default the one that they were written with. */
  readonly reader?: AvroType
}

/**
 * Compiles a function that decodes one value, from `start` to the end of the bytes.
 *
 * @example
 * const decode = compileAvroDecoder(parseAvro(oldSchema), { reader: parseAvro(newSchema), longs: 'bigint' })
 * const order = decode(bytes)
 */
export function compileAvroDecoder(
  writer: AvroType,
  options: DecoderOptions = {},
): (bytes: Uint8Array, start?: number) => unknown {
  const read = compileReader(writer, options.reader ?? writer, options)
  return (bytes, start) => {
    const input = new AvroInput(bytes, start)
    const value = read(input, 0)
    input.end()
    return value
  }
}

/**
 * Compiles a function that validates and encodes one value, after an optional prefix. Encoders can share one `output`.
 *
 * @example
 * const encode = compileAvroEncoder(parseAvro(schema), { logicalTypes: true })
 * const bytes = encode({ total: '19.99', createdAt: new Date() })
 */
export function compileAvroEncoder(
  type: AvroType,
  form: ValueForm = {},
  output = new AvroOutput(),
): (value: unknown, prefix?: Uint8Array) => Buffer {
  const write = compileWriter(type, form)
  return (value, prefix) => {
    // A value that was rejected has left a part of itself.
    output.truncate(0)
    if (prefix !== undefined) output.raw(prefix)
    write(value, output)
    return output.finish()
  }
}
