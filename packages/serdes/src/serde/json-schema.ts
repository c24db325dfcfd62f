import type { Serde, SerdeContext, StandardSchema, ValidatedSerde } from '@ottla/client'
import { createRoundingCheck, withStrictCheck, withValidator } from '@ottla/client/internal'
import { bufferOf } from '@ottla/platform'
import { LayoutReader } from '../json-values/layout-reader.ts'
import { writePlainJson } from '../json-values/plain-writer.ts'
import type { Decoder, Encoder, Format, GivenSchema, ReadTarget } from './format.ts'
import { compileJsonSchema, type JsonType } from './json-check.ts'
import { jsonFields } from './json-fields.ts'
import { once } from './lookups.ts'
import type { MessagePath } from './message-path.ts'
import type { PrefixedWriter } from './prefix.ts'
import type { SchemaText, StoredSchema } from './registry-client.ts'
import type { FieldMap, MetadataTags } from './rules/field.ts'
import { completeOptions, givenText, type SchemaOptions } from './schema-options.ts'
import { SchemaSerde } from './schema-serde.ts'
import { convertValidator, describeValidated } from './validator-schema.ts'

/** Options of `jsonSchema`. */
export interface JsonSchemaOptions extends SchemaOptions {
  /** Whether values are validated against the schema. Default: true. */
  readonly isValidated?: boolean
  /**
   * Whether `format` keywords, such as `date-time`, are validated too. By default they are annotations, as the drafts
   * specify.
   */
  readonly isFormatChecked?: boolean
  /**
   * Whether a schema of zod or a similar library validates the values itself, with its refinements and transforms.
   * Otherwise only its JSON Schema is checked. It is on with the safe defaults.
   */
  readonly usesValidator?: boolean
  /**
   * With `usesValidator`, whether a written value must also match the registered JSON Schema. One that is valid only after
   * `coerce` or `preprocess` does not, and other languages could not read it. It is on with `safe-v2`.
   */
  readonly checksRegistered?: boolean
}

/** A schema from zod or another library that implements Standard JSON Schema. */
export interface SchemaSource {
  /** The property through which a library implements Standard Schema. */
  readonly '~standard': {
    /** Carries the schema's types for the compiler. It need not exist at run time. */
    readonly types?:
      | {
          /** The type that the validator accepts. */
          readonly input: unknown
        }
      | undefined
    /** Converts the validator to JSON Schema. */
    readonly jsonSchema: {
      /** Returns the JSON Schema of the values that the validator accepts. */
      readonly input: (options: {
        /** The version of JSON Schema to return. */
        readonly target: 'draft-07'
      }) => object
    }
  }
}

type InputOf<S extends SchemaSource> = NonNullable<S['~standard']['types']>['input']

/**
 * Creates a serde for JSON keys or values whose JSON Schemas are in a registry. Values are validated when they are
 * written and, if `schema` is given, when they are read. With a zod schema, the value type is inferred, and the safe
 * defaults run that schema itself.
 *
 * @example
 * ```ts
 * import { topic } from '@ottla/client'
 * import { jsonSchema, RegistryClient } from '@ottla/serdes'
 * import { z } from 'zod'
 *
 * const registry = new RegistryClient({ urls: 'http://localhost:8081' })
 * const schema = z.object({ total: z.number() })
 * export const bills = topic('bills', { value: jsonSchema({ registry, schema, defaults: 'safe-v1' }) })
 * ```
 */
