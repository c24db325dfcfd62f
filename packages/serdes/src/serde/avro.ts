import { inspect } from 'node:util'
import type { Serde } from '@ottla/client'
import { avroFields } from './avro-fields.ts'
import { type AvroType, type CompiledAvro, compileAvro, type Longs } from './avro-type.ts'
import type { Decoder, Encoder, Format, GivenSchema, ReadTarget } from './format.ts'
import { once } from './lookups.ts'
import type { MessagePath } from './message-path.ts'
import type { PrefixedWriter } from './prefix.ts'
import type { SchemaText } from './registry-client.ts'
import type { FieldMap, MetadataTags } from './rules/field.ts'
import { givenText, type SchemaOptions } from './schema-options.ts'
import { SchemaSerde } from './schema-serde.ts'

export interface AvroOptions extends SchemaOptions {
  /** What a `long` is; a number by default. One that a number cannot hold exactly is then an error. */
  readonly longs?: Longs
}

/**
 * Keys or values in Avro, with their schemas in a registry. What was written with other versions is read as `schema` says, and
 * without it as it was written.
 *
 *     const orders = topic('orders', { value: avro<Order>({ registry, schema: orderSchema }) })
 */
export function avro<T = unknown>(options: AvroOptions): Serde<T> {
  return new SchemaSerde<T>(new AvroFormat(options), options)
}

class AvroFormat implements Format {
  readonly hasPath = false
  readonly #given: GivenSchema | undefined
  readonly #givenType: (() => Promise<CompiledAvro>) | undefined
  readonly #compile: (schema: SchemaText) => Promise<CompiledAvro>

  constructor(options: AvroOptions) {
    const { registry, longs = 'number' } = options
    const text = givenText(options, 'AVRO')
    this.#compile = (schema) => compileAvro(schema, registry, longs)
    if (text === undefined) return
    const type = once(() => this.#compile(text))
    this.#givenType = type
    this.#given = {
      recordName: async () => (await type()).type.name,
      encoder: async () => new AvroEncoder(await type()),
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
    return new AvroEncoder(await this.#compile(schema))
  }

  async decoder(schema: SchemaText, _path: MessagePath, target?: ReadTarget): Promise<Decoder> {
    const written = await this.#compile(schema)
    const latest = target && (await this.#compile(target.schema))
    const wanted = (await this.#givenType?.()) ?? latest ?? written
    return new AvroDecoder(written, wanted, target?.isMigrated ? latest : undefined)
  }
}

class AvroEncoder implements Encoder {
  readonly path = new Uint8Array(0)
  readonly #compiled: CompiledAvro

  constructor(compiled: CompiledAvro) {
    this.#compiled = compiled
  }

  encode(value: unknown, output: PrefixedWriter, prefix: Uint8Array): Uint8Array {
    const { type } = this.#compiled
    // As Confluent's: the bytes of a schema that is nothing but `bytes` stand there without their length.
    if (type.typeName === 'bytes' && value instanceof Uint8Array) return output.copy(prefix, value)
    try {
      return output.write(prefix, (buffer, position) => type.encode(value, buffer, position))
    } catch (cause) {
      throw new TypeError(problemOf(value, type) ?? (cause as Error).message, { cause })
    }
  }

  fields(tags: MetadataTags): FieldMap {
    return avroFields(this.#compiled.type, this.#compiled.texts, tags)
  }
}

class AvroDecoder implements Decoder {
  readonly recordName: string | undefined
  readonly settle?: (value: unknown) => unknown
  readonly #wanted: CompiledAvro
  readonly #texts: readonly string[]
  readonly #read: (payload: Buffer) => unknown

  /** With `migrated`, rules make values of that schema out of those that were written. */
  constructor(written: CompiledAvro, wanted: CompiledAvro, migrated?: CompiledAvro) {
    this.recordName = written.type.name
    this.#wanted = wanted
    this.#texts = [...written.texts, ...wanted.texts]
    this.#read = readerOf(written.type, migrated === undefined ? wanted.type : written.type)
    if (migrated === undefined) return
    const { type } = migrated
    const read = readerOf(type, wanted.type)
    this.settle = (value) => {
      const problem = problemOf(value, type)
      if (problem !== undefined) throw new TypeError(`what the migrations make is not valid: ${problem}`)
      return type.typeName === 'bytes' ? value : read(type.toBuffer(value))
    }
  }

  decode(bytes: Uint8Array, start: number): unknown {
    return this.#read(Buffer.from(bytes.buffer, bytes.byteOffset + start, bytes.length - start))
  }

  fields(tags: MetadataTags): FieldMap {
    return avroFields(this.#wanted.type, this.#texts, tags)
  }
}

function readerOf(written: AvroType, type: AvroType): (payload: Buffer) => unknown {
  if (written.typeName === 'bytes' && type.typeName === 'bytes') return (payload) => payload
  if (type === written) return (payload) => type.fromBuffer(payload)
  // Java compares names without their namespaces.
  const resolver = type.createResolver(written, { ignoreNamespaces: true } as object)
  return (payload) => type.fromBuffer(payload, resolver)
}

/** The first place at which a value is not what the schema says. */
function problemOf(value: unknown, type: AvroType): string | undefined {
  let problem: string | undefined
  const errorHook = (path: readonly string[], found: unknown, expected: AvroType) => {
    const place = path.length === 0 ? 'the value' : path.join('.')
    const shown = inspect(found, { depth: 0, maxStringLength: 50, breakLength: Number.POSITIVE_INFINITY })
    problem ??= `${place} is ${shown}, which is not a valid ${expected.branchName ?? expected.typeName}`
  }
  type.isValid(value, { errorHook } as object)
  return problem
}
