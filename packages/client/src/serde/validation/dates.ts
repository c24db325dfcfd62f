import { types } from 'node:util'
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
    const named = Array.from(result.issues).filter((issue) => reviveAt(root, issue, false, onCut))
    if (
      named.length === 0 &&
      Array.from(result.issues).filter((issue) => reviveAt(root, issue, true, onCut)).length === 0
    )
      return result
    return andThen(validateWithDates(root.value, validate, onCut, round + 1), (next) => {
      if (next.issues === undefined) return next
      if (named.length === 0) return result
      const failing = new Set(Array.from(next.issues, (issue) => pathOf(issue).join('.')))
      return { issues: [...named.filter((issue) => failing.has(pathOf(issue).join('.'))), ...next.issues] }
    })
  })
}

function reviveAt(root: Container, issue: Issue, isDeep: boolean, onCut?: OnCut): boolean {
  let parent = root
  let key: PropertyKey = 'value'
  for (const next of pathOf(issue)) {
    const child: unknown = parent[key]
    if (!isContainer(child) || !Object.hasOwn(child, next)) return false
    parent = child
    key = next
  }
  return revive(parent, key, isDeep, onCut)
}

function revive(parent: Container, key: PropertyKey, isDeep: boolean, onCut?: OnCut): boolean {
  const value = parent[key]
  if (isContainer(value))
    return isDeep && Object.keys(value).filter((member) => revive(value, member, true, onCut)).length > 0
  const day = typeof value === 'string' ? TIMESTAMP.exec(value)?.[1] : undefined
  // `Date` would read 30 February as a day in March.
  if (day === undefined || new Date(day).getUTCDate() !== Number(day.slice(-2))) return false
  if (BELOW_MILLISECONDS.test(value as string)) onCut?.()
  parent[key] = new Date(value as string)
  return true
}

/** Returns the path of a date that the validator keeps for the producer, but that a consumer would not get back. */
export function findLostDate(input: unknown, output: unknown, read: unknown): string[] | undefined {
  if (types.isDate(input)) {
    const isSame = (other: unknown) => types.isDate(other) && other.getTime() === input.getTime()
    return isSame(output) && !isSame(read) ? [] : undefined
  }
  if (!isContainer(input) || !isContainer(output)) return undefined
  for (const key of Object.keys(input)) {
    const path = findLostDate(input[key], output[key], Object(read)[key])
    if (path !== undefined) return [key, ...path]
  }
  return undefined
}
