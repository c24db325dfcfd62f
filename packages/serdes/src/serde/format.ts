import type { DescMessage } from '@bufbuild/protobuf'
import type { MessagePath } from './message-path.ts'
import type { PrefixedWriter } from './prefix.ts'
import type { SchemaText } from './registry-client.ts'
import type { FieldMap, MetadataTags } from './rules/field.ts'

/** What Avro, JSON Schema and Protobuf each do in their own way. */
export interface Format {
  /** Whether data say which message of a file they are. */
  readonly hasPath: boolean
  /** The name of the message that a value is, where a serde writes several; empty where it has one type. */
  typeNameOf(value: unknown): string
  /** All that `typeNameOf` gives for the types that the program named. Left out where that is only the empty name. */
  typeNames?(): Promise<string[]>
  /** The schema that the program gave for values of this type. */
  given(typeName: string): GivenSchema | undefined
  /** What writes values with a schema of the registry. */
  encoder(schema: SchemaText, typeName: string): Promise<Encoder>
  /** What reads data that were written with a schema. */
  decoder(schema: SchemaText, path: MessagePath, target?: ReadTarget): Promise<Decoder>
}

/** The schema as which data are read, where the program wants the newest one. */
export interface ReadTarget {
  readonly schema: SchemaText
  /** Rules make values of this schema, and not the reader. */
  readonly isMigrated: boolean
}

export interface GivenSchema {
  /** The full name of the record or message, or the title; some subjects are named after it. */
  recordName(): Promise<string | undefined>
  /** Fails where the schema is not valid: it is then not registered. */
  encoder(): Promise<Encoder>
  /** The schema as the registry wants it. What it refers to is registered. */
  text(): Promise<SchemaText>
}

/** What rules have to know of values. */
export interface Values {
  /** Formats without it take rules for whole values alone. */
  fields?(tags: MetadataTags): FieldMap
  /** Of values in Protobuf, which are more than their properties. */
  readonly message?: DescMessage
}

export interface Encoder extends Values {
  /** What stands between the id and the data. */
  readonly path: Uint8Array
  encode(value: unknown, output: PrefixedWriter, prefix: Uint8Array): Uint8Array
  /** Present if rules see values in another form than the application: the conversion to that form, and its encoder. */
  forRules?(): { readonly encoder: Encoder; convert(value: unknown): unknown }
}

export interface Decoder extends Values {
  readonly recordName: string | undefined
  decode(bytes: Uint8Array, start: number): unknown
  /** Makes what a program gets of what migrations have made. */
  settle?(value: unknown): unknown
  /** Present if rules see values in another form than the application: the decoder of that form, and the conversion from it. */
  forRules?(): { readonly decoder: Decoder; convert(value: unknown): unknown }
}
