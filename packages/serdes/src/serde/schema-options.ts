import type { PerPart } from './per-part.ts'
import type { RegistryClient, SchemaReference, SchemaText } from './registry-client.ts'
import type { RuleOptions } from './rules/rule-options.ts'
import type { SubjectOptions } from './subject-names.ts'

/** What the serdes of all types of schemas take. */
export interface SerdeOptions extends SubjectOptions {
  readonly registry: RegistryClient
  /**
   * Whether the schema is registered where the subject does not have it. By default it is, unless one of the options below says
   * with which schema to write.
   */
  readonly autoRegister?: boolean
  /** Writes with the newest schema of the subject, although there is a `schema`. Reads old data as the newest schema says. */
  readonly useLatest?: boolean
  /** The same with the newest schema whose metadata have all these properties. */
  readonly latestWith?: Readonly<Record<string, string>>
  /** Writes with the schema of this id. */
  readonly schemaId?: number
  /** Writes with the schema of this GUID. The subject must have it. */
  readonly schemaGuid?: string
  /** How long the newest schema counts as that; by default for as long as the program runs. */
  readonly latestTtlMs?: number
  /** Whether the registry takes schemas for the same that differ in nothing but order and form. */
  readonly normalize?: boolean
  /** Whether a `schema` has to fit the one that is written with instead; by default it has. */
  readonly isChecked?: boolean
  /** Where the schema of a record is named: before the data, by its id, or in a header, by its GUID. Both are read. */
  readonly schemaIdIn?: PerPart<'prefix' | 'header'>
  /** What the rules of schemas need: keys to encrypt with, and a producer for dead letters. */
  readonly rules?: RuleOptions
}

export interface SchemaOptions extends SerdeOptions {
  /** A schema, as an object or as its JSON text. Without it, values are written with the newest schema of the subject. */
  readonly schema?: string | object
  /** Where the schemas are that `schema` refers to. */
  readonly references?: readonly SchemaReference[]
}

/** The schema that a program gave, as the registry wants it. */
export function givenText({ schema, references = [] }: SchemaOptions, schemaType: string): SchemaText | undefined {
  if (schema === undefined) return undefined
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
  try {
    JSON.parse(text)
  } catch (cause) {
    throw new TypeError(`the schema is not valid JSON: ${(cause as Error).message}`, { cause })
  }
  return { schema: text, schemaType, references }
}
