import { isJsonObject, type Json, JsonNumber, type JsonObject } from '@ottla/java-compat/json'
import { parseJson } from '../json.ts'
import { type Documents, draftOfUri, type Place, type Target } from '../json-schema/documents.ts'
import { arrayChecks } from './array-checks.ts'
import { acceptAll, allOf, type Check, type Evaluated, Run, type Site } from './check.ts'
import { logicChecks, withUnevaluated } from './logic-checks.ts'
import { metaSchemaOf } from './meta-schema.ts'
import { objectChecks } from './object-checks.ts'
import { type Formats, scalarChecks } from './scalar-checks.ts'

/** Returns a description of why a value is invalid, or `undefined` if it is valid. */
export type Validate = (value: unknown) => string | undefined

/** The limit on nested schema applications. Each takes a few stack frames. */
const DEPTH_MAX = 1000
/** The limit on references followed per validation, because references can double the work at every level. */
const REFERENCES_MAX = 10_000_000

const rejectAll: Check = (_value, run) => run.fail('must NOT be present')

/** The target of a reference. It is compiled after the schema that refers to it, so that chains do not recurse. */
interface Link {
  check: Check
  readonly target: Target
  /** The URI of the schema resource that contains the target. */
  readonly base: string
}

/** Compiles JSON Schemas of drafts 4 to 2020-12 to closures. No part of a schema becomes code. */
export class Validator {
  readonly #documents: Documents
  readonly #formats: Formats | undefined
  readonly #links = new Map<Json, Link>()
  readonly #pending: Link[] = []
  /**
   * The checks compiled so far, keyed by schema object. They are kept because a reference may point to a subschema that
   * is already compiled.
   */
  readonly #compiled = new Map<JsonObject, Check>()
  /**
   * The compiled checks that follow a schema reference such as `$ref`. Only these checks can nest deeper than the
   * schema document does, so only they track the nesting depth.
   */
  readonly #referring = new Set<Check>()

  constructor(documents: Documents, formats?: Formats) {
    this.#documents = documents
    this.#formats = formats
  }

  /** Compiles a validator. It throws a `RangeError` if a value exceeds a limit before its validity is known. */
  compile(target: Target): Validate {
    const link = this.#compileNow(target)
    return (value) => {
      const run = new Run(value, link.base)
      return link.check(value, run, undefined) ? undefined : `${run.path || 'the value'} ${run.message}`
    }
  }

  /** Compiles a function that adds the defaults of a value's missing required properties, if nothing else is wrong. */
  compileDefaults(target: Target): (value: unknown) => void {
    const link = this.#compileNow(target)
    return (value) => {
      const run = new Run(value, link.base)
      run.fills = []
      if (link.check(value, run, undefined)) for (const fill of run.fills) fill()
    }
  }

