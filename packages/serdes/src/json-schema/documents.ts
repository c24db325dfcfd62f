import { isJsonObject, type Json, type JsonObject } from '@ottla/java-compat/json'
import { InvalidSchemaError, UnknownSchemaError } from '../schema.ts'

/** The location of a subschema, for error messages and for resolving references. */
export interface Place {
  /** The JSON pointer, prefixed with the document name in a referenced document. */
  readonly path: string
  /** The base URI for relative references. */
  readonly base: string
  readonly draft: Draft
}

export type Draft = 4 | 6 | 7 | 2019 | 2020

export interface Target {
  readonly json: Json
  readonly place: Place
}

/** The base URI of documents that do not declare one. */
const NOWHERE = 'schema:/'

const drafts: Readonly<Record<string, Draft>> = {
  'json-schema.org/draft-04/schema': 4,
  'json-schema.org/draft-06/schema': 6,
  'json-schema.org/draft-07/schema': 7,
  'json-schema.org/draft/2019-09/schema': 2019,
  'json-schema.org/draft/2020-12/schema': 2020,
}

/** Keywords whose values are data, even if they look like a schema. */
const dataKeywords = new Set(['enum', 'const', 'default', 'examples', 'example'])

/** Keywords whose object keys are names rather than keywords. */
const nameKeywords = new Set([
  'properties',
  'patternProperties',
  'definitions',
  '$defs',
  'dependencies',
  'dependentSchemas',
])

/** A schema and the documents that it references, indexed by name and by the ids within them. */
export class Documents {
  readonly #byUri = new Map<string, Target>()
  readonly #byName = new Map<string, Target>()
  readonly #remote = new Map<string, { readonly read: () => Json; readonly draft: Draft }>()
  /** The base URI of each object that declares its own id. */
  readonly #bases = new Map<JsonObject, string>()

  /**
   * Adds a document. `name` is its reference name, or empty for the main schema. `draft` applies if it has no
   * `$schema`.
   */
  add(name: string, json: Json, draft: Draft = 7): Target {
    const place = { path: name, base: absolute(name, NOWHERE), draft: draftOf(json) ?? draft }
    const target = { json, place }
    this.#byName.set(name, target)
    this.#byUri.set(place.base, target)
    this.#index(json, place)
    return target
  }

  /** Adds a remote schema, which is parsed only when a reference uses its address. */
  addRemote(address: string, read: () => Json, draft: Draft = 7): void {
    this.#remote.set(address, { read, draft })
  }

  /** Returns the location inside an object. An object with its own id changes the base URI. */
  enter(json: JsonObject, place: Place): Place {
    const base = this.#bases.get(json)
    return base === undefined ? place : { ...place, base, draft: draftOf(json) ?? place.draft }
  }

  /** The schema with this absolute address, which may end in an anchor. */
  at(uri: string): Target | undefined {
    return this.#byUri.get(uri)
  }

  /**
   * Resolves a `$ref` in the object `json`, which is located at `outer`. Up to draft 7, the specification ignores an ID
   * next to `$ref`. Schema bundlers rely on that ID anyway, so it is used if the reference does not resolve without it.
   */
  findFrom(json: JsonObject, outer: Place, reference: string): Target | undefined {
    const place = this.enter(json, outer)
    if (place.draft > 7 || place === outer) return this.find(reference, place)
    try {
      return this.find(reference, outer)
    } catch (error) {
      if (!(error instanceof InvalidSchemaError)) throw error
      return this.find(reference, place)
    }
  }

