import { applyDefaults } from '@ottla/client/internal/defaults'
import { describeMisspeltOptions } from '@ottla/client/parts'
import type { PerPart } from './per-part.ts'
import type { RegistryClient, SchemaReference, SchemaText } from './registry-client.ts'
import type { RuleOptions } from './rules/rule-options.ts'
import { serdeDefaults } from './serde-defaults.ts'
import type { SubjectOptions } from './subject-names.ts'

/** Options common to the Avro, Protobuf and JSON Schema serdes. */
export interface SerdeOptions extends SubjectOptions {
  /** The client of the schema registry. */
  readonly registry: RegistryClient
  /** The table of default values. With a safe one, no value is changed without an error. An explicit option wins. */
  readonly defaults?: 'compatible' | 'safe-v1' | 'safe-v2' | undefined
  /**
   * Whether to register the schema if the subject does not have it. The default is true, unless `useLatest`,
   * `latestWith`, `schemaId` or `schemaGuid` selects the schema.
   */
  readonly autoRegister?: boolean
  /** Writes with the subject's latest schema even if `schema` is given, and migrates old data to it on read. */
  readonly useLatest?: boolean
  /** Like `useLatest`, with the latest schema whose metadata have all these properties. */
  readonly latestWith?: Readonly<Record<string, string>>
  /** Writes with the schema that has this id. */
  readonly schemaId?: number
  /** Writes with the schema that has this GUID. It must be registered under the subject. */
  readonly schemaGuid?: string
  /** How long the latest schema is cached. By default it is never refreshed. */
  readonly latestTtlMs?: number
  /** Whether the registry treats schemas that differ only in order and formatting as the same. Default: false. */
  readonly normalize?: boolean
  /**
   * Whether to check that `schema` is compatible with the registry's schema, when values are written with the
   * registry's schema instead. Default: true.
   */
  readonly isChecked?: boolean
  /**
   * How written records identify their schema: by an id prefix (the default) or by a GUID header. Both are always
   * accepted on read.
   */
  readonly schemaIdIn?: PerPart<'prefix' | 'header'>
  /** The services that data contract rules need: key management, and a producer for dead letters. */
  readonly rules?: RuleOptions
}

/** Serde options with a schema in JSON form, for Avro and JSON Schema. */
export interface SchemaOptions extends SerdeOptions {
  /** The schema, as an object or JSON text. Without it, values are written with the subject's latest schema. */
  readonly schema?: string | object
  /** The registered schemas that `schema` refers to. */
  readonly references?: readonly SchemaReference[]
}

/** Converts the application's schema to the form that the registry expects. */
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

const optionNames = [
  ...['registry', 'autoRegister', 'useLatest', 'latestWith', 'schemaId', 'schemaGuid', 'latestTtlMs', 'normalize'],
  ...['isChecked', 'schemaIdIn', 'rules', 'schema', 'references', 'subjects', 'subjectsOtherwise', 'kafkaClusterId'],
  // The options of all formats are accepted, because one object may configure several serdes.
  ...['longs', 'logicalTypes', 'message', 'importSubjects', 'isValidated', 'isFormatChecked', 'unknownProperties'],
  ...['defaults', 'usesValidator', 'checksRegistered'],
]

/** Adds the selected defaults. Throws a `TypeError` for an option whose name resembles a known one, because it would be ignored. */
export function completeOptions<Options extends SerdeOptions>(owner: string, options: Options): Options {
  const problems = describeMisspeltOptions(owner, options, optionNames)
  if (problems !== undefined) throw new TypeError(problems)
  return applyDefaults(serdeDefaults, options.defaults, options)
}
