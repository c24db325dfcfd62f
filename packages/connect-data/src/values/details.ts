import type { ConnectSchema } from './schema.ts'

const DETAILS = Symbol.for('@ottla/connect/details')

/** Facts of Avro, Protobuf or JSON Schema that Kafka Connect's schemas and values cannot express. */
export interface Details {
  /** Of a schema: Avro's `logicalType`, JSON Schema's `format`, or `uint64`. */
  readonly logicalType?: string
  /** Of a schema: the Avro type `fixed` that its bytes were read from. */
  readonly fixed?: { readonly name: string; readonly size: number }
  /** Of a field's schema: the earlier names of the field. */
  readonly aliases?: readonly string[]
  /** Of a field's schema: the default of an optional Avro field, which Connect's schema does not have. */
  readonly fieldDefault?: unknown
  /** Of a field's schema: whether Protobuf tells a field that is not set from one that has its default value. */
  readonly hasPresence?: boolean
  /**
   * Of a schema that was derived from JSON Schema without loss: whether its values are `typed`, JSON `text`, or the JSON
   * text of an object with the `rest` of its struct's properties. Such a field is absent if its property is missing.
   */
  readonly json?: 'typed' | 'text' | 'rest'
  /** Of a schema: the one with which other records of the same JSON Schema had to be read. */
  readonly wider?: ConnectSchema | null
  /** Of a Date: the microseconds after its millisecond. */
  readonly micros?: number
  /** Of a TypedNumber: the JSON number that it was rounded from. */
  readonly digits?: string
}

/** Attaches details to a new schema, Date or TypedNumber. They are not enumerable, so they are never compared, copied or serialized. */
export function withDetails<Target extends object>(target: Target, details: Details): Target {
  return Object.defineProperty(target, DETAILS, { value: { ...detailsOf(target), ...details }, configurable: true })
}

export function detailsOf(target: object): Details | undefined {
  return (target as { [DETAILS]?: Details })[DETAILS]
}
