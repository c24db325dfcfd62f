import { create, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { PrefixedWriter } from '../serde/prefix.ts'
import { encoderOf, encodeWithLibrary } from '../serde/protobuf-types.ts'
import { scalarOf } from './field.ts'
import { isUnwrapped, type Members } from './message-shape.ts'
import { directWriter } from './message-writer.ts'
import { UNSUPPORTED } from './scalar-writers.ts'

const PREFIX = Buffer.from([0, 0, 0, 0, 7, 0])
const integerTypes = ['int', 'uint', 'sint', 'fixed', 'sfixed'].flatMap((name) => [`${name}32`, `${name}64`])
const keyTypes = [...integerTypes, 'bool', 'string', 'string', 'string']
const knownTypes = ['Timestamp', 'Struct', 'Int64Value', 'StringValue', 'BytesValue'].map(
  (name) => `google.protobuf.${name}`,
)
const types = [...keyTypes, ...knownTypes, 'float', 'double', 'bytes', 'E', 'A', 'A', 'B', 'B', 'B']
const oddValues: unknown[] = [
  ...[undefined, null, true, false, '', '0', '12', 'x', 0, -0, -1, 1.5, 2 ** 31, 2 ** 32, 2 ** 53, 1e39, Number.NaN],
  ...[0n, -1n, 2n ** 63n, 2n ** 64n, -(2n ** 63n) - 1n, [], [1], [null], new Uint8Array(0), new Date(0), new Map()],
  ...[{}, { typo: 1 }, { case: 'typo' }, { $typeName: 'A' }, { $typeName: 'B' }, { $typeName: undefined }],
]

const typeOf = (text: string) => ProtobufSchema.parse(text, []).descriptor().messages[0]!

class Generator extends SeededRandom {
  schema(): string {
    const isProto2 = this.chance(0.3)
    const field = (index: number) => `${this.pick(types)} f_${index} = ${this.pick([1, 14, 2045, 536_870_900]) + index}`
    const member = (index: number) =>
      this.pick([
        `${isProto2 ? this.pick(['optional', 'required']) : ''} ${field(index)};`,
        `${isProto2 || this.chance(0.5) ? 'optional' : ''} ${field(index)};`,
        `repeated ${field(index)};`,
        `map<${this.pick(keyTypes)}, ${field(index).replace(' ', '> ')};`,
      ])
    const rare = [
      'optional string has_own_property = 100;',
      `repeated sint64 numbers = 100 [packed = ${isProto2}];`,
      ...(isProto2
        ? ['optional group G = 100 { optional int32 a = 1; }', 'optional int32 a = 100 [default = 1];']
        : []),
    ]
    const body = () =>
      `${[0, 1, 2, 3].map(member).join(' ')} oneof choice { ${field(4)}; ${field(5)}; } ${this.chance(0.2) ? this.pick(rare) : ''}`
    const imports = ['timestamp', 'struct', 'wrappers'].map((name) => `import "google/protobuf/${name}.proto";`)
    return `syntax = "proto${isProto2 ? 2 : 3}"; ${imports.join(' ')}
      message A { ${body()} } message B { ${body()} } enum E { X = ${Number(isProto2)}; Y = 2; }`
  }

  message(type: DescMessage, depth: number): Members {
    const plain: Members = {}
    for (const field of type.fields) {
      if (depth > 2 || this.chance(0.25)) continue
      const value = this.#member(field, depth)
      plain[(field.oneof ?? field).localName] = field.oneof === undefined ? value : { case: field.localName, value }
    }
    const message: Members = this.chance(0.3) ? create(type, plain) : plain
    if (this.chance(0.15)) message[this.pick(type.members).localName] = this.pick(oddValues)
    if (this.chance(0.02)) message[this.pick(['$unknown', 'typo'])] = [{ no: 99, wireType: 0, data: Uint8Array.of(1) }]
    return message
  }

  #member(field: DescField, depth: number): unknown {
    const one = () => {
      if (this.chance(0.02)) return this.pick(oddValues)
      if (field.message === undefined) return this.#scalar(scalarOf(field))
      return isUnwrapped(field)
        ? this.#scalar(scalarOf(field.message.fields[0]!))
        : this.message(field.message, depth + 1)
    }
    const many = () => Array.from({ length: this.integer(3) }, one)
    if (field.fieldKind !== 'map') return field.fieldKind === 'list' ? many() : one()
    const key = () => (this.chance(0.1) ? this.pick(['', '-0', '007', '1e3', '__proto__']) : this.#scalar(field.mapKey))
    return Object.fromEntries(many().map((value) => [key(), value]))
  }

  #scalar(type: ScalarType): unknown {
    const name = ScalarType[type]
    if (name === 'STRING') return this.pick(['a', 'a', 'é', 'Ā', '😀', '\ud800']).repeat(this.pick([0, 1, 48, 49, 128]))
    if (name === 'BYTES') return this.bytes(this.pick([0, 1, 127, 128]))
    if (name === 'BOOL') return this.chance(0.5)
    if (name === 'FLOAT' || name === 'DOUBLE') return this.pick([0, -0, 1e-60, Number.NaN, -Infinity, this.float()])
    const bits = Number(name.slice(-2))
    const near = this.pick([0n, 1n, 1n, -1n]) * 2n ** BigInt(this.integer(bits)) - BigInt(this.integer(2))
    const value = /^[UF]/.test(name) ? BigInt.asUintN(bits, near) : BigInt.asIntN(bits, near)
    return bits === 32 || this.chance(0.2) ? Number(value) : value
  }
}

