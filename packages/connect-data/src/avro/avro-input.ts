import { AvroInput as BinaryInput } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'

/** Reads Avro's binary encoding like `BinaryInput`, but throws Connect's `DataError` for invalid data. */
export class AvroInput extends BinaryInput {
  protected override error(message: string): Error {
    return new DataError(message)
  }
}
