import { isJsonObject, type Json, JsonNumber, type JsonObject, stringifyJson } from '@ottla/java-compat/json'
import { pushAll } from '@ottla/platform'
import { isReasonable } from './decimal.ts'
import { type Documents, escaped, type Place, schemaError } from './documents.ts'
import {
  ANY,
  type ArrayNode,
  type Branch,
  type Criterion,
  NEVER,
  NO_NOTES,
  type Notes,
  type ObjectNode,
  type ReferenceNode,
  type ResolvedNode,
  type Rest,
  type SchemaNode,
} from './node.ts'
import { ValueTexts, valueText } from './value-text.ts'

const typeNames = ['null', 'boolean', 'string', 'number', 'integer', 'array', 'object'] as const
type TypeName = (typeof typeNames)[number]

/** The keywords that imply a type in a schema without `type`. */
const keywordsOf = {
  array: [
    'items',
    'prefixItems',
    'additionalItems',
    'unevaluatedItems',
    'minItems',
    'maxItems',
    'uniqueItems',
    'contains',
  ],
  object: [
    ...['properties', 'required', 'minProperties', 'maxProperties', 'dependencies', 'patternProperties'],
    ...['additionalProperties', 'propertyNames', 'unevaluatedProperties', 'dependentRequired', 'dependentSchemas'],
  ],
  number: ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'],
  string: ['minLength', 'maxLength', 'pattern', 'format'],
} as const

/** Parses a JSON Schema and its references into a graph of constraints. */
export class JsonSchemaParser {
  readonly #documents: Documents
  /** The parsed nodes by JSON object, so that each is parsed once and recursion terminates. */
  readonly #parsed = new Map<JsonObject, SchemaNode>()
  readonly #texts = new ValueTexts()
  readonly #references: { readonly node: ReferenceNode; readonly find: () => SchemaNode }[] = []

  constructor(documents: Documents) {
    this.#documents = documents
  }

  parse(json: Json, place: Place): ResolvedNode {
    const node: ReferenceNode = { kind: 'reference', target: ANY }
    this.#references.push({ node, find: () => this.#node(json, place) })
    // References are resolved from a queue, which may grow meanwhile, because a chain of them could overflow the stack.
    for (let index = 0; index < this.#references.length; index++) {
      const { node, find } = this.#references[index]!
      node.target = find()
    }
    for (const { node } of this.#references) this.#shorten(node, place)
    return node.target as ResolvedNode
  }

  /** Points each reference in a chain directly at the chain's final schema. */
  #shorten(first: ReferenceNode, place: Place): void {
    const chain = new Set<ReferenceNode>()
    let node: SchemaNode = first
    while (node.kind === 'reference') {
      if (chain.has(node)) throw schemaError(place, 'a "$ref" refers only to itself')
      chain.add(node)
      node = node.target
    }
    for (const one of chain) one.target = node
  }

