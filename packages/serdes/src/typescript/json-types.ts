import { isJsonObject, type Json, JsonNumber, type JsonObject, stringifyJson } from '@ottla/java-compat/json'
import { type Documents, type Place, schemaError, type Target } from '../json-schema/documents.ts'
import {
  bracketed,
  capitalized,
  comment,
  literal,
  type Member,
  objectType,
  type TypeModule,
  union,
} from './type-module.ts'

/**
 * Generates the TypeScript types of a JSON Schema's valid values. Constraints that types cannot express, such as
 * patterns, are ignored.
 */
export class JsonTypes {
  readonly #module: TypeModule
  readonly #documents: Documents

  constructor(module: TypeModule, documents: Documents) {
    this.#module = module
    this.#documents = documents
  }

  /**
   * Declares the TypeScript type for a JSON Schema and returns its name. The name comes from the schema's `title`, or
   * else from the name of the schema's source.
   */
  add({ json, place }: Target, sourceName: string): string {
    const title = isJsonObject(json) ? json.get('title') : undefined
    return this.#named({ json, place }, [typeof title === 'string' ? title : '', sourceName])
  }

  #named({ json, place }: Target, names: readonly string[]): string {
    return this.#module.name(json, names.map(capitalized), (name) => {
      const doc = isJsonObject(json) ? json.get('description') : undefined
      const type = this.#type(json, place)
      const isInterface = type.startsWith('{') && bracketed(type) === type && !type.endsWith(']')
      return `${comment(asString(doc))}export ${isInterface ? `interface ${name}` : `type ${name} =`} ${type}`
    })
  }

  #type(json: Json, outer: Place): string {
    if (json === false) return 'never'
    if (!isJsonObject(json)) return 'unknown'
    const place = this.#documents.enter(json, outer)
    const parts: string[] = []
    const reference = json.get('$ref')
    if (typeof reference === 'string') {
      parts.push(this.#reference(reference, place))
      // Before draft 2019-09, keywords next to a reference are ignored.
      if (place.draft < 2019) return parts[0]!
    }
    const own = this.#ownType(json, place)
    if (own !== 'unknown') parts.push(own)
    for (const branch of listOf(json.get('allOf'))) parts.push(this.#type(branch, place))
    for (const keyword of ['anyOf', 'oneOf']) {
      const branches = listOf(json.get(keyword))
      if (branches.length > 0) parts.push(union(branches.map((branch) => this.#type(branch, place))))
    }
    const each = [...new Set(parts)].filter((part) => part !== 'unknown')
    if (each.length === 0) return 'unknown'
    if (each.length === 1) return each[0]!
    // A branch without a `type` is taken for an object, which would exclude the null that this schema allows.
    const isNullable = json.get('nullable') === true || listOf(json.get('type')).includes('null')
    return `${each.map(bracketed).join(' & ')}${isNullable ? ' | null' : ''}`
  }

  #reference(reference: string, place: Place): string {
    const target = this.#documents.find(reference, place)
    if (target === undefined) return 'unknown'
    const title = isJsonObject(target.json) ? asString(target.json.get('title')) : undefined
    const [file = '', fragment = ''] = reference.split('#')
    const last = (fragment === '' ? file.replace(/\.json$/, '') : fragment).split('/').at(-1) ?? ''
    return this.#named(target, [fragment === '' ? (title ?? last) : last, title ?? ''])
  }

  /** Generates the type from a schema's own keywords, excluding combinators such as `allOf`. */
  #ownType(json: JsonObject, place: Place): string {
    if (json.has('const') && place.draft >= 6) return literalType(json.get('const')!)
    const values = json.get('enum')
    if (Array.isArray(values)) return union((values as readonly Json[]).map(literalType))
    const given = json.get('type')
    const types = typeof given === 'string' ? [given] : listOf(given).filter((one) => typeof one === 'string')
    if (types.length === 0 && ['properties', 'required', 'patternProperties'].some((key) => json.has(key))) {
      types.push('object')
    }
    if (types.length === 0 && ['items', 'prefixItems'].some((key) => json.has(key))) types.push('array')
    if (types.length === 0) return 'unknown'
    if (json.get('nullable') === true) types.push('null')
    return union(
      types.map((type) => {
        if (type === 'object') return this.#object(json, place)
        if (type === 'array') return this.#array(json, place)
        if (type === 'integer') return 'number'
        if (['null', 'boolean', 'string', 'number'].includes(type)) return type
        throw schemaError(place, `${JSON.stringify(type)} is not a type of JSON Schema`)
      }),
    )
  }

  #object(json: JsonObject, place: Place): string {
    const properties = json.get('properties')
    const named = isJsonObject(properties) ? properties : new Map<string, Json>()
    const required = new Set(listOf(json.get('required')).filter((name) => typeof name === 'string'))
    const members: Member[] = [...named].map(([name, one]) => ({
      name,
      type: this.#type(one, place),
      isOptional: !required.has(name),
      doc: isJsonObject(one) && !one.has('$ref') ? asString(one.get('description')) : undefined,
    }))
    for (const name of required) if (!named.has(name)) members.push({ name, type: 'unknown' })
    const others = this.#others(json, place)
    if (others === undefined) return objectType(members)
    // Declared properties may differ from the additional ones, so a shared index signature must be `unknown`.
    if (members.length === 0) return `{ [key: string]: ${others} }`
    return objectType(members, { isOpen: true })
  }

  /** Returns the type of undeclared properties, or `undefined` if no index signature is needed. */
  #others(json: JsonObject, place: Place): string | undefined {
    const patterns = json.get('patternProperties')
    const rest = json.get('additionalProperties')
    const schemas = [...(isJsonObject(patterns) ? patterns.values() : []), ...(rest === undefined ? [] : [rest])]
    if (schemas.length === 0) return json.has('properties') || json.has('required') ? undefined : 'unknown'
    const types = schemas.filter((one) => one !== false).map((one) => this.#type(one, place))
    if (isJsonObject(patterns) && rest === undefined) types.push('unknown')
    return types.length === 0 ? (json.has('properties') ? undefined : 'never') : union(types)
  }

  #array(json: JsonObject, place: Place): string {
    const items = json.get('items')
    const first = listOf(Array.isArray(items) ? items : place.draft >= 2020 ? json.get('prefixItems') : undefined)
    const rest = Array.isArray(items) ? json.get('additionalItems') : items
    const restType = rest === undefined ? 'unknown' : this.#type(rest, place)
    const many = `${bracketed(restType)}[]`
    if (first.length === 0) return many
    const least = json.get('minItems')
    const count = least instanceof JsonNumber ? Number(least.text) : 0
    const each = first.map((one, index) => `${bracketed(this.#type(one, place))}${index < count ? '' : '?'}`)
    return `[${[...each, ...(restType === 'never' ? [] : [`...${many}`])].join(', ')}]`
  }
}

function listOf(json: Json | undefined): Json[] {
  return Array.isArray(json) ? [...(json as readonly Json[])] : []
}

function asString(json: Json | undefined): string | undefined {
  return typeof json === 'string' ? json : undefined
}

function literalType(value: Json): string {
  if (typeof value === 'string') return literal(value)
  if (value instanceof JsonNumber) return Number.isFinite(Number(value.text)) ? String(Number(value.text)) : 'number'
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(literalType).join(', ')}]`
  if (!isJsonObject(value)) return stringifyJson(value)
  return objectType([...value].map(([name, one]) => ({ name, type: literalType(one) })))
}
