import { acceptAll, allOf, type Check, type Evaluated, isRecord, listOf, type Run, type Site } from './check.ts'

/** The checks of the keywords that apply subschemas to the value itself. */
export function* logicChecks(site: Site): Generator<Check> {
  const branchesOf = (keyword: string) => listOf(site.get(keyword))?.map((json) => site.compile(json))
  const childOf = (keyword: string, since?: 7) => {
    const json = site.get(keyword, since)
    return json === undefined ? undefined : site.compile(json)
  }
  const [all, any, one] = [branchesOf('allOf'), branchesOf('anyOf'), branchesOf('oneOf')]
  if (all !== undefined) yield allOf(all)
  if (any !== undefined) yield alternativesCheck(any, 'anyOf')
  if (one !== undefined) yield alternativesCheck(one, 'oneOf')
  const excluded = childOf('not')
  if (excluded !== undefined) yield (value, run) => !excluded(value, run, undefined) || run.fail('must NOT be valid')
  const condition = childOf('if', 7)
  if (condition !== undefined) {
    const [then, otherwise] = [childOf('then') ?? acceptAll, childOf('else') ?? acceptAll]
    yield (value, run, evaluated) =>
      (attempt(condition, value, run, evaluated) ? then : otherwise)(value, run, evaluated)
  }
}

/**
 * Runs the check of a subschema that may fail without making the value invalid. The properties and items that it
 * evaluated are added to `evaluated` only if it succeeds.
 */
function attempt(check: Check, value: unknown, run: Run, evaluated: Evaluated | undefined): boolean {
  const fillCount = run.fills?.length ?? 0
  const own: Evaluated | undefined = evaluated && new Set()
  if (!check(value, run, own)) {
    run.fills?.splice(fillCount)
    return false
  }
  if (own !== undefined) for (const key of own) evaluated?.add(key)
  return true
}

function alternativesCheck(branches: readonly Check[], keyword: 'anyOf' | 'oneOf'): Check {
  const noMatch = `must match a schema in ${keyword}`
  return (value, run, evaluated) => {
    let matches = 0
    let path = ''
    let message = noMatch
    for (const branch of branches) {
      if (attempt(branch, value, run, evaluated)) {
        if (keyword === 'anyOf' && evaluated === undefined) return true
        if (++matches > 1 && keyword === 'oneOf') return run.fail('must match exactly one schema in oneOf')
      } else if (run.path.length > path.length) {
        // The branch that got furthest into the value is most likely the intended one.
        path = run.path
        message = run.message
      }
    }
    if (matches > 0) return true
    run.fail(message)
    run.path = path
    return false
  }
}

/** Adds `unevaluatedProperties` and `unevaluatedItems`, which apply to the members that `others` has not evaluated. */
export function withUnevaluated(site: Site, others: Check): Check {
  const [properties, items] = ['unevaluatedProperties', 'unevaluatedItems'].map((keyword) => {
    const json = site.get(keyword, 2019)
    return json === undefined ? undefined : site.compile(json)
  })
  if (properties === undefined && items === undefined) return others
  return (value, run, evaluated) => {
    const check = isRecord(value) ? properties : Array.isArray(value) ? items : undefined
    if (check === undefined) return others(value, run, evaluated)
    const own: Evaluated = new Set()
    if (!others(value, run, own)) return false
    for (const [key, member] of Array.isArray(value) ? value.entries() : Object.entries(value as object)) {
      run.spend(1)
      if (!own.has(key) && !check(member, run, undefined)) return run.failIn(key)
      evaluated?.add(key)
    }
    return true
  }
}
