import type { PropertyWatch } from '../../unknown-properties.ts'
import type { AvroType } from '../type.ts'
import { AvroInput } from './input.ts'
import { AvroOutput } from './output.ts'
import { compileReader } from './reader.ts'
import type { ValueForm } from './value-form.ts'
import { compileWriter } from './writer.ts'

/** Options of `compileAvroDecoder`. */
export interface DecoderOptions extends ValueForm {
  /** The reader's schema. The default is the writer's. */
  readonly reader?: AvroType
}

/**
 * Compiles a function that decodes one Avro value, from `start` to the end of the bytes.
 *
 * @example
 * ```ts
 * import { compileAvroDecoder } from '@ottla/serdes/formats'
 * import { parseAvro } from '@ottla/serdes/schemas'
 *
 * declare const bytes: Uint8Array
 * const decode = compileAvroDecoder(parseAvro('"int"'), { reader: parseAvro('"long"'), longs: 'bigint' })
 * console.log(decode(bytes))
 * ```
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
 * Compiles a function that validates and encodes one Avro value, after an optional prefix. Encoders can share one
 * `output`.
 *
 * @example
 * ```ts
 * import { compileAvroEncoder } from '@ottla/serdes/formats'
 * import { parseAvro } from '@ottla/serdes/schemas'
 *
 * const type = parseAvro('{"type":"long","logicalType":"timestamp-millis"}')
 * const bytes = compileAvroEncoder(type, { logicalTypes: true })(new Date())
 * ```
 */
export function compileAvroEncoder(
  type: AvroType,
  form: ValueForm = {},
  output = new AvroOutput(),
  watch?: PropertyWatch,
): (value: unknown, prefix?: Uint8Array) => Buffer {
  const write = compileWriter(type, form, watch)
  return (value, prefix) => {
    // Discard any partial output of a previously rejected value.
    output.truncate(0)
    if (prefix !== undefined) output.raw(prefix)
    write(value, output)
    return output.finish()
  }
}
