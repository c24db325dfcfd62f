import { nullReplacedIn, type OnLoss } from '../loss.ts'
import type { ConnectSchema, Field } from './schema.ts'
import { isPlainObject } from './struct.ts'
import type { ConnectValue } from './value.ts'

/** In a struct that stands for a union, null marks the branches that are not chosen. */
const UNION = /^io\.confluent\.connect\.\w+\.(OneOf|Union)\b/

type Check = (value: ConnectValue) => void

/** Whether replacing a null in this field with its default changes the data. In a change event's `source`, null means the default. */
export function losesNull({ schema }: Field, struct: ConnectSchema): boolean {
  return (
    schema.optional === true && (schema.default ?? null) !== null && !struct.name?.startsWith('io.debezium.connector.')
  )
}

/** Returns a function that reports the nulls of a value which a writer replaces with defaults. */
export function watchNulls(onLoss: OnLoss): (schema: ConnectSchema | null, value: ConnectValue) => void {
  const checks = new WeakMap<ConnectSchema, Check | null>()
  return (schema, value) => {
    if (schema === null) return
    let check = checks.get(schema)
    if (check === undefined) {
      check = compileNullCheck(schema, onLoss) ?? null
      checks.set(schema, check)
    }
    check?.(value)
  }
}

/** Returns undefined for most schemas, because they have no field that loses its null. */
function compileNullCheck(
  schema: ConnectSchema | null | undefined,
  onLoss: OnLoss,
  known = new Map<readonly Field[], Check | undefined>(),
): Check | undefined {
  if (!schema) return undefined
  const { fields } = schema
  if (fields === undefined) {
    const check = compileNullCheck(schema.valueSchema, onLoss, known)
    return (
      check &&
      ((value) => {
        for (const item of value instanceof Map ? value.values() : Object.values(value ?? {})) check(item)
      })
    )
  }
  if (known.has(fields)) return known.get(fields)
  const parts: { readonly name: string; readonly check: Check }[] = []
  const checkStruct: Check = (value) => {
    if (isPlainObject(value)) for (const { name, check } of parts) check(value[name])
  }
  known.set(fields, checkStruct)
  for (const field of fields) {
    const { name } = field
    if (losesNull(field, schema) && !UNION.test(schema.name ?? '')) {
      const loss = nullReplacedIn(name)
      parts.push({ name, check: (value) => void (value === null && onLoss(loss)) })
    }
    const check = compileNullCheck(field.schema, onLoss, known)
    if (check !== undefined) parts.push({ name, check })
  }
  if (parts.length === 0) known.set(fields, undefined)
  return known.get(fields)
}
