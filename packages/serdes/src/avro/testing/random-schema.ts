import { type Json, JsonNumber } from '@ottla/java-compat/json'
import type { SeededRandom } from '@ottla/platform/simulated'
import { canonicalText } from '../canonical-text.ts'
import {
  type AvroType,
  type Field,
  fullName,
  isNamed,
  type NamedType,
  type PrimitiveKind,
  primitives,
} from '../type.ts'

export const AWKWARD_NAMES = [
  'id',
  'a',
  'constructor',
  '__proto__',
  'toString',
  'value',
  'input',
  'class',
  'größe',
  'c0',
  'map',
]

const NONE = new Map<string, Json>()
const annotated = (kind: PrimitiveKind, logicalType: string): AvroType => ({
  kind,
  properties: new Map([['logicalType', logicalType]]),
})
const decimal = new Map<string, Json>([
  ['logicalType', 'decimal'],
  ['precision', new JsonNumber('38')],
  ['scale', new JsonNumber('4')],
])
const logicalTypes: readonly AvroType[] = [
  annotated('int', 'date'),
  annotated('int', 'time-millis'),
  annotated('string', 'uuid'),
  annotated('string', 'timestamp-millis'),
  ...['time-micros', 'timestamp-millis', 'timestamp-micros', 'timestamp-nanos', 'local-timestamp-micros'].map((name) =>
    annotated('long', name),
  ),
  { kind: 'bytes', properties: decimal },
]

/** The text of a random valid schema, with recursion, reused and awkward names, logical types and ambiguous unions. */
export function randomSchema(random: SeededRandom): string {
  return canonicalText(new SchemaGenerator(random, 'T').type(4))
}

class SchemaGenerator {
  readonly #random: SeededRandom
  readonly #prefix: string
  readonly #complete: NamedType[] = []
  readonly #open: NamedType[] = []
  #nameCount = 0

  constructor(random: SeededRandom, prefix: string) {
    this.#random = random
    this.#prefix = prefix
  }

