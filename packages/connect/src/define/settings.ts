import { z } from 'zod'
import { type ConfigDef, type ConfigKey, type ConfigType, type Properties, parseConfig } from '../config/config-def.ts'

/** A connector's settings: zod schemas keyed by setting name. Each schema must have a description. */
export type SettingsShape = Readonly<Record<string, z.ZodType>>

/** The parsed settings for a SettingsShape, with defaults applied. */
export type SettingsOf<Shape extends SettingsShape> = { readonly [Name in keyof Shape]: z.output<Shape[Name]> }

/**
 * Metadata that a setting's schema can carry, as in `z.string().meta({ description: 'The password.', isSecret: true
 * })`.
 */
interface SettingMeta {
  readonly description?: string
  /** Hides the value in validation responses and logs. */
  readonly isSecret?: boolean
  readonly importance?: ConfigKey['importance']
  readonly group?: string
  readonly displayName?: string
}

interface InputSchema {
  readonly type?: string
  readonly default?: unknown
  readonly enum?: readonly unknown[]
  readonly minimum?: number
  readonly exclusiveMinimum?: number
  readonly maximum?: number
  readonly exclusiveMaximum?: number
}

/** Converts zod settings to the ConfigDef that Connect's REST API and consoles use. */
export function configOf(shape: SettingsShape): ConfigDef {
  return Object.fromEntries(Object.entries(shape).map(([name, schema]) => [name, keyOf(name, schema)]))
}

function keyOf(name: string, schema: z.ZodType): ConfigKey {
  const input = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as InputSchema
  const meta = (schema.meta() ?? {}) as SettingMeta
  const doc = meta.description ?? schema.description
  if (doc === undefined) throw new TypeError(`the setting ${name} has no description; add .describe('...')`)
  const isOptional = schema.safeParse(undefined).success
  const recommended = input.enum?.map(String)
  return {
    type: meta.isSecret ? 'PASSWORD' : typeOf(input),
    ...(isOptional && { default: input.default ?? null }),
    importance: meta.importance ?? (isOptional ? 'MEDIUM' : 'HIGH'),
    doc,
    check: (value: unknown) => problemOf(schema, value),
    ...(recommended !== undefined && { recommended }),
    ...(meta.group !== undefined && { group: meta.group }),
    ...(meta.displayName !== undefined && { displayName: meta.displayName }),
  }
}

const INT32 = 2 ** 31

function typeOf({ type, ...limits }: InputSchema): ConfigType {
  const minimum = limits.minimum ?? limits.exclusiveMinimum ?? -Infinity
  const maximum = limits.maximum ?? limits.exclusiveMaximum ?? Infinity
  switch (type) {
    case 'boolean':
      return 'BOOLEAN'
    case 'integer':
      return minimum >= -INT32 && maximum < INT32 ? 'INT' : 'LONG'
    case 'number':
      return 'DOUBLE'
    case 'array':
      return 'LIST'
    default:
      return 'STRING'
  }
}

function problemOf(schema: z.ZodType, value: unknown): string | undefined {
  const { success, error } = schema.safeParse(value ?? undefined)
  return success ? undefined : error!.issues.map(({ message }) => message).join('; ')
}

/** Parses settings with their zod schemas. Throws one ConfigError that lists all problems. */
export function parseSettings<Shape extends SettingsShape>(
  shape: Shape,
  config: ConfigDef,
  properties: Properties,
): SettingsOf<Shape> {
  const values = parseConfig(config, properties)
  const parsed = Object.entries(shape).map(([name, schema]) => [name, schema.parse(values[name] ?? undefined)])
  return Object.fromEntries(parsed) as SettingsOf<Shape>
}

/** Converts parsed settings back to strings for storage. */
export function propertiesOf(settings: Readonly<Record<string, unknown>>): Properties {
  const texts = Object.entries(settings)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([name, value]) => [name, Array.isArray(value) ? value.join(',') : String(value)])
  return Object.fromEntries(texts)
}
