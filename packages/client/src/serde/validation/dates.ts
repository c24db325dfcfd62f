import { isDeepStrictEqual, types } from 'node:util'
import {
  andThen,
  type Container,
  type Issue,
  isContainer,
  type Later,
  pathOf,
  type Validate,
  type Validation,
} from './standard-schema.ts'

const TIMESTAMP = /^((?:\d{4}|[+-]\d{6})-\d\d-\d\d)T\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/
const BELOW_MILLISECONDS = /\.\d{3}0*[1-9]/
/** Each round lets one more stage of a pipe see its dates. The limit also bounds the cost of an invalid record. */
const ROUNDS_MAX = 100
/** Each further name doubles the validations of an invalid record. */
const MIXED_NAMES_MAX = 5

/** Called for a timestamp that has more digits than its `Date`. */
type OnCut = () => void

/**
 * Validates parsed JSON, which has no dates. A timestamp that the validator rejects as a string is offered again as a
 * `Date`, so a field that is declared as a string stays one. The value is changed in place.
 */
export function validateWithDates(value: unknown, validate: Validate, onCut?: OnCut, round = 0): Later<Validation> {
  return andThen(validate(value), (result) => {
    if (result.issues === undefined || round === ROUNDS_MAX) return result
    const root = { value }
    // A union reports one issue for all of its members, so look inside only if no issue names a timestamp itself.
    const issues = Array.from(result.issues)
    const named = issues.filter((issue) => findTimestamps(root, issue, false).length > 0)
    const isDeep = named.length === 0
    const timestamps = (isDeep ? issues : named).flatMap((issue) => findTimestamps(root, issue, isDeep))
    if (timestamps.length === 0) return result
    revive(timestamps, () => true)
    const accept = (next: Validation) => {
      if (timestamps.some(({ parent, key, text }) => parent[key] !== text && BELOW_MILLISECONDS.test(text))) onCut?.()
      return next
    }
    return andThen(validateWithDates(root.value, validate, onCut, round + 1), (next) => {
      if (next.issues === undefined) return accept(next)
      if (isDeep) return andThen(trySubsets(root, timestamps, validate), (found) => (found ? accept(found) : result))
      const failing = new Set(Array.from(next.issues, (issue) => pathOf(issue).join('.')))
      return { issues: [...named.filter((issue) => failing.has(pathOf(issue).join('.'))), ...next.issues] }
    })
  })
}

interface Timestamp {
  readonly parent: Container
  readonly key: PropertyKey
  readonly text: string
  /** The name of its property, or of its array. */
  readonly name: PropertyKey
}

/** A member of a union can have both dates and timestamps that are strings, and its issue does not say which are which. */
function trySubsets(
  root: Container,
  timestamps: readonly Timestamp[],
  validate: Validate,
): Later<Validation | undefined> {
  const names = [...new Set(timestamps.map(({ name }) => name))]
  const attempt = (subset: number): Later<Validation | undefined> => {
    if (names.length > MIXED_NAMES_MAX || subset >= 2 ** names.length - 1) return undefined
    revive(timestamps, ({ name }) => (subset & (1 << names.indexOf(name))) !== 0)
    return andThen(validate(root.value), (result) => (result.issues === undefined ? result : attempt(subset + 1)))
  }
  return attempt(1)
}

function revive(timestamps: readonly Timestamp[], isDate: (timestamp: Timestamp) => boolean): void {
  for (const one of timestamps) one.parent[one.key] = isDate(one) ? new Date(one.text) : one.text
}

function findTimestamps(root: Container, issue: Issue, isDeep: boolean): Timestamp[] {
  let parent = root
  let key: PropertyKey = 'value'
  for (const next of pathOf(issue)) {
    const child: unknown = parent[key]
    if (!isContainer(child) || !Object.hasOwn(child, next)) return []
    parent = child
    key = next
  }
  return listTimestamps(parent, key, key, isDeep)
}

function listTimestamps(parent: Container, key: PropertyKey, name: PropertyKey, isDeep: boolean): Timestamp[] {
  const value = parent[key]
  if (isContainer(value)) {
    const members = isDeep ? Object.keys(value) : []
    return members.flatMap((member) => listTimestamps(value, member, Array.isArray(value) ? name : member, true))
  }
  const day = typeof value === 'string' ? TIMESTAMP.exec(value)?.[1] : undefined
  // `Date` would read 30 February as a day in March.
  if (day === undefined || new Date(day).getUTCDate() !== Number(day.slice(-2))) return []
  return [{ parent, key, name, text: value as string }]
}

/**
 * Returns the path of a date for which a consumer would get another result than the producer.
 *
 * @param again The producer's output of a second validation.
 */
export function findLostDate(input: unknown, output: unknown, read: unknown, again: unknown): string[] | undefined {
  if (types.isDate(input)) return isDeepStrictEqual(output, again) && !isDeepStrictEqual(output, read) ? [] : undefined
  if (!isContainer(input) || !isContainer(output)) return undefined
  for (const key of Object.keys(input)) {
    const path = findLostDate(input[key], output[key], Object(read)[key], Object(again)[key])
    if (path !== undefined) return [key, ...path]
  }
  return undefined
}
