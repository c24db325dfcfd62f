import type { Json } from '@ottla/java-compat/json'
import { writeJson } from '../avro/codec/from-json.ts'
import { AvroInput } from '../avro/codec/input.ts'
import { AvroOutput } from '../avro/codec/output.ts'
import { compileJsonPrinter, type JsonStyle } from '../avro/codec/to-json.ts'
import type { AvroType } from '../avro/type.ts'
import { addLength, removeLength } from '../serde/avro-type.ts'

/** Thrown for JSON that is not a valid value of the schema. The message includes the JSON path of the problem. */
export class JsonValueError extends Error {}

/** Converts the Avro payload of a Kafka record to JSON text and back. */
export function avroJson(type: AvroType) {
  const printers = { standard: compileJsonPrinter(type, 'standard'), readable: compileJsonPrinter(type, 'readable') }
  const output = new AvroOutput()
  const hasLength = type.kind !== 'bytes'
  return {
    unwrappedBranches: () => printers.readable.unwrapped,
    text(data: Uint8Array, style: JsonStyle): string {
      const input = new AvroInput(hasLength ? data : addLength(data))
      const text = printers[style].print(input)
      input.end()
      return text
    },
    data(json: Json): Uint8Array {
      output.truncate(0)
      const problem = writeJson(type, json, output)
      if (problem !== undefined) throw new JsonValueError(problem)
      return hasLength ? output.finish() : removeLength(output.finish())
    },
  }
}
