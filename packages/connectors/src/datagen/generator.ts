/**
 * Generates random data in Avro's binary format, following the `arg.properties` of Confluent's Avro Random Generator.
 */
import { ConfigError } from '@ottla/connect'
import { AvroOutput } from '@ottla/connect/formats'
import { messageOf, type Random } from '@ottla/platform'
import { type ArrayType, type AvroType, type Json, JsonNumber, type MapType } from '@ottla/serdes/formats'
import RandExp from 'randexp'
import { writeConstant } from './avro-constant.ts'

/** The state used while generating one record. */
export interface Draw {
  readonly random: Random
  /** The record's index in the sequence. */
  readonly index: number
  /** The remaining number of characters and items that the record may contain. */
  budget: number
}

type Generate = (draw: Draw, output: AvroOutput) => void
type Arguments = ReadonlyMap<string, Json>

const SIZE_MAX = 1024 * 1024

const numeric = ['range', 'iteration']
const supported: Readonly<Record<string, readonly string[]>> = {
  int: numeric,
  long: numeric,
  float: numeric,
  double: numeric,
  boolean: ['odds', 'iteration'],
  string: ['length', 'regex', 'prefix', 'suffix', 'iteration'],
  bytes: ['length'],
  decimal: ['range'],
  array: ['length'],
  map: ['length', 'keys'],
}

export function newDraw(random: Random, index: number): Draw {
  return { random, index, budget: SIZE_MAX }
}

export function generatorOf(type: AvroType): Generate {
  if (type.kind === 'union') {
    const branches = type.branches.map(generatorOf)
    return (draw, output) => {
      const index = draw.random.integer(branches.length)
      output.long(index)
      branches[index]!(draw, output)
    }
  }
  const given = objectOf(type.properties.get('arg.properties'))
  const kind = type.properties.get('logicalType') === 'decimal' ? 'decimal' : type.kind
  for (const name of given.keys())
    if (name !== 'options' && !supported[kind]?.includes(name))
      throw new ConfigError(`${name} is not supported for ${kind}`)
  const options = given.get('options')
  if (options !== undefined) return optionGenerator(type, options, given)
  if (kind === 'decimal') return decimalGenerator(type, given)
  switch (type.kind) {
    case 'null':
      return () => {}
    case 'boolean': {
      const start = objectOf(given.get('iteration')).get('start')
      const odds = numberOf(given, 'odds') ?? 0.5
      return ({ random, index }, output) =>
        output.byte(start === undefined ? Number(random.float() < odds) : (Number(start === true) + index) % 2)
    }
    case 'int':
    case 'long':
    case 'float':
    case 'double': {
      const method = type.kind === 'int' ? 'long' : type.kind
      const next = numberMaker(given, method === 'long', limitOf(type.kind, type.properties.get('logicalType')))
      return (draw, output) => output[method](next(draw))
    }
    case 'string': {
      const next = stringMaker(given)
      return (draw, output) => output.string(next(draw))
    }
    case 'bytes': {
      const length = lengthMaker(given)
      return (draw, output) => output.bytes(draw.random.bytes(length(draw)))
    }
    case 'fixed':
      return (draw, output) => output.raw(draw.random.bytes(spend(draw, type.size)))
    case 'enum':
      return ({ random }, output) => output.long(random.integer(type.symbols.length))
    case 'array':
    case 'map':
      return collectionGenerator(type, given)
    case 'record': {
      const fields = type.fields.map(({ name, type: inner }) => {
        try {
          return generatorOf(inner)
        } catch (error) {
          throw new ConfigError(`${name}: ${messageOf(error)}`)
        }
      })
      return (draw, output) => {
        for (const generate of fields) generate(draw, output)
      }
    }
  }
}

function optionGenerator(type: AvroType, options: Json, given: Arguments): Generate {
  if (type.kind === 'string') {
    const next = stringMaker(given)
    return (draw, output) => output.string(next(draw))
  }
  const scratch = new AvroOutput()
  const encoded = listOf(options).map((option) => scratch.collect(() => writeConstant(type, option, scratch)))
  return (draw, output) => {
    const bytes = encoded[draw.random.integer(encoded.length)]!
    spend(draw, bytes.length)
    output.raw(bytes)
  }
}

function collectionGenerator(type: ArrayType | MapType, given: Arguments): Generate {
  const length = lengthMaker(given)
  const key = type.kind === 'map' ? stringMaker(objectOf(given.get('keys'))) : undefined
  const item = generatorOf(type.kind === 'map' ? type.values : type.items)
  return (draw, output) => {
    const count = length(draw)
    if (count > 0) output.long(count)
    for (let index = 0; index < count; index += 1) {
      if (key !== undefined) output.string(key(draw))
      item(draw, output)
    }
    output.long(0)
  }
}

function decimalGenerator(type: Exclude<AvroType, { kind: 'union' }>, given: Arguments): Generate {
  const factor = 10 ** (numberOf(type.properties, 'scale') ?? 0)
  const next = numberMaker(given, false, 10 ** Math.min(numberOf(type.properties, 'precision') ?? 15, 15) / factor)
  return (draw, output) => {
    const size = type.kind === 'fixed' ? spend(draw, type.size) : 8
    const unscaled = BigInt.asUintN(8 * size, BigInt(Math.floor(next(draw) * factor)))
    output[type.kind === 'fixed' ? 'raw' : 'bytes'](Buffer.from(unscaled.toString(16).padStart(2 * size, '0'), 'hex'))
  }
}

