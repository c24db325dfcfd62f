import type { ConnectSchema, ConnectValue, SchemaAndValue } from '@ottla/connect-data'
import type { RecordHeader } from '@ottla/protocol/record'
import type { ConnectHeader } from '../../record.ts'

/** A header with its original bytes. They are a getter, so that a transform's changed copy does not inherit them. */
export class InferredHeader implements ConnectHeader {
  readonly key: string
  readonly schema: ConnectSchema | null
  readonly value: ConnectValue
  readonly #bytes: Uint8Array | null

  constructor(raw: RecordHeader, { schema, value }: SchemaAndValue) {
    this.key = raw.key
    this.schema = schema
    this.value = value
    this.#bytes = raw.value
  }

  get inferredFrom(): Uint8Array | null {
    return this.#bytes
  }
}
