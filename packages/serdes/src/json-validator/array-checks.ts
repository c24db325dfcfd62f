import { type Check, listOf, type Site } from './check.ts'
import { ValueSet } from './equality.ts'

/** The checks of the keywords for arrays. */
export function* arrayChecks(site: Site): Generator<Check> {
  const [max, min] = [site.number('maxItems'), site.number('minItems')]
  if (max !== undefined) {
    yield (value, run) =>
      !Array.isArray(value) || value.length <= max || run.fail(`must NOT have more than ${max} items`)
  }
  if (min !== undefined) {
    yield (value, run) =>
      !Array.isArray(value) || value.length >= min || run.fail(`must NOT have fewer than ${min} items`)
  }
  if (site.get('items') !== undefined || site.get('prefixItems', 2020) !== undefined) yield itemsCheck(site)
  const contains = site.get('contains', 6)
  if (contains !== undefined) yield containsCheck(site, site.compile(contains))
  if (site.get('uniqueItems') === true) yield uniqueCheck
}

function itemsCheck(site: Site): Check {
  const tuple = listOf(site.get('items'))
  const prefix = (tuple ?? listOf(site.get('prefixItems', 2020)) ?? []).map((json) => site.compile(json))
  const rest = site.get(tuple === undefined ? 'items' : 'additionalItems')
  const checkRest = rest === undefined ? undefined : site.compile(rest)
  return (value, run, evaluated) => {
    if (!Array.isArray(value)) return true
    if (rest === false && value.length > prefix.length)
      return run.fail(`must NOT have more than ${prefix.length} items`)
    for (let index = 0; index < value.length; index++) {
      const check = index < prefix.length ? prefix[index] : checkRest
      if (check === undefined) break
      run.spend(1)
      if (!check(value[index], run, undefined)) return run.failIn(index)
      evaluated?.add(index)
    }
    return true
  }
}

function containsCheck(site: Site, check: Check): Check {
  const min = site.number('minContains', 2019) ?? 1
  const max = site.number('maxContains', 2019) ?? Number.POSITIVE_INFINITY
  const marksItems = site.draft >= 2020
  return (value, run, evaluated) => {
    if (!Array.isArray(value)) return true
    run.spend(value.length)
    let count = 0
    for (const [index, item] of value.entries()) {
      if (!check(item, run, undefined)) continue
      count++
      if (marksItems) evaluated?.add(index)
    }
    if (count < min) return run.fail(`must contain at least ${min} valid item(s)`)
    return count <= max || run.fail(`must contain no more than ${max} valid item(s)`)
  }
}

const uniqueCheck: Check = (value, run) => {
  if (!Array.isArray(value) || value.length < 2) return true
  const seen = new ValueSet()
  const repeated = run.scan(value).findIndex((item) => !seen.add(item))
  return repeated < 0 || run.fail(`must NOT have duplicate items, but item ${repeated} repeats an earlier one`)
}
