// @module-tag slow
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { parseJson } from '../../json.ts'
import { AvroSchema } from '../avro-schema.ts'
import { findIncompatibilities } from '../compatibility.ts'
import { parseAvro } from '../parser.ts'
import { evolveSchema, randomSchema } from '../testing/random-schema.ts'
import { randomValue } from '../testing/random-value.ts'
import type { AvroType } from '../type.ts'
import { writeJson } from './from-json.ts'
import { compileAvroDecoder, compileAvroEncoder } from './index.ts'
import { AvroInput } from './input.ts'
import { AvroOutput } from './output.ts'
import { skipValue } from './skip.ts'
import { compileJsonPrinter } from './to-json.ts'

const SCHEMA_COUNT = 200

/** Generates random schemas in the registry's canonical form, with values and a label for replaying the case. */
function* cases() {
  for (let seed = 0; seed < SCHEMA_COUNT; seed++) {
    const random = new SeededRandom(seed)
    const { text } = AvroSchema.parse(randomSchema(random))
    const type = parseAvro(text)
    const values = Array.from({ length: 4 }, () => randomValue(type, random))
    yield { random, type, values, label: `seed ${seed}: ${text}` }
  }
}

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

/** Runs a function and returns its result, or the error that it throws. */
function attempt<T>(run: () => T): T | Error {
  try {
    return run()
  } catch (error) {
    return error as Error
  }
}

it('re-encodes every value byte for byte, however it was split into blocks', () => {
  for (const { type, values, label } of cases()) {
    const [decode, encode] = [
      compileAvroDecoder(type, { longs: 'bigint' }),
      compileAvroEncoder(type, { longs: 'bigint' }),
    ]
    for (const { plain, blocked } of values) expect(hex(encode(decode(blocked))), label).toBe(hex(plain))
  }
})

it.each([{}, { logicalTypes: true }])('is exact or reports a range error with %j', (form) => {
  let exactCount = 0
  for (const { type, values, label } of cases()) {
    const [decode, encode] = [compileAvroDecoder(type, form), compileAvroEncoder(type, form)]
    for (const { plain } of values) {
      const value = attempt(() => decode(plain))
      if (value instanceof Error) expect(value.message, label).toMatch(/precision loss|range of a Date/)
      else expect(hex(encode(value)), label).toBe(hex(plain))
      if (!(value instanceof Error)) exactCount++
    }
  }
  expect(exactCount).toBeGreaterThan(3 * SCHEMA_COUNT)
})

it.each(['standard', 'readable'] as const)('writes %s JSON back byte for byte', (style) => {
  const output = new AvroOutput()
  for (const { type, values, label } of cases()) {
    const { print } = compileJsonPrinter(type, style)
    for (const { plain, blocked } of values) {
      const text = print(new AvroInput(blocked))
      expect(writeJson(type, parseJson(text), output), `${label} ${text}`).toBeUndefined()
      expect(hex(output.finish()), `${label} ${text}`).toBe(hex(plain))
    }
  }
})

it("resolves every value to the reader's schema if the registry considers the pair compatible", () => {
  let compatibleCount = 0
  for (const { random, type, values, label } of cases()) {
    const text = evolveSchema(type, random)
    const reader = parseAvro(text)
    const isCompatible = findIncompatibilities(reader, type).length === 0
    if (isCompatible) compatibleCount++
    const decode = compileAvroDecoder(type, { reader, longs: 'bigint' })
    const [encode, decodeAgain] = [
      compileAvroEncoder(reader, { longs: 'bigint' }),
      compileAvroDecoder(reader, { longs: 'bigint' }),
    ]
    for (const { blocked } of values) {
      const value = attempt(() => decode(blocked))
      if (value instanceof Error && !isCompatible) expect(value.message, label).toMatch(/cannot be read as|lacks/)
      else expect(decodeAgain(encode(value)), `${label} as ${text}`).toEqual(value)
    }
  }
  expect(compatibleCount).toBeGreaterThan(SCHEMA_COUNT / 2)
})

function damage(bytes: Buffer, random: SeededRandom): Buffer {
  const at = random.integer(bytes.length + 1)
  const inserted = random.pick([
    Buffer.from('feffffffffffffffff01', 'hex'),
    Buffer.from('ffffffff0f', 'hex'),
    random.bytes(1),
    random.bytes(9),
  ])
  return Buffer.concat([bytes.subarray(0, at), inserted, bytes.subarray(at + random.integer(3))])
}

function consumers(type: AvroType): ((bytes: Buffer) => unknown)[] {
  const whole = (read: (input: AvroInput) => unknown) => (bytes: Buffer) => {
    const input = new AvroInput(bytes)
    read(input)
    input.end()
  }
  const { print } = compileJsonPrinter(type, 'readable')
  return [compileAvroDecoder(type, { longs: 'bigint' }), whole((input) => JSON.parse(print(input)))]
}

it('rejects every truncated value', () => {
  for (const { random, type, values, label } of cases()) {
    const { blocked } = values[0]!
    if (blocked.length === 0) continue
    const cut = blocked.subarray(0, random.integer(blocked.length))
    for (const read of consumers(type)) expect(() => read(cut), label).toThrow('truncated')
    expect(() => skipValue(type, new AvroInput(cut), 0), label).toThrow('truncated')
  }
})

it('reads corrupt data or rejects it with its own errors, identically in each reader', () => {
  const known = /^(valid|truncated|trailing data|the data |an? (int|long) in the data|.* do not fit into)/
  for (const { random, type, values, label } of cases()) {
    const readers = consumers(type)
    for (const { blocked } of [...values, ...values]) {
      const bytes = damage(blocked, random)
      const results = readers.map((read) => attempt(() => read(bytes)))
      const [first, second] = results.map((result) => (result instanceof Error ? result.message : 'valid'))
      expect(first, `${label} ${hex(bytes)}`).toMatch(known)
      expect(second, `${label} ${hex(bytes)}`).toBe(first)
    }
  }
})
