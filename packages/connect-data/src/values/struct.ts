import { shareClass } from '../shared-class.ts'
import type { ConnectSchema } from './schema.ts'
import { type ConnectValue, setOwn } from './value.ts'

const ownSchema = Symbol.for('@ottla/connect/schema')

/**
 * A struct value that carries its own schema. A plain object is enough if a schema accompanies the value. Use Struct
 * inside schemaless data, where a plain object is treated as a map.
 *
 * @example
 * ```ts
 * import { type ConnectHeader, Struct, schemas } from '@ottla/connect'
 *
 * const point = schemas.struct({ x: schemas.int32(), y: schemas.int32() })
 *
 * export const header: ConnectHeader = { key: 'position', schema: null, value: new Struct(point, { x: 1, y: 2 }) }
 * ```
 */
export class Struct {
  static {
    shareClass(Struct, 'Struct')
  }

  readonly [name: string]: ConnectValue

  constructor(schema: ConnectSchema, values: Readonly<Record<string, ConnectValue>>) {
    Object.defineProperty(this, ownSchema, { value: schema })
    for (const { name } of schema.fields ?? []) setOwn(this, name, values[name] ?? null)
  }
}

/** Returns the schema that a Struct carries, or undefined for any other object. */
export function schemaOfStruct(value: object): ConnectSchema | undefined {
  return (value as { [ownSchema]?: ConnectSchema })[ownSchema]
}

/** Whether a value is a plain object or a Struct. */
export function isPlainObject(value: unknown): value is Readonly<Record<string, ConnectValue>> {
  if (typeof value !== 'object' || value === null) return false
  const prototype = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null || value instanceof Struct
}