/** Returns the upper bound for values of a type that has no `range`. Dates stay before 2030. */
function limitOf(kind: string, logicalType: Json | undefined): number {
  const limits: Record<string, number> = { date: 21_900, 'time-millis': 86_400_000, 'timestamp-millis': 1.89e12 }
  return limits[String(logicalType)] ?? (kind === 'int' ? 2 ** 31 - 1 : kind === 'long' ? Number.MAX_SAFE_INTEGER : 1)
}

function numberMaker(given: Arguments, isWhole: boolean, limit: number): (draw: Draw) => number {
  if (given.has('iteration')) return iterationMaker(objectOf(given.get('iteration')), isWhole)
  const range = objectOf(given.get('range'))
  const min = numberOf(range, 'min') ?? 0
  const max = numberOf(range, 'max') ?? Math.max(limit, min + 1)
  if (min >= max) throw new ConfigError('the min of a range has to be below its max')
  return ({ random }) => (isWhole ? Math.floor : Number)(min + random.float() * (max - min))
}

function iterationMaker(iteration: Arguments, isWhole: boolean): (draw: Draw) => number {
  const start = numberOf(iteration, 'start')
  if (start === undefined) throw new ConfigError('an iteration needs a start')
  const restart = numberOf(iteration, 'restart')
  const step = numberOf(iteration, 'step') ?? (restart !== undefined && restart < start ? -1 : 1)
  const first = (numberOf(iteration, 'initial') ?? start) - start
  const span = restart === undefined ? Infinity : restart - start
  if (span === 0 || (isWhole && ![start, step, first].every(Number.isSafeInteger)))
    throw new ConfigError('an iteration needs numbers of its type, and a restart that differs from its start')
  return ({ index }) => start + ((first + index * step) % span)
}

function lengthMaker(given: Arguments): (draw: Draw) => number {
  const length = given.get('length')
  const fixed = length instanceof JsonNumber ? Number(length.text) : undefined
  const bounds = objectOf(fixed === undefined ? length : undefined)
  const min = fixed ?? numberOf(bounds, 'min') ?? (length === undefined ? 8 : 0)
  const max = fixed === undefined ? (numberOf(bounds, 'max') ?? Math.max(16, min + 1)) : min + 1
  if (!Number.isInteger(min) || min < 0 || min >= max)
    throw new ConfigError('a length needs a min of 0 or more, below its max')
  return (draw) => spend(draw, min + draw.random.integer(max - min))
}

function stringMaker(given: Arguments): (draw: Draw) => string {
  const [prefix, suffix] = ['prefix', 'suffix'].map((name) => String(given.get(name) ?? ''))
  const middle = middleMaker(given)
  return (draw) => {
    const text = prefix + middle(draw) + suffix
    spend(draw, text.length)
    return text
  }
}

function middleMaker(given: Arguments): (draw: Draw) => string {
  const [options, regex] = [given.get('options'), given.get('regex')]
  if (options !== undefined) {
    const texts = listOf(options)
    if (!texts.every((text) => typeof text === 'string')) throw new ConfigError('an option is not a valid string')
    return ({ random }) => texts[random.integer(texts.length)]!
  }
  if (given.has('iteration')) {
    const next = iterationMaker(objectOf(given.get('iteration')), true)
    return (draw) => String(next(draw))
  }
  if (regex !== undefined) return regexMaker(String(regex), given)
  const length = lengthMaker(given)
  return (draw) => Buffer.from(draw.random.bytes(length(draw)).map((byte) => 97 + (byte % 26))).toString()
}

function regexMaker(pattern: string, given: Arguments): (draw: Draw) => string {
  if (given.has('length'))
    throw new ConfigError('length is not supported beside regex; put a count such as {8} into the regex')
  const strings = new RandExp(pattern)
  strings.max = 10
  return (draw) => {
    strings.randInt = (from, to) => {
      // The RandExp library calls this function to pick both repeat counts and characters. Each result is subtracted
      // from the record's size limit, which bounds the output of patterns such as `(a{9999}){9999}`.
      const drawn = from + draw.random.integer(to - from + 1)
      spend(draw, from > 0 ? drawn : Math.max(1, drawn >> 8))
      return drawn
    }
    return strings.gen()
  }
}

function spend(draw: Draw, size: number): number {
  draw.budget -= size
  if (draw.budget < 0) throw new ConfigError(`a record would have more than ${SIZE_MAX} characters and items`)
  return size
}

function objectOf(json: Json | undefined): Arguments {
  if (json === undefined || json instanceof Map) return json ?? new Map()
  throw new ConfigError('arg.properties, range, iteration, keys and a length with bounds have to be objects')
}

function listOf(options: Json): readonly Json[] {
  if (Array.isArray(options) && options.length > 0) return options
  throw new ConfigError('options has to be an array that is not empty; a file of options is not supported')
}

function numberOf(object: Arguments, name: string): number | undefined {
  const json = object.get(name)
  if (json === undefined || json instanceof JsonNumber) return json && Number(json.text)
  throw new ConfigError(`${name} has to be a number`)
}