  #findDefault(json: Json | undefined, place: Place, depth = 0): Json | undefined {
    if (!isJsonObject(json) || depth > DEPTH_MAX) return undefined
    const reference = json.get('$ref')
    if (json.has('default') || typeof reference !== 'string') return json.get('default')
    const target = this.#documents.findFrom(json, place, reference)
    return target && this.#findDefault(target.json, target.place, depth + 1)
  }

  #compileNow(target: Target): Link {
    const link = this.#link(target)
    for (let next = this.#pending.pop(); next !== undefined; next = this.#pending.pop()) {
      next.check = this.#schema(next.target.json, next.target.place)
    }
    return link
  }

  #link(target: Target): Link {
    const { json, place } = target
    let link = this.#links.get(json)
    if (link === undefined) {
      const { base } = isJsonObject(json) ? this.#documents.enter(json, place) : place
      link = { check: (_value, run) => run.fail('cannot be checked, because its schema is not valid'), target, base }
      this.#links.set(json, link)
      this.#pending.push(link)
    }
    return link
  }

  #schema(json: Json, outer: Place): Check {
    if (!isJsonObject(json)) return json === false ? rejectAll : acceptAll
    let check = this.#compiled.get(json)
    if (check === undefined) {
      check = this.#keywords(json, outer)
      this.#compiled.set(json, check)
    }
    return check
  }

  #keywords(json: JsonObject, outer: Place): Check {
    const place = this.#documents.enter(json, outer)
    const { draft } = place
    let hasReferences = false
    const get: Site['get'] = (keyword, since = 4) => (draft < since ? undefined : json.get(keyword))
    const site: Site = {
      json,
      draft,
      get,
      number: (keyword, since) => {
        const value = get(keyword, since)
        return value instanceof JsonNumber ? Number(value.text) : undefined
      },
      findDefault: (subschema) => this.#findDefault(subschema, place),
      compile: (subschema) => {
        const check = this.#schema(subschema, place)
        hasReferences ||= this.#referring.has(check)
        return check
      },
    }
    const references = [...this.#references(site, outer)]
    // Up to draft 7, keywords next to a reference are ignored.
    const checks =
      draft <= 7 && references.length > 0
        ? references
        : [
            ...scalarChecks(site, this.#formats),
            ...references,
            ...objectChecks(site),
            ...arrayChecks(site),
            ...logicChecks(site),
          ]
    const own = checks === references ? allOf(checks) : withUnevaluated(site, allOf(checks))
    const scoped = place.base === outer.base ? own : inScope(place.base, own)
    if (!hasReferences && references.length === 0) return scoped
    const guarded = withinDepth(scoped)
    this.#referring.add(guarded)
    return guarded
  }

  *#references({ json, get }: Site, outer: Place): Generator<Check> {
    for (const [keyword, since] of [
      ['$ref', 4],
      ['$recursiveRef', 2019],
      ['$dynamicRef', 2019],
    ] as const) {
      const reference = get(keyword, since)
      if (typeof reference !== 'string') continue
      const target = this.#documents.findFrom(json, outer, reference) ?? this.#metaSchema(reference)
      const link = this.#link(target)
      const override = keyword === '$ref' ? undefined : this.#overrideFinder(keyword, reference, target.json)
      if (override === undefined) yield (value, run, evaluated) => follow(link, value, run, evaluated)
      else yield (value, run, evaluated) => follow(override(run) ?? link, value, run, evaluated)
    }
  }

  /**
   * Resolves a dynamic reference. If its static target has the matching anchor, the reference points to the outermost
   * schema resource with that anchor that the validation has entered.
   */
  #overrideFinder(keyword: string, reference: string, initial: Json): ((run: Run) => Link | undefined) | undefined {
    const name = reference.split('#')[1] ?? ''
    const isRecursive = keyword === '$recursiveRef'
    const hasAnchor = (json: Json) =>
      isJsonObject(json) && (isRecursive ? json.get('$recursiveAnchor') === true : json.get('$dynamicAnchor') === name)
    if (!hasAnchor(initial)) return undefined
    return ({ scope }) => {
      for (const base of scope) {
        const target = this.#documents.at(isRecursive ? base : `${base}#${name}`)
        if (target !== undefined && hasAnchor(target.json)) return this.#compileNow(target)
      }
      return undefined
    }
  }

  /**
   * Resolves a reference to a meta-schema. A reference to a fragment of a meta-schema accepts every value, because the
   * simplified meta-schema used here is structured differently from the official one.
   */
  #metaSchema(reference: string): Target {
    const draft = draftOfUri(reference)
    const name = `ottla:meta-schema/${draft}`
    return this.#documents.at(name) ?? this.#documents.add(name, draft === undefined || parseJson(metaSchemaOf(draft)))
  }
}

function follow(link: Link, value: unknown, run: Run, evaluated: Evaluated | undefined): boolean {
  if (++run.references > REFERENCES_MAX) {
    throw new RangeError(`validating the value follows more than ${REFERENCES_MAX} references`)
  }
  if (run.scope.at(-1) === link.base) return link.check(value, run, evaluated)
  run.scope.push(link.base)
  const isValid = link.check(value, run, evaluated)
  run.scope.pop()
  return isValid
}

function inScope(base: string, check: Check): Check {
  return (value, run, evaluated) => {
    run.scope.push(base)
    const isValid = check(value, run, evaluated)
    run.scope.pop()
    return isValid
  }
}

function withinDepth(check: Check): Check {
  return (value, run, evaluated) => {
    if (++run.depth > DEPTH_MAX) {
      throw new RangeError(
        `validating the value nests more than ${DEPTH_MAX} schemas; the value is too deep, or the schema refers to itself without end`,
      )
    }
    const isValid = check(value, run, evaluated)
    run.depth--
    return isValid
  }
}
