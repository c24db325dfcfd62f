import { isJsonObject, type Json, stringifyJson } from '@ottla/java-compat/json'
import { type Check, isRecord, type JsonRecord, listOf, type Run, type Site } from './check.ts'
import { Pattern } from './pattern.ts'

/** The checks of the keywords for objects. They look at own properties only. */
export function* objectChecks(site: Site): Generator<Check> {
  const [max, min] = [site.number('maxProperties'), site.number('minProperties')]
  if (max !== undefined) {
    yield (value, run) =>
      !isRecord(value) || keysOf(value, run).length <= max || run.fail(`must NOT have more than ${max} properties`)
  }
  if (min !== undefined) {
    yield (value, run) =>
      !isRecord(value) || keysOf(value, run).length >= min || run.fail(`must NOT have fewer than ${min} properties`)
  }
  const names = site.get('propertyNames', 6)
  if (names !== undefined) yield namesCheck(site.compile(names))
  if (
    ['required', 'properties', 'patternProperties', 'additionalProperties'].some((keyword) => site.json.has(keyword))
  ) {
    yield membersCheck(site)
  }
  // `dependencies` was split in 2019-09, but schemas of later drafts still use it.
  for (const dependents of [
    site.get('dependencies'),
    site.get('dependentRequired', 2019),
    site.get('dependentSchemas', 2019),
  ]) {
    for (const [name, dependent] of entriesOf(dependents)) yield dependencyCheck(site, name, dependent)
  }
}

function requiredCheck(list: readonly Json[], messageOf: (name: string) => string, site?: Site): Check {
  const names = list.filter((name) => typeof name === 'string')
  const properties = site?.get('properties')
  return (value, run) => {
    if (!isRecord(value)) return true
    for (const name of names) {
      if (Object.hasOwn(value, name)) continue
      const fallback = run.fills && isJsonObject(properties) ? site?.findDefault(properties.get(name)) : undefined
      if (fallback === undefined) return run.fail(messageOf(name))
      // A plain assignment would change the prototype if the name is `__proto__`.
      const added = { [name]: run.scan(JSON.parse(stringifyJson(fallback))) }
      run.fills?.push(() => Object.defineProperties(value, Object.getOwnPropertyDescriptors(added)))
    }
    return true
  }
}

function namesCheck(check: Check): Check {
  return (value, run) => {
    if (!isRecord(value)) return true
    const invalid = keysOf(value, run).find((name) => !check(name, run, undefined))
    return invalid === undefined || run.fail(`has the property name '${invalid}', which ${run.message}`)
  }
}

function membersCheck(site: Site): Check {
  const required = new Set(listOf(site.get('required'))?.filter((name) => typeof name === 'string'))
  const checkRequired = requiredCheck([...required], (name) => `must have required property '${name}'`, site)
  const named = new Map(
    entriesOf(site.get('properties')).map(([name, json]) => [
      name,
      { name: interned(name), check: site.compile(json), requiredCount: Number(required.has(name)) },
    ]),
  )
  const patterns = entriesOf(site.get('patternProperties')).map(([source, json]) => ({
    pattern: new Pattern(source),
    check: site.compile(json),
  }))
  const additional = site.get('additionalProperties')
  const checkAdditional = additional === undefined ? undefined : site.compile(additional)
  // Most values list their properties in the order of the schema, which saves the lookups by name.
  const inOrder = [...named.values()]
  return (value, run, evaluated) => {
    if (!isRecord(value)) return true
    let requiredCount = 0
    let position = 0
    // Values come from JSON.parse or were checked to be plain objects, so they inherit nothing enumerable.
    for (const key in value) {
      run.spend(1)
      const guess = position < inOrder.length ? inOrder[position++] : undefined
      const property = guess?.name === key ? guess : named.get(key)
      let isDeclared = property !== undefined
      if (property !== undefined) {
        if (!property.check(value[key], run, undefined)) return run.failIn(key)
        requiredCount += property.requiredCount
      }
      for (let index = 0; index < patterns.length; index++) {
        const { pattern, check } = patterns[index]!
        if (!pattern.test(key)) continue
        if (!check(value[key], run, undefined)) return run.failIn(key)
        isDeclared = true
      }
      if (!isDeclared) {
        if (checkAdditional === undefined) continue
        if (additional === false) return run.fail(`must NOT have additional properties, but has '${key}'`)
        if (!checkAdditional(value[key], run, undefined)) return run.failIn(key)
      }
      evaluated?.add(key)
    }
    return requiredCount === required.size || checkRequired(value, run, undefined)
  }
}

function dependencyCheck(site: Site, name: string, dependent: Json): Check {
  const names = listOf(dependent)
  const check =
    names === undefined
      ? site.compile(dependent)
      : requiredCheck(names, (other) => `must have property '${other}' when property '${name}' is present`)
  return (value, run, evaluated) => !isRecord(value) || !Object.hasOwn(value, name) || check(value, run, evaluated)
}

function keysOf(value: JsonRecord, run: Run): string[] {
  const keys = Object.keys(value)
  run.spend(keys.length)
  return keys
}

function entriesOf(json: Json | undefined): [string, Json][] {
  return isJsonObject(json) ? [...json] : []
}

/** Returns V8's shared copy of a property name, which it compares by identity. */
function interned(name: string): string {
  return Object.keys({ [name]: true })[0]!
}