export function jsonSchema<Input, Output>(
  options: Omit<JsonSchemaOptions, 'schema'> & {
    /** A validator, such as a zod schema, that checks each value and determines its type. */
    readonly schema: StandardSchema<Input, Output>
  } & (
      | {
          /** Runs the validator itself on each value, so that its defaults and transforms apply. */
          readonly usesValidator: true
        }
      | {
          /** The safe defaults, with which the validator itself runs on each value. */
          readonly defaults: 'safe-v1' | 'safe-v2'
          /** Runs the validator itself on each value, so that its defaults and transforms apply. */
          readonly usesValidator?: true
        }
    ),
): ValidatedSerde<Input, Output>
export function jsonSchema<S extends SchemaSource>(
  options: Omit<JsonSchemaOptions, 'schema'> & {
    /** The schema of the values. */
    readonly schema: S
  },
): Serde<InputOf<S>>
export function jsonSchema<T = unknown>(options: JsonSchemaOptions): Serde<T>
export function jsonSchema(given: JsonSchemaOptions): Serde<unknown> {
  const options = completeOptions('jsonSchema', given)
  const { usesValidator, isValidated = true } = options
  if (!('~standard' in Object(options.schema))) return new SchemaSerde(new JsonFormat(options), options)
  const validator = options.schema as StandardSchema
  if (usesValidator) {
    if (!isValidated) throw new TypeError('isValidated: false also needs usesValidator: false')
    const former = async () => givenText({ ...options, schema: convertValidator(validator) }, 'JSON')!
    const format = new JsonFormat({ ...options, schema: describeValidated(validator), isValidated: false }, former)
    return withValidator(validator, new SchemaSerde(format, options))
  }
  const schema = convertValidator(validator)
  const serde = new SchemaSerde(new JsonFormat({ ...options, schema }), options)
  if (usesValidator === false || !isValidated) return serde
  warnOfConversion(validator)
  // A source of JSON Schemas need not be a validator.
  const inherits = options.defaults === undefined && 'validate' in validator['~standard']
  return inherits ? withStrictCheck(validator, serde) : serde
}

let hasWarned = false

function warnOfConversion({ '~standard': { vendor } }: StandardSchema): void {
  if (hasWarned) return
  hasWarned = true
  process.emitWarning(
    `jsonSchema only converts a ${vendor} schema: its transforms do not run, undeclared properties are written, and its refinements run only with strictSchemas. ` +
      "Give the serde defaults: 'safe-v1' to run it, or usesValidator: false to keep this.",
    { code: 'OTTLA_VALIDATOR_NOT_RUN' },
  )
}

class JsonFormat implements Format {
  readonly hasPath = false
  readonly needsCopies = true
  readonly #given: GivenSchema | undefined
  readonly #givenType: (() => Promise<JsonType>) | undefined
  readonly #compile: (schema: SchemaText, isChecked?: boolean) => Promise<JsonType>
  readonly #checksWrites: boolean
  readonly #checkRounding = createRoundingCheck()

