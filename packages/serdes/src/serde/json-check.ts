import type { Ajv, AnySchemaObject, Options } from 'ajv'
import type { JsonDocuments } from './json-fields.ts'
import type { RegistryClient, SchemaText } from './registry-client.ts'

/** What is wrong with a value; `undefined` where it is valid. */
export type JsonCheck = (value: unknown) => string | undefined

export interface JsonType {
  readonly problemOf: JsonCheck
  readonly documents: JsonDocuments
}

/** The registry has judged the schemas already. */
const options: Options = { strict: false, validateSchema: false, validateFormats: false, logger: false }
/** The address of a schema that has none itself. */
const UNNAMED = 'schema:'

/** Compiles a JSON Schema, with all that it refers to. With `isFormatChecked`, a `format` is more than a note. */
export async function compileJsonSchema(
  schema: SchemaText,
  registry: RegistryClient,
  isFormatChecked = false,
): Promise<JsonType> {
  if (schema.schemaType !== 'JSON')
    throw new TypeError(`the schema is of type ${schema.schemaType ?? 'AVRO'}, not JSON`)
  const root = JSON.parse(schema.schema) as AnySchemaObject | boolean
  const { $schema: draft = '', $id, id } = Object(root) as { $schema?: string; $id?: string; id?: string }
  const base = $id ?? (draft.includes('draft-04') ? id : undefined)
  const ajv = await validatorFor(draft, { ...options, validateFormats: isFormatChecked })
  if (isFormatChecked) (await import('ajv-formats')).default.default(ajv)
  const documents = new Map<string, unknown>()
  const add = async ({ references = [] }: SchemaText, from: string | undefined): Promise<void> => {
    for (const reference of references) {
      // A `$ref` is relative to the id of the schema that it stands in.
      const address = from !== undefined && URL.canParse(from) ? new URL(reference.name, from).href : reference.name
      if (documents.has(address)) continue
      const referenced = await registry.referenced(reference)
      const parsed = JSON.parse(referenced.schema) as AnySchemaObject
      documents.set(address, parsed)
      ajv.addSchema(parsed, address)
      await add(referenced, (Object(parsed) as { $id?: string }).$id ?? address)
    }
  }
  await add(schema, base)
  const address = base ?? UNNAMED
  documents.set(address, root)
  if (base === undefined) ajv.addSchema(root as AnySchemaObject, address)
  const validate = base === undefined ? ajv.getSchema(address)! : ajv.compile(root)
  const problemOf: JsonCheck = (value) => {
    if (validate(value)) return undefined
    const [error] = validate.errors ?? []
    return `${error?.instancePath || 'the value'} ${error?.message ?? 'is not valid'}`
  }
  return {
    problemOf,
    documents: {
      root: address,
      find: (wanted) => documents.get(wanted),
      isValid(place, value) {
        const validateAt = ajv.getSchema(place)
        if (validateAt === undefined) throw new TypeError(`there is no schema at ${place}`)
        return validateAt(value) === true
      },
    },
  }
}

async function validatorFor(draft: string, options: Options): Promise<Ajv> {
  if (draft.includes('draft-04')) return new (await import('ajv-draft-04')).default.default(options) as never
  if (draft.includes('2020-12')) return new (whole(await import('ajv/dist/2020.js')).Ajv2020)(options)
  if (draft.includes('2019-09')) return new (whole(await import('ajv/dist/2019.js')).Ajv2019)(options)
  return new (whole(await import('ajv')).Ajv)(options)
}

/** A bundler gives all that a CommonJS module exports as its default alone. */
function whole<T extends object>(module: T): T {
  return 'Ajv' in module || !('default' in module) ? module : (module.default as T)
}