  type(depth: number): AvroType {
    if (depth === 0 || !this.#random.chance(0.3)) return this.#branch(depth)
    const branches = Array.from({ length: 1 + this.#random.integer(4) }, () => this.#branch(depth - 1))
    if (this.#random.chance(0.6)) {
      branches.push({ kind: 'null', properties: NONE })
      // A null branch lets a recursive record terminate.
      if (this.#open.length > 0 && this.#random.chance(0.3)) branches.push(this.#random.pick(this.#open))
    }
    return { kind: 'union', branches: distinct(this.#random.shuffled(branches)) }
  }

  #branch(depth: number): AvroType {
    const random = this.#random
    const choice = depth > 0 && random.chance(0.2 * depth) ? 6 + random.integer(4) : random.integer(6)
    if (choice === 2) return random.pick(logicalTypes)
    if (choice === 3 && this.#complete.length > 0) return random.pick(this.#complete)
    if (choice < 4) return { kind: random.pick(primitives), properties: NONE }
    if (choice === 6) return { kind: 'array', items: this.type(depth - 1), properties: NONE }
    if (choice === 7) return { kind: 'map', values: this.type(depth - 1), properties: NONE }
    const type = choice === 4 ? this.#enum() : choice === 5 ? this.#fixed() : this.#record(depth)
    this.#complete.push(type)
    return type
  }

  #enum(): NamedType {
    return { kind: 'enum', ...this.#name(), symbols: this.#someNames(1), defaultSymbol: undefined }
  }

  #fixed(): NamedType {
    const properties = this.#random.pick([NONE, NONE, decimal, new Map([['logicalType', 'uuid']])])
    return { kind: 'fixed', ...this.#name(), size: properties === NONE ? this.#random.integer(4) : 16, properties }
  }

  #record(depth: number): NamedType {
    const fields: Field[] = []
    const record: NamedType = { kind: 'record', isError: false, ...this.#name(), fields }
    this.#open.push(record)
    for (const name of this.#someNames(0)) fields.push(field(name, this.type(depth - 1)))
    this.#open.pop()
    return record
  }

  #name() {
    const name = `${this.#prefix}${this.#nameCount++}`
    return { name, namespace: this.#random.pick(['shop', 'shop.eu']), doc: undefined, aliases: [], properties: NONE }
  }

  #someNames(countMin: number): string[] {
    return this.#random.shuffled(AWKWARD_NAMES).slice(0, countMin + this.#random.integer(5))
  }
}

const promotions: Partial<Record<string, readonly PrimitiveKind[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
}

const defaults: readonly (readonly [AvroType, Json])[] = [
  [{ kind: 'long', properties: NONE }, new JsonNumber('-9007199254740993')],
  [{ kind: 'float', properties: NONE }, new JsonNumber('0.1')],
  [{ kind: 'bytes', properties: NONE }, 'ÿ\0'],
  [{ kind: 'map', values: { kind: 'boolean', properties: NONE }, properties: NONE }, new Map([['__proto__', true]])],
  [
    { kind: 'union', branches: (['null', 'long', 'double'] as const).map((kind) => ({ kind, properties: NONE })) },
    new JsonNumber('1.0'),
  ],
]

/** A later version of a schema. Most changes are compatible; some drop a branch or a symbol, or change a type. */
export function evolveSchema(root: AvroType, random: SeededRandom): string {
  const evolved = new Map<AvroType, AvroType>()
  const others = new SchemaGenerator(random, 'New')
  const some = <Item>(items: readonly Item[]) =>
    random.shuffled(items).slice(items.length > 1 && random.chance(0.2) ? 1 : 0)
  const evolveNamed = (type: NamedType): AvroType => {
    const renamed = random.chance(0.15) ? { name: `${type.name}x`, aliases: [fullName(type)] } : {}
    if (type.kind === 'fixed') return { ...type, ...renamed }
    if (type.kind === 'enum') {
      const symbols = [...some(type.symbols), 'ADDED']
      return { ...type, ...renamed, symbols, defaultSymbol: random.chance(0.5) ? 'ADDED' : undefined }
    }
    const fields: Field[] = []
    const record = { ...type, ...renamed, fields }
    evolved.set(type, record)
    for (const old of some(type.fields)) {
      const next = field(old.name, evolve(old.type))
      fields.push(random.chance(0.15) ? { ...next, name: `${old.name}2`, aliases: [old.name] } : next)
    }
    if (random.chance(0.4)) fields.push(field('added', ...random.pick(defaults)))
    return record
  }
  const evolveBranch = (type: AvroType): AvroType => {
    if (type.kind === 'array') return { ...type, items: evolve(type.items) }
    if (type.kind === 'map') return { ...type, values: evolve(type.values) }
    if (isNamed(type)) {
      if (!evolved.has(type)) evolved.set(type, evolveNamed(type))
      return evolved.get(type)!
    }
    const kinds = random.chance(0.03) ? (['boolean'] as const) : promotions[type.kind]
    return kinds !== undefined && random.chance(0.4) ? { kind: random.pick(kinds), properties: NONE } : type
  }
  const evolve = (type: AvroType): AvroType => {
    const branches = type.kind === 'union' ? some(type.branches) : [type]
    if (branches.length === 1 && random.chance(0.8)) return evolveBranch(branches[0]!)
    const added = random.chance(0.5) ? [others.type(0)] : []
    return { kind: 'union', branches: random.shuffled(distinct([...branches.map(evolveBranch), ...added])) }
  }
  return canonicalText(evolve(root))
}

function field(name: string, type: AvroType, defaultValue?: Json): Field {
  return { name, type, defaultValue, doc: undefined, order: 'ascending', aliases: [], properties: NONE }
}

function distinct(branches: readonly AvroType[]): AvroType[] {
  const names = branches.map((branch) => (isNamed(branch) ? fullName(branch) : branch.kind))
  return branches.filter((_branch, index) => names.indexOf(names[index]!) === index)
}