  constructor(options: JsonSchemaOptions, formerText?: GivenSchema['formerText']) {
    const text = givenText(options, 'JSON')
    const { registry, isValidated = true, isFormatChecked = false } = options
    this.#checksWrites = options.checksRegistered === true && formerText !== undefined
    this.#compile = async (schema, isChecked = false) => {
      const type = await compileJsonSchema(schema, registry, isFormatChecked)
      // A validator replaces only its own schema, and not another one of the registry with which values are written.
      const isOther = formerText !== undefined && schema !== text
      return isValidated || isOther || isChecked ? type : { ...type, problemOf: () => undefined }
    }
    if (text === undefined) return
    const type = once(() => this.#compile(text))
    this.#givenType = type
    this.#given = {
      recordName: async () => titleOf(text),
      encoder: async () => new JsonEncoder(await (this.#checksWrites ? this.#compile(text, true) : type())),
      text: async () => text,
      formerText,
    }
  }

  typeNameOf(): string {
    return ''
  }

  given(): GivenSchema | undefined {
    return this.#given
  }

  async encoder(schema: SchemaText): Promise<Encoder> {
    return new JsonEncoder(await this.#compile(schema, this.#checksWrites))
  }

  async decoder(schema: SchemaText, _path: MessagePath, target?: ReadTarget): Promise<Decoder> {
    // Without an application schema, values are not validated on read, so the schema is compiled only if rules need its
    // fields.
    const given = await this.#givenType?.()
    const needsFields = given === undefined && (schema as StoredSchema).ruleSet !== undefined
    const type = given ?? (needsFields ? await this.#compile(target?.schema ?? schema) : undefined)
    return new JsonDecoder(titleOf(schema), {
      type,
      isChecked: given !== undefined,
      isMigrated: target?.isMigrated,
      checkRounding: this.#checkRounding,
    })
  }
}

/** A value that does not fit into the rest of the output's slab is written twice, so large values go through a string. */
const DIRECT_BYTES_MAX = 4096

class JsonEncoder implements Encoder {
  readonly path = new Uint8Array(0)
  readonly #type: JsonType
  #lastSizeBytes = 0

  constructor(type: JsonType) {
    this.#type = type
  }

  encode(value: unknown, output: PrefixedWriter, prefix: Uint8Array): Uint8Array {
    let bytes = this.#lastSizeBytes <= DIRECT_BYTES_MAX ? output.write(prefix, value, writePlainJson) : undefined
    if (bytes === undefined) bytes = output.text(prefix, this.#stringify(value))
    else checked(value, this.#type)
    this.#lastSizeBytes = bytes.length
    return bytes
  }

  #stringify(value: unknown): string {
    const text = JSON.stringify(value) as string | undefined
    if (text === undefined) throw new TypeError(`a ${typeof value} cannot be serialized as JSON`)
    // Validate what readers will see: a Date, or anything else with `toJSON`, changes when it is serialized.
    checked(isPlain(value) ? value : JSON.parse(text), this.#type)
    return text
  }

  fields(tags: MetadataTags): FieldMap {
    return jsonFields(this.#type.documents, tags)
  }
}

interface JsonReading {
  readonly type: JsonType | undefined
  /** Whether decoded values are validated. */
  readonly isChecked: boolean
  readonly isMigrated: boolean | undefined
  readonly checkRounding: ReturnType<typeof createRoundingCheck>
}

class JsonDecoder implements Decoder {
  readonly recordName: string | undefined
  readonly settle?: (value: unknown) => unknown
  readonly #type: JsonType | undefined
  readonly #checked: JsonType | undefined
  readonly #checkRounding: JsonReading['checkRounding']
  readonly #layouts = new LayoutReader()

  constructor(recordName: string | undefined, { type, isChecked, isMigrated = false, checkRounding }: JsonReading) {
    this.recordName = recordName
    this.#type = type
    this.#checkRounding = checkRounding
    const wanted = isChecked ? type : undefined
    this.#checked = isMigrated ? undefined : wanted
    if (isMigrated && wanted !== undefined) this.settle = (value) => completed(value, wanted)
  }

  decode(bytes: Uint8Array, start: number, context?: SerdeContext): unknown {
    const value: unknown = this.#layouts.read(bytes, start) ?? JSON.parse(bufferOf(bytes).toString('utf8', start))
    this.#checkRounding(bytes, start, context)
    return this.#checked === undefined ? value : completed(value, this.#checked)
  }

  fields(tags: MetadataTags): FieldMap {
    if (this.#type === undefined) throw new TypeError('the schema was not compiled')
    return jsonFields(this.#type.documents, tags)
  }
}

/** Returns whether a value survives JSON serialization unchanged. */
function isPlain(value: unknown): boolean {
  if (typeof value !== 'object') {
    return (
      typeof value === 'string' || typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value))
    )
  }
  if (value === null) return true
  if (Array.isArray(value)) {
    // A loop, because `every` would skip the holes of a sparse array.
    for (const item of value) if (!isPlain(item)) return false
    return true
  }
  const prototype = Object.getPrototypeOf(value)
  if (prototype !== Object.prototype && prototype !== null) return false
  for (const name in value) if (!isPlain((value as Record<string, unknown>)[name])) return false
  return true
}

function titleOf({ schema }: SchemaText): string | undefined {
  const { title } = Object(JSON.parse(schema)) as { title?: unknown }
  return typeof title === 'string' ? title : undefined
}

/** The registry accepts a new required property if it has a default, so older records must get that default. */
function completed(value: unknown, type: JsonType): unknown {
  if (type.problemOf(value) === undefined) return value
  type.addDefaults(value)
  return checked(value, type)
}

function checked<V>(value: V, { problemOf }: JsonType): V {
  const problem = problemOf(value)
  if (problem !== undefined) throw new TypeError(problem)
  return value
}
