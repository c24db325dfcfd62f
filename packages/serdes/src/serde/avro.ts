import type { Serde } from '@ottla/client'
import { compileAvroDecoder, compileAvroEncoder } from '../avro/codec/index.ts'
import { AvroOutput } from '../avro/codec/output.ts'
import type { ReadForm } from '../avro/codec/reader.ts'
import { convertedTypeOf, type ValueForm } from '../avro/codec/value-form.ts'
import { type AvroType, fullName, isNamed } from '../avro/type.ts'
import { PropertyWatch } from '../unknown-properties.ts'
import { avroFields } from './avro-fields.ts'
import { addLength, loadAvroType, removeLength } from './avro-type.ts'
import type { Decoder, Encoder, Format, GivenSchema, ReadTarget } from './format.ts'
import { once } from './lookups.ts'
import type { MessagePath } from './message-path.ts'
import type { RegistryClient, SchemaText } from './registry-client.ts'
import { completeOptions, givenText, type SchemaOptions } from './schema-options.ts'
import { SchemaSerde } from './schema-serde.ts'

/** Options of `avro`. */
export interface AvroOptions extends SchemaOptions, ValueForm {
  /**
   * What writing does with a property that is not a field. The default is to drop it and warn once, or to reject it if the
   * application has `strictSchemas`.
   */
  readonly unknownProperties?: 'warn' | 'reject' | 'ignore'
}

/**
 * Creates a serde for Avro keys or values whose schemas are in a registry. Records of other schema versions are
 * resolved to `schema`. Without `schema`, values are read as they were written, and written with the subject's latest
 * schema.
 *
 * @example
 * ```ts
 * import { topic } from '@ottla/client'
 * import { avro, RegistryClient } from '@ottla/serdes'
 *
 * const registry = new RegistryClient({ urls: 'http://localhost:8081' })
 * const schema = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'double' }] }
 * export const orders = topic('orders', { value: avro<{ total: number }>({ registry, schema }) })
 * ```
 */
export function avro<T = unknown>(given: AvroOptions): Serde<T> {
  const options = completeOptions('avro', given)
  return new SchemaSerde<T>(new AvroFormat(options), options)
}

const NO_PATH = new Uint8Array(0)

class AvroFormat implements Format {
  readonly hasPath = false
  readonly needsCopies = true
  readonly #registry: RegistryClient
  readonly #form: ValueForm
  /**
   * The JavaScript representation of Avro values that data contract rules see. Logical types are not converted, so that
   * a rule behaves the same in every application.
   */
  readonly #ruleForm: ValueForm
  readonly #output = new AvroOutput()
  /** True if the options leave it to the application whether a value of another unit is an error. */
  readonly #inheritsUnitCheck: boolean
  readonly watch: PropertyWatch
  readonly #given: GivenSchema | undefined
  readonly #givenType: (() => Promise<AvroType>) | undefined

  constructor(options: AvroOptions) {
    const { registry, longs = 'number', logicalTypes = false } = options
    if (longs !== 'number' && longs !== 'bigint') throw new TypeError(`longs is ${longs}; use 'number' or 'bigint'`)
    this.#registry = registry
    this.watch = new PropertyWatch(options)
    this.#form = { longs, logicalTypes }
    this.#ruleForm = { longs }
    this.#inheritsUnitCheck = options.logicalTypes === undefined && options.defaults === undefined
    const text = givenText(options, 'AVRO')
    if (text === undefined) return
    const type = once(() => loadAvroType(text, registry))
    this.#givenType = type
    this.#given = {
      recordName: async () => recordNameOf(await type()),
      encoder: once(async () => this.#encoder(await type(), this.#form)),
      text: async () => text,
    }
  }

  typeNameOf(): string {
    return ''
  }

  given(): GivenSchema | undefined {
    return this.#given
  }

  async encoder(schema: SchemaText): Promise<Encoder> {
    return this.#encoder(await loadAvroType(schema, this.#registry), this.#form)
  }

