import { AvroInput as BinaryInput } from '@ottla/serdes/formats'
import { DataError } from '../../errors.ts'

/** The input of the Avro codec, with invalid data reported as Connect's `DataError`. */
export class AvroInput extends BinaryInput {
  protected override error(message: string): Error {
    return new DataError(message)
  }
}
