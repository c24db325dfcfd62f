/**
 * The schema notation, in which each message is declared once for all of its versions.
 *
 * A schema file consists of calls of `api` or `record` with plain data.
 * Version ranges use Kafka's notation: `3+` (3 and later), `0-4`, `7` (only 7), or `none`.
 * Field names are the names that the generated types have; types and names of structs are Kafka's.
 */

export type Primitive =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'float64'
  | 'string'
  | 'uuid'
  | 'bytes'
  | 'records'

/** A primitive, the name of a struct (upper case), or an array of either. */
export type FieldType = Primitive | Capitalize<string> | `[]${Primitive}` | `[]${Capitalize<string>}`

export type Versions = `${number}+` | `${number}-${number}` | `${number}` | 'none'

export type EntityType = 'brokerId' | 'topicName' | 'groupId' | 'producerId' | 'transactionalId'

export interface FieldOptions {
  /** The versions in which null may be sent. */
  nullable?: Versions
  /** The field's default. If omitted: false, zero, '', an empty array or a struct of defaults. */
  default?: string | number | boolean | null
  /** The tag number, if this is a tagged field. */
  tag?: number
  /** Whether a value that a version cannot carry is silently dropped. Otherwise writing it throws. */
  ignorable?: true
  /** Whether the field is part of the key that identifies an array entry. */
  mapKey?: true
  /** The kind of entity that the value identifies, for tools that look for topics, brokers or groups in any message. */
  entity?: EntityType
  /** `none` keeps the old encoding of this field in versions where the message is flexible. */
  flexible?: 'none'
}

export interface Field extends FieldOptions {
  name: string
  type: FieldType
  versions: Versions
  /** The fields of the struct. Omitted if the message declares the struct in `structs`. */
  fields?: readonly Field[]
}

export interface Fields {
  fields: readonly Field[]
  /** Structs that several fields share. */
  structs?: Readonly<Record<string, readonly Field[]>>
}

export type Listener = 'broker' | 'controller' | 'zkBroker'

/** A request and its response. */
export interface Api {
  key: number
  name: string
  /** One sentence, for `docs/reference/apis.md`. */
  about: string
  /** All versions in which the request and response can be decoded. */
  versions: Versions
  /** The versions with compact lengths and tagged fields. */
  flexible: Versions
  /** Versions that are decoded but not advertised. They are at one end of `versions`. */
  unstable?: Versions
  /** Versions that Kafka 3.x served with a warning and Kafka 4.x no longer serves. */
  deprecated?: Versions
  /** The listeners that serve the API. `zkBroker` means brokers in ZooKeeper mode. */
  listeners: readonly Listener[]
  /** Whether the request needs the CLUSTER_ACTION permission, because only brokers and controllers send it. */
  clusterAction?: true
  /** Whether a broker forwards the request to the controller in an Envelope. */
  forwardable?: true
  request: Fields
  response: Fields
}

export type RecordKind =
  'header' | 'coordinator-key' | 'coordinator-value' | 'metadata' | 'remote-log-metadata' | 'data'

/** A message that is not a request or a response: a header, or a record in a log or a file. */
export interface RecordSchema extends Fields {
  name: string
  /** A one-sentence description. */
  about: string
  kind: RecordKind
  /** The record type id, which precedes the record in the log. */
  id?: number
  versions: Versions
  flexible: Versions
}

/** A row of the table of error codes. */
export interface ErrorSchema {
  code: number
  name: string
  /** The same request may succeed later. */
  retriable: boolean
  /** The error's default message, in one sentence. */
  text: string
}

export function api(schema: Api): Api {
  return schema
}

export function record(schema: RecordSchema): RecordSchema {
  return schema
}

/**
 * Declares a field. If its type is a struct that no other field uses, pass the struct's fields as the last argument.
 */
export function field(
  name: string,
  type: FieldType,
  versions: Versions,
  optionsOrFields: FieldOptions | readonly Field[] = {},
  fields?: readonly Field[],
): Field {
  if (isFields(optionsOrFields)) return { name, type, versions, fields: optionsOrFields }
  return fields === undefined
    ? { name, type, versions, ...optionsOrFields }
    : { name, type, versions, ...optionsOrFields, fields }
}

function isFields(value: FieldOptions | readonly Field[]): value is readonly Field[] {
  return Array.isArray(value)
}

/** The largest int64. A number cannot hold it exactly; the writer saturates, so the encoded value is exact. */
export const INT64_MAX = 2 ** 63
