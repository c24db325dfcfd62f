/**
 * Support for recursive structs. Such a struct appears as several schema objects, for example with and without
 * `optional`. They all share one `fields` array, so that array identifies the struct.
 */
import { DataError } from '../errors.ts'
import { type ConnectSchema, type Field, structOf } from './schema.ts'

/** The nesting limit for recursive data. JSON has the same limit. */
const NESTING_MAX = 1_000

/**
 * Returns the shared `fields` array for an Avro, JSON Schema or Protobuf type. A recursive call from `make` receives
 * the array before it is filled.
 */
export function sharedFields<Type>(
  known: Map<Type, Field[]>,
  type: Type,
  make: () => readonly Field[],
): readonly Field[] {
  let fields = known.get(type)
  if (fields === undefined) {
    fields = []
    known.set(type, fields)
    for (const field of structOf(make()).fields!) fields.push(field)
  }
  return fields
}

/**
 * Returns the `fields` array of each struct that is reached again from inside itself. The set is empty unless the
 * schema is recursive.
 */
export function recursiveStructs(schema: ConnectSchema): Set<readonly Field[]> {
  const found = new Set<readonly Field[]>()
  const isOpen = new Map<readonly Field[], boolean>()
  const visit = (part: ConnectSchema | null | undefined): void => {
    if (!part) return
    visit(part.keySchema)
    visit(part.valueSchema)
    const { fields } = part
    if (fields === undefined) return
    if (isOpen.get(fields)) found.add(fields)
    if (isOpen.has(fields)) return
    isOpen.set(fields, true)
    for (const field of fields) visit(field.schema)
    isOpen.set(fields, false)
  }
  visit(schema)
  return found
}

/** Returns the `fields` array of each struct in a schema. */
export function structsIn(schema: ConnectSchema | null | undefined, found = new Set<readonly Field[]>()) {
  if (!schema || found.has(schema.fields!)) return found
  if (schema.fields !== undefined) found.add(schema.fields)
  for (const part of partsOf(schema)) structsIn(part, found)
  return found
}

/** Counts a schema's parts as if each use of a struct repeated it, except within itself. */
export function expandedSize(schema: ConnectSchema | null | undefined, sizes = new Map<unknown, number>()): number {
  if (!schema) return 0
  const key = schema.fields ?? schema
  if (!sizes.has(key)) {
    sizes.set(key, 1)
    sizes.set(
      key,
      partsOf(schema).reduce((sum, part) => sum + expandedSize(part, sizes), 1),
    )
  }
  return sizes.get(key)!
}

function partsOf({ keySchema, valueSchema, fields }: ConnectSchema) {
  return fields?.map(({ schema }) => schema) ?? [keySchema, valueSchema]
}

/**
 * Compiles and caches one reader or writer function for each combination of a serialization format's type and a Connect
 * struct schema.
 */
export class StructCompiler<Run extends (first: never, second: never) => unknown> {
  readonly #compiled = new WeakMap<object, WeakMap<object, Run>>()

  /**
   * Returns the compiled function. A recursive call from `make` receives a stub that forwards to it and limits the
   * nesting depth.
   */
  compile(type: object, schema: ConnectSchema, make: () => Run): Run {
    const key = schema.fields ?? schema
    const byType = this.#compiled.get(key) ?? new WeakMap<object, Run>()
    const known = byType.get(type)
    if (known !== undefined) return known
    let run: Run | undefined
    let depth = 0
    const forward = (first: never, second: never) => {
      if (run === undefined)
        throw new DataError(`the struct ${schema.name} cannot be used within its own schema or default`)
      if (depth >= NESTING_MAX) throw new DataError(`a struct is nested in itself more than ${NESTING_MAX} times`)
      depth += 1
      try {
        return run(first, second)
      } finally {
        depth -= 1
      }
    }
    this.#compiled.set(key, byType.set(type, forward as Run))
    try {
      run = make()
      byType.set(type, run)
      return run
    } finally {
      if (run === undefined) byType.delete(type)
    }
  }
}
