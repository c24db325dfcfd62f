import type { SchemaReference } from './guid.ts'
import type { Retag } from './schema-tags.ts'

/** One reason why data of the writer's schema cannot be read with the reader's. */
export interface SchemaFinding {
  /** Confluent's name for it: tools read them. */
  readonly kind: string
  /** Where in the schemas. */
  readonly path: string
  /** What is wrong, and what would put it right. */
  readonly text: string
  /** The name, size or values that it is about. */
  readonly subject: string
}

/** Something that changed from one schema to the next. */
export interface SchemaDifference {
  readonly kind: string
  readonly path: string
  /** Whether data of the older schema can be read all the same. */
  readonly isCompatible: boolean
}

/** Which of the two schemas is the new one: the other is in use, and stays as it is. */
export type Newer = 'reader' | 'writer'

/** LENIENT takes changes that break only data which no producer need have written, such as properties that no schema names. */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT'

export interface Comparison {
  readonly newer: Newer
  readonly policy: CompatibilityPolicy
}

/** A schema that has been understood, and what a registry asks of every type. */
export interface Schema {
  /** The text that ids and GUIDs are made from. */
  readonly text: string
  /** The same for all schemas that differ in nothing but the order and the form of what they say. */
  normalizedText(): string
  /** Whether data have a field of this name at their top. */
  hasField(name: string): boolean
  /** Throws an InvalidSchemaError for what is only looked at before a schema is taken, since old ones are as they are. */
  check?(): void
  /** The same for what is only looked at where an operator wants it. */
  checkStrictly?(): void
  /** The schema in a form that clients ask for by name; nothing where the type does not have it. */
  formatted?(format: string): string | undefined
  /** The text of the schema with other tags inside of it. */
  retagged(retag: Retag): string
  /** Why data written with a schema of the same type cannot be read with this one; none where it can. */
  findingsFor(writer: this, comparison: Comparison): readonly SchemaFinding[]
}

/** A schema that another one refers to, by the name that it has there. */
export interface ReferencedSchema extends SchemaReference {
  readonly text: string
  /** Its name is an address, and it may have nothing to do with the schema. */
  readonly isRemote?: boolean
}

/** A schema that its type does not allow; the message names the place and what would do. */
export class InvalidSchemaError extends Error {}

/** A schema refers to another that is not in its references. */
export class UnknownSchemaError extends InvalidSchemaError {
  /** Where the other one would be. */
  readonly address: string

  constructor(message: string, address: string) {
    super(message)
    this.address = address
  }
}

/** Two schemas have more types than can be compared, one inside the other or beside it. */
export class TooManyTypesError extends Error {}