  /** Resolves a `$ref`. Returns `undefined` for a reference to a standard meta-schema. */
  find(reference: string, place: Place): Target | undefined {
    const hash = reference.indexOf('#')
    const name = hash < 0 ? reference : reference.slice(0, hash)
    const fragment = hash < 0 ? '' : reference.slice(hash + 1)
    const uri = name === '' ? place.base : absolute(name, place.base)
    const document = this.#byName.get(name === '' ? uri : name) ?? this.#byUri.get(uri) ?? this.#remoteDocument(uri)
    if (document === undefined) {
      if (draftOfUri(uri) !== undefined) return undefined
      const hint = 'add the schema that defines it to the references'
      const problem = `there is no schema ${JSON.stringify(name)} for "$ref"; ${hint}`
      throw new UnknownSchemaError(schemaError(place, problem).message, uri)
    }
    if (fragment === '') return document
    const { base } = isJsonObject(document.json) ? this.enter(document.json, document.place) : document.place
    const found = fragment.startsWith('/') ? this.#follow(document, fragment) : this.#byUri.get(`${base}#${fragment}`)
    if (found !== undefined) return found
    throw schemaError(place, `"$ref" names ${JSON.stringify(reference)}, which does not exist`)
  }

  #remoteDocument(address: string): Target | undefined {
    const remote = this.#remote.get(address)
    return remote && this.add(address, remote.read(), remote.draft)
  }

  #follow(document: Target, pointer: string): Target | undefined {
    let { json, place } = document
    for (const token of decoded(pointer).slice(1).split('/')) {
      const key = token.replaceAll('~1', '/').replaceAll('~0', '~')
      if (isJsonObject(json)) place = this.enter(json, place)
      const next: Json | undefined = isJsonObject(json)
        ? json.get(key)
        : Array.isArray(json)
          ? json[Number(key)]
          : undefined
      if (next === undefined) return undefined
      json = next
      place = { ...place, path: `${place.path}/${token}` }
    }
    return { json, place }
  }

  #index(json: Json, place: Place, hasNames = false): void {
    if (Array.isArray(json)) {
      for (const [index, one] of (json as readonly Json[]).entries()) {
        this.#index(one, { ...place, path: `${place.path}/${index}` })
      }
    }
    if (!isJsonObject(json)) return
    let here = place
    const id = json.get(place.draft === 4 ? 'id' : '$id')
    if (typeof id === 'string' && id !== '') {
      const uri = absolute(id, place.base)
      this.#byUri.set(uri.endsWith('#') ? uri.slice(0, -1) : uri, { json, place })
      // Before draft 2019-09, an id may be just an anchor within the document.
      if (!id.startsWith('#')) {
        here = { ...place, base: uri.split('#')[0]!, draft: draftOf(json) ?? place.draft }
        this.#bases.set(json, here.base)
      }
    }
    for (const keyword of ['$anchor', '$dynamicAnchor']) {
      const anchor = json.get(keyword)
      if (typeof anchor === 'string') this.#byUri.set(`${here.base}#${anchor}`, { json, place: here })
    }
    for (const [key, one] of json) {
      if (!hasNames && dataKeywords.has(key)) continue
      this.#index(one, { ...here, path: `${here.path}/${escaped(key)}` }, !hasNames && nameKeywords.has(key))
    }
  }
}

export function schemaError({ path }: Place, problem: string): InvalidSchemaError {
  return new InvalidSchemaError(`${path === '' ? '/' : path}: ${problem}`)
}

/** Escapes a key for use in a JSON pointer. */
export function escaped(key: string): string {
  return key.replaceAll('~', '~0').replaceAll('/', '~1')
}

function draftOf(json: Json): Draft | undefined {
  const uri = isJsonObject(json) ? json.get('$schema') : undefined
  return typeof uri === 'string' ? draftOfUri(uri) : undefined
}

export function draftOfUri(uri: string): Draft | undefined {
  const name = uri.replace(/^https?:\/\//, '').replace(/#$/, '')
  return Object.hasOwn(drafts, name) ? drafts[name] : undefined
}

function absolute(reference: string, base: string): string {
  try {
    return new URL(reference, base).href
  } catch {
    // Reference names need not be valid URLs; such a name is used as it is.
    return reference
  }
}

function decoded(fragment: string): string {
  try {
    return decodeURIComponent(fragment)
  } catch {
    return fragment
  }
}