  #node(json: Json, outer: Place): SchemaNode {
    if (json === true) return ANY
    if (json === false) return NEVER
    if (!isJsonObject(json))
      throw schemaError(outer, `${stringifyJson(json)} is not a schema; use an object, true or false`)
    const known = this.#parsed.get(json)
    if (known !== undefined) return known
    // While this object is being parsed, it can be reached again only through a reference, which is deferred.
    const node = this.#object(json, outer)
    this.#parsed.set(json, node)
    return node
  }

  #object(json: JsonObject, outer: Place): SchemaNode {
    const place = this.#documents.enter(json, outer)
    const notes = notesOf(json, place)
    const reference = this.#reference(json, outer)
    if (reference !== undefined && place.draft <= 7) return reference
    const parts = [...(reference === undefined ? [] : [reference]), ...this.#parts(json, place)]
    const [only] = parts
    if (only === undefined) return notes === NO_NOTES ? ANY : { kind: 'any', notes }
    if (parts.length > 1) return { kind: 'combined', notes, criterion: 'allOf', branches: branchesOf(parts) }
    return only.kind === 'reference' ? only : { ...only, notes }
  }

  #reference(json: JsonObject, outer: Place): ReferenceNode | undefined {
    const keyword = ['$ref', '$dynamicRef', '$recursiveRef'].find((one) => json.has(one))
    if (keyword === undefined) return undefined
    const reference = json.get(keyword)
    if (typeof reference !== 'string')
      throw schemaError(outer, `"${keyword}" has to be the address of a schema, in quotes`)
    const node: ReferenceNode = { kind: 'reference', target: ANY }
    const target = this.#documents.findFrom(json, outer, reference)
    if (target !== undefined) this.#references.push({ node, find: () => this.#node(target.json, target.place) })
    return node
  }

  /** Parses the sibling constraints of one schema. A value must satisfy all of them. */
  #parts(json: JsonObject, place: Place): readonly ResolvedNode[] {
    const parts: ResolvedNode[] = []
    const notes = NO_NOTES
    const values = json.get('enum')
    if (values !== undefined) {
      if (!Array.isArray(values)) throw schemaError(place, '"enum" has to be an array of the allowed values')
      parts.push({
        kind: 'enum',
        notes,
        keyword: 'enum',
        values: new Set((values as readonly Json[]).map((one) => valueText(one))),
      })
    }
    for (const criterion of ['allOf', 'anyOf', 'oneOf'] as const) {
      if (json.has(criterion)) parts.push(this.#combined(json, criterion, place))
    }
    const rejected = this.#child(json, 'not', place)
    if (rejected !== undefined) parts.push({ kind: 'not', notes, rejected })
    const only = place.draft === 4 ? undefined : json.get('const')
    if (only !== undefined) parts.push({ kind: 'enum', notes, keyword: 'const', values: new Set([valueText(only)]) })
    pushAll(parts, this.#typed(json, place))
    const condition = place.draft >= 7 ? json.get('if') : undefined
    if (condition !== undefined) {
      this.#child(json, 'if', place)
      const [then, otherwise] = [this.#child(json, 'then', place) ?? ANY, this.#child(json, 'else', place) ?? ANY]
      parts.push({ kind: 'conditional', notes, condition: this.#texts.of(condition), then, else: otherwise })
    }
    return parts
  }

  #typed(json: JsonObject, place: Place): readonly ResolvedNode[] {
    const type = json.get('type')
    if (type === undefined) {
      const kinds = (['array', 'object', 'number', 'string'] as const).filter((kind) =>
        keywordsOf[kind].some(
          (keyword) => json.has(keyword) && !(place.draft >= 2019 && isEmptyProperties(json, keyword)),
        ),
      )
      return kinds.map((kind) => this.#ofType(json, kind, place))
    }
    if (!Array.isArray(type)) return [this.#ofType(json, typeName(type, place), place)]
    const nodes = (type as readonly Json[]).map((one) => this.#ofType(json, typeName(one, place), place))
    if (nodes.length === 0) throw schemaError(place, '"type" has to name a type')
    return [{ kind: 'combined', notes: NO_NOTES, criterion: 'anyOf', branches: branchesOf(nodes) }]
  }

  #ofType(json: JsonObject, type: TypeName, place: Place): ResolvedNode {
    const notes = NO_NOTES
    const number = (keyword: string) => numberOf(json, keyword, place)
    switch (type) {
      case 'null':
      case 'boolean':
        return { kind: type, notes }
      case 'string': {
        const pattern = json.get('pattern')
        if (pattern !== undefined && typeof pattern !== 'string') {
          throw schemaError(place, '"pattern" has to be a regular expression in quotes')
        }
        return { kind: 'string', notes, maxLength: number('maxLength'), minLength: number('minLength'), pattern }
      }
      case 'number':
      case 'integer': {
        const multipleOf = number('multipleOf')
        if (multipleOf !== undefined && Number(multipleOf.text) === 0) {
          throw schemaError(place, '"multipleOf" must not be 0')
        }
        return { kind: 'number', notes, isInteger: type === 'integer', ...limitsOf(json, place), multipleOf }
      }
      case 'object':
        return this.#objectType(json, place)
      case 'array':
        return this.#arrayType(json, place)
    }
  }

  #objectType(json: JsonObject, place: Place): ObjectNode {
    const required = json.get('required') ?? []
    // Draft 3 had `required: true` within a property, and some schemas still use it.
    const names = typeof required === 'boolean' ? [] : namesOf(required, 'required', place)
    const dependentRequired = new Map<string, readonly string[]>()
    const dependentSchemas = new Map(this.#children(json, 'dependentSchemas', place))
    for (const [name, one] of entriesOf(json, 'dependentRequired', place)) {
      dependentRequired.set(name, namesOf(one, 'dependentRequired', place))
    }
    for (const [name, one] of entriesOf(json, 'dependencies', place)) {
      const here = { ...place, path: `${place.path}/dependencies/${escaped(name)}` }
      if (Array.isArray(one)) dependentRequired.set(name, namesOf(one, 'dependencies', place))
      else dependentSchemas.set(name, this.#node(one, here))
    }
    return {
      kind: 'object',
      notes: NO_NOTES,
      properties: this.#children(json, 'properties', place),
      patternProperties: this.#children(json, 'patternProperties', place),
      rest: this.#rest(json, ['additionalProperties', 'unevaluatedProperties'], place),
      required: new Set(names),
      dependentRequired,
      dependentSchemas,
      propertyNames: this.#child(json, 'propertyNames', place),
      maxProperties: numberOf(json, 'maxProperties', place),
      minProperties: numberOf(json, 'minProperties', place),
    }
  }

  #arrayType(json: JsonObject, place: Place): ArrayNode {
    const keyword = Array.isArray(json.get('items')) ? 'items' : 'prefixItems'
    const list = json.get(keyword) ?? []
    if (!Array.isArray(list)) throw schemaError(place, `"${keyword}" has to be an array of schemas`)
    const items = (list as readonly Json[]).map((one, index) =>
      this.#node(one, { ...place, path: `${place.path}/${keyword}/${index}` }),
    )
    const rests = keyword === 'items' ? ['additionalItems' as const] : ['items' as const, 'additionalItems' as const]
    const contains = this.#child(json, 'contains', place)
    const minContains = numberOf(json, 'minContains', place) ?? new JsonNumber('1')
    return {
      kind: 'array',
      notes: NO_NOTES,
      items,
      rest: this.#rest(json, [...rests, 'unevaluatedItems'], place),
      contains,
      maxContains: contains && numberOf(json, 'maxContains', place),
      minContains: contains && minContains,
      maxItems: numberOf(json, 'maxItems', place),
      minItems: numberOf(json, 'minItems', place),
      isUnique: json.get('uniqueItems') === true,
    }
  }

  #rest(json: JsonObject, keywords: readonly NonNullable<Rest['keyword']>[], place: Place): Rest {
    const keyword = keywords.find((one) => json.has(one))
    const node = (keyword && this.#child(json, keyword, place)) ?? ANY
    // Next to `prefixItems`, `items` means what `additionalItems` meant before draft 2020-12.
    return { node, keyword: keyword === 'items' && json.has('prefixItems') ? 'additionalItems' : keyword }
  }

  #combined(json: JsonObject, criterion: Criterion, place: Place): ResolvedNode {
    const list = json.get(criterion)
    if (!Array.isArray(list) || list.length === 0) {
      throw schemaError(place, `"${criterion}" has to be an array with at least one schema`)
    }
    const seen = new Set<string>()
    const branches: Branch[] = []
    for (const [index, one] of (list as readonly Json[]).entries()) {
      const path = `/${criterion}/${index}`
      const node = this.#node(one, { ...place, path: place.path + path })
      const text = this.#texts.of(one)
      if (!seen.has(text)) branches.push({ path, node })
      seen.add(text)
    }
    return { kind: 'combined', notes: NO_NOTES, criterion, branches }
  }

  #child(json: JsonObject, keyword: string, place: Place): SchemaNode | undefined {
    const child = json.get(keyword)
    return child === undefined ? undefined : this.#node(child, { ...place, path: `${place.path}/${keyword}` })
  }

  #children(json: JsonObject, keyword: string, place: Place): ReadonlyMap<string, SchemaNode> {
    const children = [...entriesOf(json, keyword, place)].map(([name, one]) => {
      const path = `${place.path}/${keyword}/${escaped(name)}`
      return [name, this.#node(one, { ...place, path })] as const
    })
    return new Map(children)
  }
}

function branchesOf(nodes: readonly SchemaNode[]): readonly Branch[] {
  return nodes.map((node) => ({ path: '', node }))
}

/** Returns whether a keyword is an empty `properties`, which implies no type from draft 2019-09 on. */
function isEmptyProperties(json: JsonObject, keyword: string): boolean {
  const value = json.get(keyword)
  return keyword === 'properties' && isJsonObject(value) && value.size === 0
}

function notesOf(json: JsonObject, place: Place): Notes {
  const text = (keyword: string) => {
    const value = json.get(keyword)
    if (value === undefined || typeof value === 'string') return value
    throw schemaError(place, `"${keyword}" has to be a string`)
  }
  const id = place.draft >= 2019 ? undefined : text(place.draft === 4 ? 'id' : '$id')
  const notes = { id, title: text('title'), description: text('description'), defaultValue: json.get('default') }
  return Object.values(notes).some((one) => one !== undefined) ? notes : NO_NOTES
}

function typeName(given: Json, place: Place): TypeName {
  const name = typeNames.find((one) => one === given)
  if (name === undefined) throw schemaError(place, `${stringifyJson(given)} is not a type; use ${typeNames.join(', ')}`)
  return name
}

function numberOf(json: JsonObject, keyword: string, place: Place): JsonNumber | undefined {
  const value = json.get(keyword)
  if (value === undefined) return undefined
  if (value instanceof JsonNumber && isReasonable(value)) return value
  throw schemaError(place, `"${keyword}" has to be a number, of at most 400 digits`)
}

/** Parses numeric limits. In draft 4, `exclusiveMaximum` is a flag that changes the meaning of `maximum`. */
function limitsOf(json: JsonObject, place: Place) {
  const limits = (name: 'maximum' | 'minimum', exclusive: 'exclusiveMaximum' | 'exclusiveMinimum') => {
    const limit = numberOf(json, name, place)
    const flag = json.get(exclusive)
    if (place.draft > 4 || typeof flag !== 'boolean') return [limit, numberOf(json, exclusive, place)] as const
    return flag ? ([undefined, limit] as const) : ([limit, undefined] as const)
  }
  const [maximum, exclusiveMaximum] = limits('maximum', 'exclusiveMaximum')
  const [minimum, exclusiveMinimum] = limits('minimum', 'exclusiveMinimum')
  return { maximum, minimum, exclusiveMaximum, exclusiveMinimum }
}

function entriesOf(json: JsonObject, keyword: string, place: Place): Iterable<readonly [string, Json]> {
  const value = json.get(keyword) ?? new Map<string, Json>()
  if (isJsonObject(value)) return value
  throw schemaError(place, `"${keyword}" has to be an object`)
}

function namesOf(value: Json, keyword: string, place: Place): readonly string[] {
  if (Array.isArray(value) && value.every((one) => typeof one === 'string')) return value as readonly string[]
  throw schemaError(place, `"${keyword}" has to be an array of names of properties`)
}
