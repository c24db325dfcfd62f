import { isDeepStrictEqual } from 'node:util'
import { millisecondsOf } from '@ottla/connect'

export type Step = 'read' | 'reject' | 'rewrite' | 'copy' | 'copy with default settings'

/** A step of a case that failed, or one part of its result that differs. */
export interface Difference {
  readonly step: Step
  readonly path: readonly string[]
  readonly error?: Error
  readonly expected?: unknown
  readonly actual?: unknown
  /** The objects of which `expected` and `actual` are properties. */
  readonly parents?: { readonly expected: Members; readonly actual: Members }
}

type Members = Readonly<Record<string, unknown>>

/** Lists the innermost parts in which two values differ. Prototypes do not count, because proto2 messages each have their own. */
export function findDifferences(
  expected: unknown,
  actual: unknown,
  place: Pick<Difference, 'path' | 'parents'> = { path: [] },
): Omit<Difference, 'step'>[] {
  if (expected instanceof Date && actual instanceof Date)
    return findDifferences(millisecondsOf(expected), millisecondsOf(actual), place)
  if (expected instanceof Map && actual instanceof Map) return findDifferences([...expected], [...actual], place)
  if (!hasMembers(expected) || !hasMembers(actual) || Array.isArray(expected) !== Array.isArray(actual))
    return isDeepStrictEqual(expected, actual) ? [] : [{ ...place, expected, actual }]
  const own = (value: Members, name: string) => (Object.hasOwn(value, name) ? value[name] : undefined)
  return [...new Set([...Object.keys(expected), ...Object.keys(actual)])].flatMap((name) =>
    findDifferences(own(expected, name), own(actual, name), {
      path: [...place.path, name],
      parents: { expected, actual },
    }),
  )
}

function hasMembers(value: unknown): value is Members {
  return typeof value === 'object' && value !== null && ![Uint8Array, Date, Map].some((type) => value instanceof type)
}
