import { canonicalText } from '../avro/canonical-text.ts'
import { branchName, convertedTypeOf, isWrapped, kindOfType, type ValueForm } from '../avro/codec/value-form.ts'
import { type AvroType, fullName, type NamedType, type UnionType } from '../avro/type.ts'
import { bracketed, capitalized, comment, literal, objectType, type TypeModule, union } from './type-module.ts'

/** Generates the TypeScript types of the values that the Avro serde reads and writes. */
export class AvroTypes {
  readonly #module: TypeModule
  readonly #form: ValueForm

  constructor(module: TypeModule, form: ValueForm) {
    this.#module = module
    this.#form = form
  }

  /**
   * Declares the TypeScript type for an Avro type and returns its name. A type other than a record or enum is named
   * after `sourceName`.
   */
  add(type: AvroType, sourceName: string): string {
    if (type.kind === 'record' || type.kind === 'enum') return this.#type(type)
    return this.#module.name(type, [capitalized(sourceName)], (name) => `export type ${name} = ${this.#type(type)}`)
  }

  #type(type: AvroType): string {
    if (convertedTypeOf(type, this.#form) !== undefined) {
      return kindOfType(type, this.#form) === 'date' ? this.#module.global('Date') : 'string'
    }
    switch (type.kind) {
      case 'int':
      case 'float':
      case 'double':
        return 'number'
      case 'long':
        return this.#form.longs ?? 'number'
      case 'bytes':
      case 'fixed':
        return 'Buffer'
      case 'array':
        return `${bracketed(this.#type(type.items))}[]`
      case 'map':
        return `{ [key: string]: ${this.#type(type.values)} }`
      case 'union':
        return this.#union(type)
      case 'record':
      case 'enum':
        return this.#named(type)
      default:
        return type.kind
    }
  }

  #named(type: NamedType): string {
    // The key that identifies a declared type includes its definition, because several schemas may contain the same
    // type, or different types with one name.
    const key = `${fullName(type)} ${canonicalText(type, new Set())}`
    return this.#module.name(key, [type.name, fullName(type)], (name) => {
      const doc = comment(type.doc)
      if (type.kind === 'enum') return `${doc}export type ${name} = ${union(type.symbols.map(literal))}`
      const fields = type.kind === 'record' ? type.fields : []
      const members = fields.map((field) => ({ name: field.name, type: this.#type(field.type), doc: field.doc }))
      return `${doc}export interface ${name} ${objectType(members)}`
    })
  }

  /** Generates a union. Branches that share a JavaScript type are wrapped with their name: `{ long: 5 }`. */
  #union(type: UnionType): string {
    const hasWrappers = isWrapped(type, this.#form)
    return union(
      type.branches.map((branch) => {
        const text = this.#type(branch)
        return hasWrappers && branch.kind !== 'null' ? `{ ${keyOf(branchName(branch))}: ${text} }` : text
      }),
    )
  }
}

function keyOf(name: string): string {
  return name.includes('.') ? literal(name) : name
}
