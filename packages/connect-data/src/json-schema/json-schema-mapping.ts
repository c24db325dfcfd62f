import type { RegistryClient, SchemaText } from '@ottla/serdes'
import { referencesOf } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import { isObject, type JsonNode } from '../json/json-node.ts'
import { parseJson, utf8Text } from '../json/json-reader.ts'
import { exactnessFor, JsonValueReader, type ReaderOptions, type ReadValue } from '../json/json-value-reader.ts'
import { JsonWriter } from '../json/json-writer.ts'
import type { OnLoss } from '../loss.ts'
import type { SchemaMapping } from '../schema-mapping.ts'
import { detailsOf, withDetails } from '../values/details.ts'
import type { ConnectSchema, SchemaAndValue } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { exactSchemaOfJson } from './exact-schema.ts'
import { ONE_OF } from './json-schema-names.ts'
import { connectSchemaOfJson } from './json-schema-reader.ts'
import { jsonSchemaText } from './json-schema-text.ts'

const options = { replacesNull: true, hasNamedEntries: true, oneOf: ONE_OF, ignoresZeroFraction: true }

interface MappingConfig {
  readonly 'decimal.format': string
  readonly 'use.optional.for.nonrequired': boolean
  readonly 'ignore.default.for.nullables'?: boolean
  readonly 'object.additional.properties'?: boolean
  readonly 'exact.values'?: boolean
}

type Read = (node: JsonNode | undefined) => SchemaAndValue
type Derive = () => ConnectSchema | null

/** Maps Connect's schemas and values to JSON Schemas and JSON. */
export class JsonSchemaMapping implements SchemaMapping {
  readonly schemaType = 'JSON'
  readonly #config: MappingConfig
  readonly #widens: boolean
  readonly #writer: JsonWriter
  #options: ReaderOptions

  /** With `widens`, a record that does not fit its reader's `schema` is read with a wider one. */
  constructor(config: MappingConfig, { widens = false } = {}) {
    const isExact = config['exact.values'] === true
    const replacesNull = isExact || config['ignore.default.for.nullables'] ? 'required' : true
    this.#config = config
    this.#widens = widens
    this.#options = { ...options, replacesNull, keepsNumbers: isExact }
    this.#writer = new JsonWriter({
      ...options,
      replacesNull,
      writesNumericDecimals: /numeric/i.test(config['decimal.format']),
    })
  }

  watchLosses(onLoss: OnLoss, keepsDigits = false): void {
    this.#options = { ...this.#options, keepsDigits, keepsLargeIntegers: keepsDigits, onLoss }
  }

  textOf(schema: ConnectSchema | null): string {
    const closesObjects = this.#config['object.additional.properties'] === false
    return jsonSchemaText(widestOf(schema), (part) => this.#writer.writerOf(part)(part.default), closesObjects)
  }

  recordNameOf(schema: ConnectSchema | null): string | undefined {
    return schema?.name
  }

  async writer(_text: SchemaText, schema: ConnectSchema | null) {
    const write = this.#writer.writerOf(schema)
    return { path: new Uint8Array(0), write: (value: ConnectValue) => Buffer.from(write(value)) }
  }

  async reader(text: SchemaText & { readonly version?: number }, _path: unknown, registry: RegistryClient) {
    const { schema, wider } = deriveFirst(await this.#derivations(text, registry))
    const read = this.#widening(schema, wider)
    const exactness = exactnessFor(schema)
    return {
      schema,
      recordName: schema?.name,
      read: (bytes: Buffer) => read(parseJson(utf8Text(bytes), exactness)),
    }
  }

  /** Lists the ways to derive a Connect schema, from the narrowest to the widest. */
  async #derivations(text: SchemaText & { readonly version?: number }, registry: RegistryClient): Promise<Derive[]> {
    const parse = (json: string): JsonNode => parseJson(json, 'type') ?? null
    const document = parse(text.schema)
    const references = new Map((await referencesOf(text, registry)).map(({ name, text }) => [name, parse(text)]))
    const typed = (hasOptionalProperties: boolean) => () =>
      connectSchemaOfJson(document, text.version, {
        references,
        hasOptionalProperties,
        // Read default values with a separate `JsonValueReader`, because the schema of a recursive struct has no fields
        // yet while its defaults are being read.
        readDefault: (part, node) => new JsonValueReader(options).readerOf(part)(node),
      })
    const usual = typed(this.#config['use.optional.for.nonrequired'])
    if (!this.#widens) return [usual]
    // A schema that a converter has registered describes Connect's types exactly.
    if (/"connect\.(index|type)"/.test(text.schema)) return [usual, typed(true)]
    const exact = (typesNumbers: boolean) => () => exactSchemaOfJson(document, text.version, references, typesNumbers)
    if (this.#config['exact.values']) return [exact(true), exact(false)]
    return this.#config['use.optional.for.nonrequired'] ? [usual, exact(true)] : [usual, typed(true), exact(true)]
  }

  /** Reads a record with the first schema whose structure it has. */
  #widening(schema: ConnectSchema | null, wider: readonly Derive[]): Read {
    const reader = new JsonValueReader(this.#options)
    const read = reader.readerOf(schema)
    if (schema === null || !this.#widens) return (node) => ({ schema, value: read(node) })
    if (wider.length === 0) {
      const mayHaveOtherType = schema.type === 'struct' && detailsOf(schema)?.json !== undefined
      const readUntyped = reader.readerOf(null)
      return (node) =>
        mayHaveOtherType && !isObject(node) ? { schema: null, value: readUntyped(node) } : { schema, value: read(node) }
    }
    const readUnchanged = this.#unchangedReader(schema)
    let readWider: Read | undefined
    return (node) => {
      // Until a record has needed a wider schema, trying to read is cheaper than checking first.
      const value = readWider === undefined ? readUnchanged(node) : undefined
      if (value !== undefined) return { schema, value }
      if (reader.accepts(node, schema)) return { schema, value: read(node) }
      if (readWider === undefined) {
        const next = deriveFirst(wider)
        const readNext = this.#widening(next.schema, next.wider)
        readWider = (node) => {
          const result = readNext(node)
          if (detailsOf(schema)?.wider === undefined) withDetails(schema, { wider: next.schema })
          return result
        }
      }
      return readWider(node)
    }
  }

  /** Returns a function that reports nothing, and returns undefined for a record that is rejected or changed. */
  #unchangedReader(schema: ConnectSchema): ReadValue {
    let isChanged = false
    const onLoss = () => {
      isChanged = true
    }
    const read = new JsonValueReader({ ...this.#options, onLoss }).readerOf(schema)
    return (node) => {
      isChanged = false
      try {
        const value = read(node)
        return isChanged ? undefined : value
      } catch (error) {
        if (error instanceof DataError) return undefined
        throw error
      }
    }
  }
}

/** A subject that has a wider schema would reject the narrower one as incompatible. */
function widestOf(schema: ConnectSchema | null): ConnectSchema | null {
  const wider = schema === null ? undefined : detailsOf(schema)?.wider
  return wider === undefined ? schema : widestOf(wider)
}

/** Skips the derivations that cannot express the JSON Schema, except for the last. */
function deriveFirst([derive, ...wider]: readonly Derive[]): { schema: ConnectSchema | null; wider: Derive[] } {
  try {
    return { schema: derive!(), wider }
  } catch (error) {
    if (error instanceof DataError && wider.length > 0) return deriveFirst(wider)
    throw error
  }
}
