import type { SchemaReference } from './guid.ts'
import type { Retag } from './schema-tags.ts'

/** One reason why data of the writer's schema cannot be read with the reader's. */
export interface SchemaFinding {
  /** The kind of finding, under Confluent's name, which tools parse. */
  readonly kind: string
  /** The location in the schemas. */
  readonly path: string
  /** A description of the problem, with advice on how to fix it. */
  readonly text: string
  /** The name, size or values concerned. */
  readonly subject: string
}

/** One change between two versions of a schema. */
export interface SchemaDifference {
  readonly kind: string
  readonly path: string
  /** Whether data of the older schema can still be read. */
  readonly isCompatible: boolean
}

/** Which of two compared schemas is the new one. The other is already in use and cannot change. */
export type Newer = 'reader' | 'writer'

/**
 * How strictly compatibility is checked. `LENIENT` accepts changes that break only unlikely data, such as undeclared
 * properties.
 */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT'

/** Options of a compatibility check. */
export interface Comparison {
  readonly newer: Newer
  readonly policy: CompatibilityPolicy
}

/** A parsed schema, with the operations that the registry needs for every schema type. */
export interface Schema {
  /** The canonical text, from which ids and GUIDs are derived. */
  readonly text: string
  /** Returns a text that is equal for schemas which differ only in order and formatting. */
  normalizedText(): string
  /** Returns whether the schema has a top-level field with this name. */
  hasField(name: string): boolean
  /**
   * Throws an `InvalidSchemaError` for problems that are checked only at registration, because stored schemas cannot
   * change.
   */
  check?(): void
  /** Like `check`, for additional checks that an operator has to enable. */
  checkStrictly?(): void
  /** Returns the schema in a named format, or undefined if this schema type lacks that format. */
  formatted?(format: string): string | undefined
  /** Returns the schema's text with its inline tags replaced. */
  retagged(retag: Retag): string
  /**
   * Returns the reasons why data of the writer's schema cannot be read with this one. The list is empty if they are
   * compatible.
   */
  findingsFor(writer: this, comparison: Comparison): readonly SchemaFinding[]
}

/** A referenced schema with its text. */
export interface ReferencedSchema extends SchemaReference {
  readonly text: string
  /** True for a remote schema, whose name is a URL and which the main schema may not use at all. */
  readonly isRemote?: boolean
}

/** Thrown for an invalid schema. The message has the location and suggests a fix. */
export class InvalidSchemaError extends Error {}

/** Thrown if a schema refers to another schema that is not among its references. */
export class UnknownSchemaError extends InvalidSchemaError {
  /** The URI of the missing schema. */
  readonly address: string

  constructor(message: string, address: string) {
    super(message)
    this.address = address
  }
}

/** Thrown if two schemas are too large or too deeply nested to be compared. */
export class TooManyTypesError extends Error {}
