import { isDeepStrictEqual } from 'node:util'
import type { ConnectSchema, Field } from './schema.ts'

type MaybeSchema = ConnectSchema | null | undefined
/**
 * Pairs of structs that are being compared or are known to be equal. They terminate the comparison of recursive
 * structs.
 */
type Assumed = Map<readonly Field[], Set<readonly Field[]>>

/** Whether two schemas are structurally equal. */
export function isSameSchema(one: MaybeSchema, other: MaybeSchema): boolean {
  return one === other || isSame(one, other, new Map())
}

function isSame(one: MaybeSchema, other: MaybeSchema, assumed: Assumed): boolean {
  if (one === other) return true
  if (!one || !other) return !one && !other
  return (
    one.type === other.type &&
    (one.optional ?? false) === (other.optional ?? false) &&
    one.name === other.name &&
    one.version === other.version &&
    one.doc === other.doc &&
    isDeepStrictEqual(one.parameters ?? {}, other.parameters ?? {}) &&
    isDeepStrictEqual(one.default ?? null, other.default ?? null) &&
    isSame(one.keySchema, other.keySchema, assumed) &&
    isSame(one.valueSchema, other.valueSchema, assumed) &&
    haveSameFields(one, other, assumed)
  )
}

function haveSameFields(
  { fields: one = [] }: ConnectSchema,
  { fields: other = [] }: ConnectSchema,
  assumed: Assumed,
): boolean {
  if (one.length !== other.length) return false
  if (one.length === 0 || one === other || assumed.get(one)?.has(other)) return true
  assumed.set(one, (assumed.get(one) ?? new Set()).add(other))
  return one.every(
    (field, index) => field.name === other[index]!.name && isSame(field.schema, other[index]!.schema, assumed),
  )
}
