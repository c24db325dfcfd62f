import type { DescMessage } from '@bufbuild/protobuf'
import type { SerdeContext } from '@ottla/client'
import type { PropertyWatch } from '../unknown-properties.ts'
import type { MessagePath } from './message-path.ts'
import type { PrefixedWriter } from './prefix.ts'
import type { SchemaText } from './registry-client.ts'
import type { FieldMap, MetadataTags } from './rules/field.ts'

/** The format-specific part of a serde, implemented for Avro, JSON Schema and Protobuf. */
export interface Format {
  /** Whether records carry a Protobuf message index path. */
  readonly hasPath: boolean
  /** True if the values belong to an application, which may change them while the serde waits. */
  readonly needsCopies?: boolean
  /** Set if the encoders drop the properties that a schema lacks. */
  readonly watch?: PropertyWatch
  /** Returns the message name of a value if the serde writes several types, and otherwise an empty string. */
  typeNameOf(value: unknown): string
  /**
   * Returns all names that `typeNameOf` can return for the configured types. Omitted if that is only the empty string.
   */
  typeNames?(): Promise<string[]>
  /** Returns the schema that the application supplied for this type, if any. */
  given(typeName: string): GivenSchema | undefined
  /** Creates an encoder for a schema from the registry. */
  encoder(schema: SchemaText, typeName: string): Promise<Encoder>
  /** Creates a decoder for data that were written with a schema. */
  decoder(schema: SchemaText, path: MessagePath, target?: ReadTarget): Promise<Decoder>
}

/** The reader's schema, if the application asks for the latest version. */
export interface ReadTarget {
  readonly schema: SchemaText
  /** True if migration rules, rather than the decoder, convert values to this schema. */
  readonly isMigrated: boolean
}

/** The schema that the application supplied to a serde. */
export interface GivenSchema {
  /** Returns the full name of the record or message, or the JSON Schema's title, for record-based subject names. */
  recordName(): Promise<string | undefined>
  /** Creates the encoder. Rejects if the schema is invalid, so that it is not registered. */
  encoder(): Promise<Encoder>
  /** Returns the schema in the registry's form, after registering the schemas that it refers to. */
  text(): Promise<SchemaText>
  /** Returns the form that the same schema has with other options. A subject that has this form keeps it. */
  readonly formerText?: (() => Promise<SchemaText>) | undefined
}

/** The parts of an encoder or decoder that data contract rules use to inspect values. */
export interface Values {
  /**
   * Creates a function that visits each field of a value. A format without this method supports only the data contract
   * rules that apply to a whole value.
   */
  fields?(tags: MetadataTags): FieldMap
  /** The descriptor of Protobuf values. */
  readonly message?: DescMessage
}

/** Encodes values with one schema. */
export interface Encoder extends Values {
  /** The bytes between the schema id and the payload: Protobuf's message index path, or nothing. */
  readonly path: Uint8Array
  /** Validates and encodes a value, and returns it after the prefix. */
  encode(value: unknown, output: PrefixedWriter, prefix: Uint8Array): Uint8Array
  /**
   * Present if data contract rules use a different JavaScript representation of values than the application does.
   * Returns a function that converts an application's value to the representation for rules, and an encoder that
   * accepts the converted value.
   */
  forRules?(): { readonly encoder: Encoder; convert(value: unknown): unknown }
}

/** Decodes the payloads of one writer's schema. */
export interface Decoder extends Values {
  readonly recordName: string | undefined
  /** Decodes the payload that begins at `start`. A warning names the topic of the `context`. */
  decode(bytes: Uint8Array, start: number, context?: SerdeContext): unknown
  /** Returns the encoder of the same schema. Present if values are read as they were written, and others can lose fields. */
  encoder?(): Encoder
  /** Converts a migrated value to the type that the application receives. */
  settle?(value: unknown): unknown
  /**
   * Present if data contract rules use a different JavaScript representation of values than the application does.
   * Returns a decoder that produces the representation for rules, and a function that converts its result to the
   * application's representation.
   */
  forRules?(): { readonly decoder: Decoder; convert(value: unknown): unknown }
}
