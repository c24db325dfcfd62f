import { canonicalText } from '../avro/canonical-text.ts'
import { type AvroType, fullName, isNamed, type NamedType, type UnionType } from '../avro/type.ts'
import { bracketed, capitalized, comment, literal, objectType, type TypeModule, union } from './type-module.ts'

/** What the serde of Avro gives and takes for values of a type. */
export class AvroTypes {
  readonly #module: TypeModule
  readonly #long: 'number' | 'bigint'

  constructor(module: TypeModule, longs: 'number' | 'bigint') {
    this.#module = module
    this.#long = longs
  }

  /** The name of a type, which gets the one of its source where it has none itself. */
  add(type: AvroType, sourceName: string): string {
    if (type.kind === 'record' || type.kind === 'enum') return this.#type(type)
    return this.#module.name(type, [capitalized(sourceName)], (name) => `export type ${name} = ${this.#type(type)}`)
  }

  #type(type: AvroType): string {
    switch (type.kind) {
      case 'int':
      case 'float':
      case 'double':
        return 'number'
      case 'long':
        return this.#long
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
    // Several files may have the same type in them, and others of the same name.
    const key = `${fullName(type)} ${canonicalText(type, new Set())}`
    return this.#module.name(key, [type.name, fullName(type)], (name) => {
      const doc = comment(type.doc)
      if (type.kind === 'enum') return `${doc}export type ${name} = ${union(type.symbols.map(literal))}`
      const fields = type.kind === 'record' ? type.fields : []
      const members = fields.map((field) => ({ name: field.name, type: this.#type(field.type), doc: field.doc }))
      return `${doc}export interface ${name} ${objectType(members)}`
    })
  }

  /** Branches that are one type in JavaScript have their names with them: `{ long: 5 }`. */
  #union({ branches }: UnionType): string {
    const kinds = branches.map((branch) => this.#kindInJavaScript(branch))
    const isClear = new Set(kinds).size === kinds.length
    return union(
      branches.map((branch) => {
        const type = this.#type(branch)
        if (isClear || branch.kind === 'null') return type
        return `{ ${keyOf(isNamed(branch) ? fullName(branch) : branch.kind)}: ${type} }`
      }),
    )
  }

  #kindInJavaScript({ kind }: AvroType): string {
    if (kind === 'long') return this.#long
    return kinds[kind] ?? kind
  }
}

const kinds: Readonly<Partial<Record<AvroType['kind'], string>>> = {
  int: 'number',
  float: 'number',
  double: 'number',
  fixed: 'bytes',
  enum: 'string',
  map: 'object',
  record: 'object',
}

function keyOf(name: string): string {
  return name.includes('.') ? literal(name) : name
}
