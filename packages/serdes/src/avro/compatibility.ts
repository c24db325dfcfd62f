import { type Newer, type SchemaFinding, TooManyTypesError } from '../schema.ts'
import {
  type AvroType,
  describeType,
  type EnumType,
  type Field,
  fullName,
  isNamed,
  type NamedType,
  type RecordType,
  type UnionType,
} from './type.ts'

/** The names are Confluent's: tools read them. */
export type FindingKind =
  | 'NAME_MISMATCH'
  | 'FIXED_SIZE_MISMATCH'
  | 'MISSING_ENUM_SYMBOLS'
  | 'READER_FIELD_MISSING_DEFAULT_VALUE'
  | 'TYPE_MISMATCH'
  | 'MISSING_UNION_BRANCH'

/** Its place is in the reader's schema, but for a branch that a union lacks: that has its number in the writer's union. */
export interface Finding extends SchemaFinding {
  readonly kind: FindingKind
}

/** What may be read as what, besides itself. */
const promotions: Readonly<Partial<Record<AvroType['kind'], readonly AvroType['kind'][]>>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
}

/** Each pair of types is compared once, so only unions of hundreds of types with one name in many namespaces get there. */
const COMPARISONS_MAX = 50_000
/** Types that use each other by name can be deeper than any text, and this walks them on the stack. */
const DEPTH_MAX = 500
/** Enough to mend a schema by; more would make an answer of megabytes. */
const FINDINGS_MAX = 100

/** What the author of the newer schema can do: the older one is in use and stays as it is. */
const waysOut: Readonly<Record<FindingKind, { readonly reader: string; readonly writer: string }>> = {
  NAME_MISMATCH: { reader: 'keep the name, or add the old one to the aliases', writer: 'keep the name' },
  FIXED_SIZE_MISMATCH: { reader: 'keep the size', writer: 'keep the size' },
  MISSING_ENUM_SYMBOLS: {
    reader: 'keep the symbols, or give the enum a default',
    writer: 'leave the new symbols out',
  },
  READER_FIELD_MISSING_DEFAULT_VALUE: { reader: 'give it one', writer: 'keep the field' },
  TYPE_MISMATCH: {
    reader: 'keep the type, or add a new field with a default',
    writer: 'keep the type, or add a new field beside it',
  },
  MISSING_UNION_BRANCH: { reader: 'add it to the union', writer: 'leave it out of the new schema' },
}

/** All reasons why data written with `writer` cannot be read with `reader`; none where it can. */
export function findIncompatibilities(reader: AvroType, writer: AvroType, newer: Newer = 'reader'): readonly Finding[] {
  const findings = new Comparison().compare(reader, writer, '').slice(0, FINDINGS_MAX)
  return findings.map((finding) => ({ ...finding, text: `${finding.text}; ${waysOut[finding.kind][newer]}` }))
}

class Comparison {
  /** By reader and writer. A pair that is under way counts as compatible: a recursive type is what the rest of it is. */
  readonly #known = new Map<AvroType, Map<AvroType, readonly Finding[]>>()
  readonly #branchesByName = new Map<UnionType, ReadonlyMap<string, readonly AvroType[]>>()
  #count = 0
  #depth = 0

  compare(reader: AvroType, writer: AvroType, path: string): readonly Finding[] {
    let ofReader = this.#known.get(reader)
    if (ofReader === undefined) {
      ofReader = new Map()
      this.#known.set(reader, ofReader)
    }
    const known = ofReader.get(writer)
    if (known !== undefined) return known
    if (++this.#count > COMPARISONS_MAX) {
      throw new TooManyTypesError('the unions of the schemas have too many branches to be compared')
    }
    if (++this.#depth > DEPTH_MAX) {
      throw new TooManyTypesError(`more than ${DEPTH_MAX} types stand inside each other, too many to be compared`)
    }
    ofReader.set(writer, [])
    const findings = this.#findings(reader, writer, path)
    this.#depth--
    ofReader.set(writer, findings)
    return findings
  }

  #findings(reader: AvroType, writer: AvroType, path: string): readonly Finding[] {
    if (writer.kind === 'union') return this.#fromUnion(reader, writer, path)
    if (reader.kind === 'union') return this.#intoUnion(reader, writer, path)
    if (reader.kind === 'array' && writer.kind === 'array') {
      return this.compare(reader.items, writer.items, `${path}/items`)
    }
    if (reader.kind === 'map' && writer.kind === 'map') {
      return this.compare(reader.values, writer.values, `${path}/values`)
    }
    if (reader.kind === 'record' && writer.kind === 'record') {
      return [...nameFindings(reader, writer, path), ...this.#fields(reader, writer, path)]
    }
    if (reader.kind === 'enum' && writer.kind === 'enum') {
      return [...nameFindings(reader, writer, path), ...symbolFindings(reader, writer, path)]
    }
    if (reader.kind === 'fixed' && writer.kind === 'fixed') {
      const findings = nameFindings(reader, writer, path)
      if (reader.size === writer.size) return findings
      const text = `${describeType(reader)} has ${reader.size} bytes where data have ${writer.size}`
      const subject = `expected: ${writer.size}, found: ${reader.size}`
      return [...findings, { kind: 'FIXED_SIZE_MISMATCH', path: `${path}/size`, text, subject }]
    }
    if (reader.kind === writer.kind || promotions[reader.kind]?.includes(writer.kind)) return []
    const text = `${describeType(writer)} cannot be read as ${describeType(reader)}`
    const subject = `reader type: ${reader.kind} not compatible with writer type: ${writer.kind}`
    return [{ kind: 'TYPE_MISMATCH', path: path || '/', text, subject }]
  }

