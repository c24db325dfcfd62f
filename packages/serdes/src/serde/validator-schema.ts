import { isDeepStrictEqual } from 'node:util'

type Node = Record<string, unknown>

interface Convertible {
  readonly '~standard': {
    readonly vendor?: string
    readonly jsonSchema?: { input(options: { target: 'draft-07'; libraryOptions?: object | undefined }): object }
  }
}

interface ZodPart {
  readonly _zod: {
    readonly def: { type?: string; pattern?: RegExp; checks?: readonly ZodPart[]; defaultValue?: unknown }
  }
}

const DATE = { type: 'string', format: 'date-time' }

/**
 * Standard JSON Schema leaves it to each library what becomes of a rule that JSON Schema lacks. These options describe
 * a date as a string, and leave out other such rules, which the validator itself enforces.
 */
const libraryOptions: Readonly<Record<string, object>> = {
  zod: {
    unrepresentable: 'any',
    override({ zodSchema, jsonSchema }: { zodSchema: ZodPart; jsonSchema: Node }) {
      const { def } = zodSchema._zod
      if (def.type === 'date') Object.assign(jsonSchema, DATE)
      if (def.checks?.some((check) => /[ims]/.test(check._zod.def.pattern?.flags ?? ''))) {
        delete jsonSchema.pattern
        delete jsonSchema.allOf
      }
      // This getter calls the function of a generated default, which would register a new version at every start.
      if (!isDeepStrictEqual(def.defaultValue, def.defaultValue)) delete jsonSchema.default
    },
  },
  valibot: {
    errorMode: 'ignore',
    overrideSchema({ valibotSchema, jsonSchema }: { valibotSchema: Node; jsonSchema: Node }) {
      if (valibotSchema.type === 'date') return { ...DATE }
      if (typeof valibotSchema.default === 'function') return { ...jsonSchema, default: undefined }
      return valibotSchema.type === 'loose_object' ? { ...jsonSchema, additionalProperties: true } : undefined
    },
    overrideAction: ({
      valibotAction,
      jsonSchema,
      errors,
    }: {
      valibotAction: Node
      jsonSchema: Node
      errors?: unknown
    }) => (errors !== undefined && valibotAction.type === 'regex' ? { ...jsonSchema, pattern: undefined } : undefined),
  },
  arktype: { fallback: { date: () => ({ ...DATE }), default: ({ base }: { base: Node }) => base } },
}

/** Returns the JSON Schema of a validator's input, as its library converts it by default. */
export function convertValidator(validator: object, options?: object): object {
  const { vendor, jsonSchema } = (validator as Convertible)['~standard']
  if (jsonSchema !== undefined)
    return jsonSchema.input({ target: 'draft-07', ...(options && { libraryOptions: options }) })
  const advice =
    vendor === 'valibot'
      ? 'wrap it in toStandardJsonSchema of @valibot/to-json-schema'
      : 'use zod 4.2 or later (not zod/v3 or zod/mini), or another library with Standard JSON Schema'
  throw new TypeError(
    `this ${vendor} schema cannot be converted to a JSON Schema for the registry: ${advice}. Without a registry, json({ schema }) of @ottla/client accepts it`,
  )
}

/**
 * Returns the JSON Schema of the records that a serde writes if it runs the validator. They have no undeclared properties,
 * so its objects are closed. A registry lets only a closed object gain a property.
 */
export function describeValidated(validator: object): object {
  const { vendor = '' } = (validator as Convertible)['~standard']
  const schema = JSON.parse(JSON.stringify(convertValidator(validator, libraryOptions[vendor]))) as Node
  const parts = listParts(schema)
  // Each member of an intersection must allow the properties of the others.
  const open = new Set(
    parts.flatMap(({ allOf }) => (Array.isArray(allOf) && allOf.length > 1 ? allOf.flatMap(listParts) : [])),
  )
  if ([...open].some(({ $ref }) => $ref !== undefined)) return schema
  for (const part of parts) {
    if (part.properties !== undefined && !open.has(part)) part.additionalProperties ??= false
    // Such a default is nearly always the current time.
    if (part.format === DATE.format) delete part.default
  }
  return schema
}

function listParts(schema: unknown): Node[] {
  if (typeof schema !== 'object' || schema === null) return []
  const node = schema as Node
  const named = ['properties', 'patternProperties', 'definitions', '$defs'].flatMap((name) =>
    Object.values(node[name] ?? {}),
  )
  const others = ['items', 'additionalItems', 'additionalProperties', 'anyOf', 'oneOf', 'allOf'].flatMap(
    (name) => node[name],
  )
  return [node, ...[...named, ...others].flatMap(listParts)]
}
