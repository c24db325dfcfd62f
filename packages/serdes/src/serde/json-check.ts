import type { Formats } from '../json-validator/scalar-checks.ts'
import type { Validate } from '../json-validator/validator.ts'
import type { JsonDocuments } from './json-fields.ts'
import type { RegistryClient, SchemaText } from './registry-client.ts'

/** Returns a description of why a value is invalid, or `undefined` if it is valid. */
export type JsonCheck = (value: unknown) => string | undefined

export interface JsonType {
  readonly problemOf: JsonCheck
  readonly addDefaults: (value: unknown) => void
  readonly documents: JsonDocuments
}

/** The URI of a schema that has no id. */
const UNNAMED = 'schema:'

/** Compiles a JSON Schema with all its references. With `isFormatChecked`, the `format` keyword is validated too. */
export async function compileJsonSchema(
  schema: SchemaText,
  registry: RegistryClient,
  isFormatChecked = false,
): Promise<JsonType> {
  if (schema.schemaType !== 'JSON')
    throw new TypeError(`the schema is of type ${schema.schemaType ?? 'AVRO'}, not JSON`)
  // The validator is imported lazily, with the first schema.
  const [{ parseJson }, { Documents }, { Validator }] = await Promise.all([
    import('../json.ts'),
    import('../json-schema/documents.ts'),
    import('../json-validator/validator.ts'),
  ])
  const resolver = new Documents()
  const root = resolver.add('', parseJson(schema.schema))
  const { draft } = root.place
  const plainRoot: unknown = JSON.parse(schema.schema)
  const idOf = (plain: unknown) => (Object(plain) as Record<string, string | undefined>)[draft === 4 ? 'id' : '$id']
  const base = idOf(plainRoot)
  const documents = new Map<string, unknown>()
  const add = async ({ references = [] }: SchemaText, from: string | undefined): Promise<void> => {
    for (const reference of references) {
      // A `$ref` is relative to the id of the schema that contains it.
      const address =
        from !== undefined && URL.canParse(reference.name, from) ? new URL(reference.name, from).href : reference.name
      if (documents.has(address)) continue
      const referenced = await registry.referenced(reference)
      const plain: unknown = JSON.parse(referenced.schema)
      documents.set(address, plain)
      resolver.add(reference.name, parseJson(referenced.schema), draft)
      resolver.addRemote(address, () => parseJson(referenced.schema), draft)
      await add(referenced, idOf(plain) ?? address)
    }
  }
  await add(schema, base)
  const address = base ?? UNNAMED
  documents.set(address, plainRoot)
  const validator = new Validator(resolver, isFormatChecked ? await loadFormats() : undefined)
  const parts = new Map<string, Validate>()
  return {
    problemOf: validator.compile(root),
    addDefaults: validator.compileDefaults(root),
    documents: {
      root: address,
      find: (wanted) => documents.get(wanted),
      isValid(place, value) {
        if (!parts.has(place)) {
          const target = resolver.find(
            place.startsWith(`${address}#`) ? place.slice(address.length) : place,
            root.place,
          )
          if (target === undefined) throw new TypeError(`there is no schema at ${place}`)
          parts.set(place, validator.compile(target))
        }
        return parts.get(place)!(value) === undefined
      },
    },
  }
}

async function loadFormats(): Promise<Formats> {
  const { get } = (await import('ajv-formats')).default.default
  return (name) => {
    let format: ReturnType<typeof get>
    try {
      format = get(name as Parameters<typeof get>[0])
    } catch (error) {
      // An unknown format is an annotation in every draft.
      if (/^Unknown format/.test((error as Error).message)) return undefined
      throw error
    }
    const { type = 'string', validate } = (
      typeof format === 'object' && 'validate' in format ? format : { validate: format }
    ) as {
      readonly type?: string
      readonly validate: unknown
    }
    if (validate instanceof RegExp) return (value) => typeof value !== 'string' || validate.test(value)
    return typeof validate === 'function' ? (value) => typeof value !== type || validate(value) === true : undefined
  }
}
