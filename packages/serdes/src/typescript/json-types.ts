import { isJsonObject, type Json, JsonNumber, type JsonObject, stringifyJson } from '@ottla/java-compat/json'
import type { Documents, Place, Target } from '../json-schema/documents.ts'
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

/** What the serde of JSON Schema gives and takes for valid values. What types cannot say, such as a pattern, is left out. */
export class JsonTypes {
  readonly #module: TypeModule
  readonly #documents: Documents

  constructor(module: TypeModule, documents: Documents) {
    this.#module = module
    this.#documents = documents
  }

  /** The name of a schema's type: its title, or that of its source. */
  add({ json, place }: Target, sourceName: string): string {
    const title = isJsonObject(json) ? json.get('title') : undefined
    return this.#named({ json, place }, [typeof title === 'string' ? title : '', sourceName])
  }

  #named({ json, place }: Target, names: readonly string[]): string {
    return this.#module.name(json, names.map(capitalized), (name) => {
      const doc = isJsonObject(json) ? json.get('description') : undefined
      const type = this.#type(json, place)
      const isInterface = type.startsWith('{') && bracketed(type) === type && !type.endsWith(']')
      return `${comment(textOf(doc))}export ${isInterface ? `interface ${name}` : `type ${name} =`} ${type}`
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
      // Before 2019, nothing beside a reference counts.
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
    return each.length === 1 ? each[0]! : each.map(bracketed).join(' & ')
  }

  #reference(reference: string, place: Place): string {
    const target = this.#documents.find(reference, place)
    if (target === undefined) return 'unknown'
    const title = isJsonObject(target.json) ? textOf(target.json.get('title')) : undefined
    const [file = '', fragment = ''] = reference.split('#')
    const last = (fragment === '' ? file.replace(/\.json$/, '') : fragment).split('/').at(-1) ?? ''
    return this.#named(target, [fragment === '' ? (title ?? last) : last, title ?? ''])
  }

  /** What the keywords beside `allOf` and the like say. */
  #ownType(json: JsonObject, place: Place): string {
    if (json.has('const')) return literalType(json.get('const')!)
    const values = json.get('enum')
    if (Array.isArray(values)) return union((values as readonly Json[]).map(literalType))
    const given = json.get('type')
    const types = typeof given === 'string' ? [given] : listOf(given).filter((one) => typeof one === 'string')
    if (types.length === 0 && ['properties', 'required', 'patternProperties'].some((key) => json.has(key))) {
      types.push('object')
    }
    if (types.length === 0 && ['items', 'prefixItems'].some((key) => json.has(key))) types.push('array')
    if (types.length === 0) return 'unknown'
    return union(
      types.map((type) => {
        if (type === 'object') return this.#object(json, place)
        if (type === 'array') return this.#array(json, place)
        return type === 'integer' ? 'number' : type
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
      doc: isJsonObject(one) && !one.has('$ref') ? textOf(one.get('description')) : undefined,
    }))
    for (const name of required) if (!named.has(name)) members.push({ name, type: 'unknown' })
    const others = this.#others(json, place)
    if (others === undefined) return objectType(members)
    // A named property need not be what the others are, so only `unknown` goes for all.
    if (members.length === 0) return `{ [key: string]: ${others} }`
    return objectType([...members, { name: INDEX, type: 'unknown' }]).replace(`'${INDEX}'`, '[key: string]')
  }

  /** Properties without a name of their own; `undefined` where the schema says nothing of them. */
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
    const first = listOf(Array.isArray(items) ? items : json.get('prefixItems'))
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

/** Stands for the index among the members, until they are printed. */
const INDEX = '[key: string]'

function listOf(json: Json | undefined): Json[] {
  return Array.isArray(json) ? [...(json as readonly Json[])] : []
}

function textOf(json: Json | undefined): string | undefined {
  return typeof json === 'string' ? json : undefined
}

function literalType(value: Json): string {
  if (typeof value === 'string') return literal(value)
  if (value instanceof JsonNumber) return String(Number(value.text))
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(literalType).join(', ')}]`
  if (!isJsonObject(value)) return stringifyJson(value)
  return objectType([...value].map(([name, one]) => ({ name, type: literalType(one) })))
}