function outcomeOf(encode: () => Uint8Array): string {
  try {
    return Buffer.from(encode()).toString('hex')
  } catch (error) {
    return String(error)
  }
}

function expectSame(type: DescMessage, value: unknown, output: PrefixedWriter, label?: string): string {
  const expected = outcomeOf(() => Buffer.concat([PREFIX, encodeWithLibrary(type, value)]))
  expect(
    outcomeOf(() => encoderOf(type, type).encode(value, output, PREFIX)),
    label,
  ).toBe(expected)
  return expected
}

it('writes the same bytes and throws the same errors as Protobuf-ES', { tags: 'slow' }, () => {
  const counts = { direct: 0, library: 0, rejected: 0 }
  const output = new PrefixedWriter()
  for (let seed = 0; seed < 300; seed++) {
    const random = new Generator(seed)
    const type = typeOf(random.schema())
    for (let index = 0; index < 40; index++) {
      const value = index === 0 ? random.pick(oddValues) : random.message(type, 0)
      const label = `seed ${seed}, value ${index}`
      const outcome = expectSame(type, value, output, label)
      const size = directWriter(type)(Buffer.alloc(random.integer(50)), PREFIX.length, value)
      if (size !== UNSUPPORTED) expect(size, label).toBe(outcome.length / 2)
      counts[size !== UNSUPPORTED ? 'direct' : outcome.includes('Error') ? 'rejected' : 'library'] += 1
    }
  }
  expect(counts.direct).toBeGreaterThan(3000)
  expect(Math.min(counts.library, counts.rejected)).toBeGreaterThan(1000)
})

const chain = typeOf('syntax = "proto3"; message A { A next = 1; string text = 2; }')

it('writes nested messages whose lengths need several bytes, also beyond one slab', () => {
  const output = new PrefixedWriter()
  for (const length of [125, 126, 16_380, 16_381, 40_000, 70_000, 1]) {
    expectSame(chain, { next: { next: { text: 'x'.repeat(length) }, text: 'after' } }, output)
  }
})

it('leaves a value that contains itself to Protobuf-ES', () => {
  const value: Members = {}
  value.next = value
  expect(directWriter(chain)(Buffer.alloc(10), 0, value)).toBe(UNSUPPORTED)
})
