import { DataError } from '../errors.ts'
import { isObject, type JsonNode } from '../json/json-node.ts'

/** The base URI of a document without `$id`. It is never fetched. */
const ROOT = 'ottla://schema/root'
/** Keywords whose values are data, in which `$id` has no meaning. */
const DATA_KEYWORDS = new Set(['enum', 'const', 'default', 'examples'])
/** Keywords whose values are objects that map names to schemas. */
const NAMED_SCHEMAS = new Set(['properties', 'patternProperties', 'definitions', '$defs', 'dependentSchemas'])

/** Resolves `$ref` within a JSON Schema and its registered references, following `$id` and anchors. */
export class JsonSchemaReferences {
  readonly #byName: ReadonlyMap<string, JsonNode>
  readonly #byUri = new Map<string, JsonNode>()
  readonly #bases = new Map<JsonNode, string>()

  constructor(document: JsonNode, references: ReadonlyMap<string, JsonNode>) {
    this.#byName = references
    for (const [name, reference] of references) this.#addDocument(reference, resolve(name, ROOT))
    this.#addDocument(document, ROOT)
  }

  /** Returns the schema that `reference`, which is the `$ref` of `node`, points to. */
  find(reference: string, node: JsonNode): JsonNode {
    const found = this.lookUp(reference, node)
    if (found === undefined) throw new DataError(`the JSON Schema refers to ${reference}, which does not exist`)
    return found
  }

  lookUp(reference: string, node: JsonNode): JsonNode | undefined {
    const [address = '', fragment = ''] = reference.split('#')
    const uri = resolve(address, this.#bases.get(node) ?? ROOT)
    const isAnchor = fragment !== '' && !fragment.startsWith('/')
    let found = isAnchor ? this.#byUri.get(`${uri}#${fragment}`) : (this.#byName.get(address) ?? this.#byUri.get(uri))
    for (const step of fragment.split('/').slice(1)) {
      const name = decodeURIComponent(step).replaceAll('~1', '/').replaceAll('~0', '~')
      const parent = isObject(found) || Array.isArray(found) ? (found as Record<string, JsonNode>) : {}
      found = Object.hasOwn(parent, name) ? parent[name] : undefined
    }
    return found
  }

  #addDocument(document: JsonNode, uri: string): void {
    this.#byUri.set(uri, document)
    this.#add(document, uri, ignoresSiblings(document))
  }

  #add(node: JsonNode, parentBase: string, hasLoneRefs: boolean): void {
    if (Array.isArray(node)) for (const item of node) this.#add(item, parentBase, hasLoneRefs)
    if (!isObject(node)) return
    const id = hasLoneRefs && typeof node.$ref === 'string' ? undefined : (node.$id ?? node.id)
    const [address = '', oldAnchor] = typeof id === 'string' ? id.split('#') : []
    const base = resolve(address, parentBase)
    this.#bases.set(node, base)
    if (address !== '') this.#byUri.set(base, node)
    for (const anchor of [oldAnchor, node.$anchor, node.$dynamicAnchor])
      if (typeof anchor === 'string' && anchor !== '') this.#byUri.set(`${base}#${anchor}`, node)
    for (const [keyword, value] of Object.entries(node)) {
      if (DATA_KEYWORDS.has(keyword)) continue
      this.#add(NAMED_SCHEMAS.has(keyword) && isObject(value) ? Object.values(value) : value, base, hasLoneRefs)
    }
  }
}

/** Whether keywords next to `$ref` are ignored, as they are up to draft 7. */
export function ignoresSiblings(document: JsonNode): boolean {
  return isObject(document) && /draft-0\d/.test(String(document.$schema))
}

function resolve(address: string, base: string): string {
  if (address === '') return base
  return URL.canParse(address, base) ? new URL(address, base).href : address
}
