import { InvalidJsonError, type Json } from '@ottla/java-compat/json'
import type { ValueForm } from '../avro/codec/value-form.ts'
import { AvroParser } from '../avro/parser.ts'
import { parseJson } from '../json.ts'
import { Documents } from '../json-schema/documents.ts'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { InvalidSchemaError, type ReferencedSchema } from '../schema.ts'
import type { SchemaTypeName } from '../schema-types.ts'
import { AvroTypes } from './avro-types.ts'
import { JsonTypes } from './json-types.ts'
import { ProtobufTypes } from './protobuf-types.ts'
import { TypeModule } from './type-module.ts'

/** A schema for which types are generated. */
export interface TypeSource {
  readonly schemaType: SchemaTypeName
  readonly text: string
  /** The referenced schemas, dependencies first. */
  readonly references?: readonly ReferencedSchema[]
  /** The fallback name of the type if the schema has none, such as `orders-value`. */
  readonly name: string
}

/**
 * Generates one TypeScript module with the value types that the serdes of `@ottla/serdes` read and write for a set of
 * schemas.
 */
export class TypeScriptTypes {
  readonly #module = new TypeModule()
  readonly #avroForm: ValueForm
  /** Parsed JSON by text, so that a schema referenced several times is declared once. */
  readonly #json = new Map<string, Json>()

  /** Pass the same `longs` and `logicalTypes` as to the Avro serde. */
  constructor(avroForm: ValueForm = {}) {
    this.#avroForm = avroForm
  }

  /** Adds the types of a schema and returns the name of its root type. */
  add({ schemaType, text, references = [], name }: TypeSource): string {
    if (schemaType === 'PROTOBUF') {
      return new ProtobufTypes(this.#module).add(ProtobufSchema.parse(text, references).descriptor())
    }
    if (schemaType === 'AVRO') {
      const parser = new AvroParser(references)
      return new AvroTypes(this.#module, this.#avroForm).add(parser.parse(text), name)
    }
    const documents = new Documents()
    for (const reference of references) documents.add(reference.name, this.#parse(reference.text))
    return new JsonTypes(this.#module, documents).add(documents.add('', this.#parse(text)), name)
  }

  /** Returns the source of the module. */
  toString(): string {
    return this.#module.toString()
  }

  #parse(text: string): Json {
    let json = this.#json.get(text)
    if (json === undefined) {
      try {
        json = parseJson(text)
      } catch (error) {
        if (error instanceof InvalidJsonError) throw new InvalidSchemaError(error.message, { cause: error })
        throw error
      }
      this.#json.set(text, json)
    }
    return json
  }
}