  /** Data may be of any branch, so each has to be readable. */
  #fromUnion(reader: AvroType, writer: UnionType, path: string): readonly Finding[] {
    if (reader.kind !== 'union') return this.#collect(writer.branches, (branch) => this.compare(reader, branch, path))
    return this.#collect(writer.branches, (branch, index) => this.compare(reader, branch, `${path}/${index}`))
  }

  #intoUnion(reader: UnionType, writer: AvroType, path: string): readonly Finding[] {
    for (const branch of this.#candidates(reader, writer)) {
      if (this.compare(branch, writer, path).length === 0) return []
    }
    const name = describeType(writer)
    const text = `the union has nothing that ${name} can be read as`
    return [{ kind: 'MISSING_UNION_BRANCH', path: path || '/', text, subject: name }]
  }

  /** The branches that may do: those without a name, or with the right one. A union can have thousands of others. */
  #candidates(reader: UnionType, writer: AvroType): readonly AvroType[] {
    let byName = this.#branchesByName.get(reader)
    if (byName === undefined) {
      byName = branchesByName(reader)
      this.#branchesByName.set(reader, byName)
    }
    if (!isNamed(writer)) return byName.get('') ?? []
    return [...(byName.get(writer.name) ?? []), ...(byName.get(`alias ${fullName(writer)}`) ?? [])]
  }

  #fields(reader: RecordType, writer: RecordType, path: string): readonly Finding[] {
    const byName = new Map(writer.fields.map((field) => [field.name, field]))
    return this.#collect(reader.fields, (field, index) => {
      const here = `${path}/fields/${index}`
      const written = writtenField(byName, field)
      if (written !== undefined) return this.compare(field.type, written.type, `${here}/type`)
      if (field.defaultValue !== undefined) return []
      if (field.type.kind === 'enum' && field.type.defaultSymbol !== undefined) return []
      const text = `data of ${describeType(writer)} have no field ${field.name}, and it has no default`
      return [{ kind: 'READER_FIELD_MISSING_DEFAULT_VALUE', path: here, text, subject: field.name }]
    })
  }

  /** Stops when there is enough: a pair may be found at many places, with all that is below it each time. */
  #collect<T>(items: readonly T[], findingsOf: (item: T, index: number) => readonly Finding[]): readonly Finding[] {
    const all: Finding[] = []
    for (const [index, item] of items.entries()) {
      all.push(...findingsOf(item, index))
      if (all.length >= FINDINGS_MAX) break
    }
    // A pair of types that is used at several places has been compared once, and is told once.
    return [...new Set(all)]
  }
}

function branchesByName({ branches }: UnionType): ReadonlyMap<string, readonly AvroType[]> {
  const byName = new Map<string, AvroType[]>()
  for (const branch of branches) {
    const names = isNamed(branch) ? [branch.name, ...branch.aliases.map((alias) => `alias ${alias}`)] : ['']
    for (const name of names) {
      const same = byName.get(name)
      if (same === undefined) byName.set(name, [branch])
      else same.push(branch)
    }
  }
  return byName
}

function writtenField(byName: ReadonlyMap<string, Field>, { name, aliases }: Field): Field | undefined {
  for (const one of [name, ...aliases]) {
    const field = byName.get(one)
    if (field !== undefined) return field
  }
  return undefined
}

/** Names count without their namespace, as in Java's Avro. */
function nameFindings(reader: NamedType, writer: NamedType, path: string): readonly Finding[] {
  const name = fullName(writer)
  if (reader.name === writer.name || reader.aliases.includes(name)) return []
  const text = `${describeType(reader)} was ${name}`
  return [{ kind: 'NAME_MISMATCH', path: `${path}/name`, text, subject: `expected: ${name}` }]
}

function symbolFindings(reader: EnumType, writer: EnumType, path: string): readonly Finding[] {
  const known = new Set(reader.symbols)
  const missing = writer.symbols.filter((symbol) => !known.has(symbol))
  if (missing.length === 0 || reader.defaultSymbol !== undefined) return []
  const symbols = missing.join(', ')
  const text = `data may have ${symbols}, which ${describeType(reader)} lacks`
  return [{ kind: 'MISSING_ENUM_SYMBOLS', path: `${path}/symbols`, text, subject: `[${symbols}]` }]
}
