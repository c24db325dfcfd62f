import { quoteJson, stringifyJson } from '@ottla/java-compat/json'
import { type AvroType, type Field, fullName, type NamedType, type Properties, primitives } from './type.ts'

/**
 * Prints a schema as Avro for Java does: Avro attributes in a fixed order, then other properties, without spaces. A
 * named type is defined only at its first use. Types in `known` come from references and are always printed by name.
 */
export function canonicalText(type: AvroType, known: ReadonlySet<NamedType> = new Set()): string {
  return new Printer(known).print(type, '')
}

class Printer {
  readonly #printed: Set<NamedType>

  constructor(known: ReadonlySet<NamedType>) {
    this.#printed = new Set(known)
  }

  print(type: AvroType, namespace: string): string {
    switch (type.kind) {
      case 'union':
        return `[${type.branches.map((branch) => this.print(branch, namespace)).join(',')}]`
      case 'array':
        return `{"type":"array","items":${this.print(type.items, namespace)}${entries(type.properties)}}`
      case 'map':
        return `{"type":"map","values":${this.print(type.values, namespace)}${entries(type.properties)}}`
      case 'record':
      case 'enum':
      case 'fixed':
        return this.#named(type, namespace)
      default:
        return type.properties.size === 0 ? `"${type.kind}"` : `{"type":"${type.kind}"${entries(type.properties)}}`
    }
  }

  #named(type: NamedType, outer: string): string {
    if (this.#printed.has(type)) return quoteJson(shortName(type, outer))
    this.#printed.add(type)
    const { name, namespace, doc, aliases, properties } = type
    const kind = type.kind === 'record' && type.isError ? 'error' : type.kind
    let text = `{"type":"${kind}","name":${quoteJson(name)}`
    if (namespace !== outer) text += `,"namespace":${quoteJson(namespace)}`
    if (doc !== undefined) text += `,"doc":${quoteJson(doc)}`
    if (type.kind === 'record') text += `,"fields":[${type.fields.map((one) => this.#field(one, namespace)).join(',')}]`
    if (type.kind === 'enum') {
      text += `,"symbols":${stringifyJson(type.symbols)}`
      if (type.defaultSymbol !== undefined) text += `,"default":${quoteJson(type.defaultSymbol)}`
    }
    if (type.kind === 'fixed') text += `,"size":${type.size}`
    text += entries(properties)
    if (aliases.length > 0) text += `,"aliases":${stringifyJson(aliases.map((alias) => shortAlias(alias, namespace)))}`
    return `${text}}`
  }

  #field({ name, type, doc, defaultValue, order, aliases, properties }: Field, namespace: string): string {
    let text = `{"name":${quoteJson(name)},"type":${this.print(type, namespace)}`
    if (doc !== undefined) text += `,"doc":${quoteJson(doc)}`
    if (defaultValue !== undefined) text += `,"default":${stringifyJson(defaultValue)}`
    if (order !== 'ascending') text += `,"order":"${order}"`
    if (aliases.length > 0) text += `,"aliases":${stringifyJson(aliases)}`
    return `${text}${entries(properties)}}`
  }
}

function entries(properties: Properties): string {
  let text = ''
  for (const [key, value] of properties) text += `,${quoteJson(key)}:${stringifyJson(value)}`
  return text
}

/**
 * Returns a type's name without the namespace if that is the enclosing one, unless the short name is an Avro keyword.
 */
function shortName(type: NamedType, namespace: string): string {
  const isAvrosOwn = [...primitives, 'record', 'enum', 'array', 'map', 'union', 'fixed'].includes(type.name)
  return type.namespace === namespace && !isAvrosOwn ? type.name : fullName(type)
}

function shortAlias(alias: string, namespace: string): string {
  const dot = alias.lastIndexOf('.')
  return alias.slice(0, Math.max(dot, 0)) === namespace ? alias.slice(dot + 1) : alias
}