  async decoder(schema: SchemaText, _path: MessagePath, target?: ReadTarget): Promise<Decoder> {
    const written = await loadAvroType(schema, this.#registry)
    const latest = target && (await loadAvroType(target.schema, this.#registry))
    const wanted = (await this.#givenType?.()) ?? latest ?? written
    return this.#decoder({ written, wanted, migrated: target?.isMigrated ? latest : undefined }, this.#form)
  }

  #encoder(type: AvroType, form: ValueForm): Encoder {
    const encode = compileAvroEncoder(type, form, this.#output, this.watch)
    const encoder: Encoder = {
      path: NO_PATH,
      encode:
        type.kind === 'bytes'
          ? (value, output, prefix) => output.copy(prefix, removeLength(encode(value)))
          : (value, _output, prefix) => encode(value, prefix),
      fields: (metadata) => avroFields(type, { form: this.#ruleForm, metadata, tagged: [type] }),
    }
    if (!form.logicalTypes) return encoder
    const forRules = cached(() => ({
      encoder: this.#encoder(type, this.#ruleForm),
      convert: converter({ type, form }, { type, form: this.#ruleForm }, this.watch),
    }))
    return { ...encoder, forRules }
  }

  #decoder(types: ReadTypes, form: ReadForm): Decoder {
    const { written, wanted, migrated } = types
    const reader = migrated === undefined ? wanted : written
    const decode = payloadDecoder(written, reader, form)
    const strict = cached(() => payloadDecoder(written, reader, { ...form, rejectsOtherUnits: true }))
    const decoder: Decoder = {
      recordName: recordNameOf(written),
      decode:
        this.#inheritsUnitCheck && reader !== written
          ? (bytes, start, context) => (context?.strictSchemas ? strict() : decode)(bytes, start)
          : decode,
      fields: (metadata) => avroFields(wanted, { form: this.#ruleForm, metadata, tagged: [written, wanted] }),
      ...(wanted === written && { encoder: () => this.#encoder(written, form) }),
      ...(migrated !== undefined && { settle: settler(migrated, wanted, form) }),
    }
    if (!form.logicalTypes) return decoder
    const forRules = cached(() => ({
      decoder: this.#decoder(types, { ...this.#ruleForm, rejectsOtherUnits: true }),
      convert: converter({ type: wanted, form: this.#ruleForm }, { type: wanted, form }),
    }))
    return { ...decoder, forRules }
  }
}

interface ReadTypes {
  readonly written: AvroType
  readonly wanted: AvroType
  /** If set, migration rules turn the written values into values of this schema. */
  readonly migrated: AvroType | undefined
}

interface Representation {
  readonly type: AvroType
  readonly form: ValueForm
}

function recordNameOf(type: AvroType): string | undefined {
  return isNamed(type) ? fullName(type) : undefined
}

function payloadDecoder(written: AvroType, reader: AvroType, form: ReadForm): Decoder['decode'] {
  const isPlain = convertedTypeOf(reader, form) === undefined && !form.rejectsOtherUnits
  if (written.kind === 'bytes' && reader.kind === 'bytes' && isPlain) {
    return (bytes, start) => Buffer.from(bytes.buffer, bytes.byteOffset + start, bytes.length - start)
  }
  const decode = compileAvroDecoder(written, { ...form, reader })
  return written.kind === 'bytes' ? (bytes, start) => decode(addLength(bytes.subarray(start))) : decode
}

/**
 * Creates a function that converts a value between two JavaScript representations by encoding and decoding it, which
 * also validates the value.
 */
function converter(from: Representation, to: Representation, watch?: PropertyWatch): (value: unknown) => unknown {
  const encode = compileAvroEncoder(from.type, from.form, undefined, watch)
  const decode = compileAvroDecoder(from.type, { ...to.form, reader: to.type })
  return (value) => decode(encode(value))
}

function settler(migrated: AvroType, wanted: AvroType, form: ValueForm): (value: unknown) => unknown {
  const convert = converter({ type: migrated, form }, { type: wanted, form })
  return (value) => {
    try {
      return convert(value)
    } catch (cause) {
      throw new TypeError(`the result of the migrations is not valid: ${(cause as Error).message}`, { cause })
    }
  }
}

function cached<T>(create: () => T): () => T {
  let value: T | undefined
  return () => {
    value ??= create()
    return value
  }
}
