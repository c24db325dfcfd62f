import type { AvroOutput } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import { float64, int32, TypedNumber } from '../values/typed-number.ts'
import { type ConnectValue, setOwn } from '../values/value.ts'
import { bytesOf } from '../values/value-bytes.ts'
import { described, kindOfValue, type ValueKind } from '../values/value-kind.ts'
import type { AvroInput } from './avro-input.ts'

/**
 * The fields of the Avro record `Anything`, which holds a schemaless value. Only the field for the value's type is set.
 */
const fields = ['boolean', 'bytes', 'double', 'float', 'int', 'long', 'string', 'array', 'map'] as const

const fieldFor: Partial<Record<ValueKind, (typeof fields)[number]>> = {
  boolean: 'boolean',
  bytes: 'bytes',
  float64: 'double',
  float32: 'float',
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  string: 'string',
  array: 'array',
  map: 'map',
}

export function writeAnything(value: ConnectValue, output: AvroOutput): void {
  const kind = kindOfValue(value)
  const set = fieldFor[kind]
  if (set === undefined && kind !== 'null') throw new DataError(`${described(value)} can only be written with a schema`)
  for (const field of fields) {
    output.long(field === set ? 1 : 0)
    if (field === set) writeField(field, value, output)
  }
}

function writeField(field: (typeof fields)[number], value: ConnectValue, output: AvroOutput): void {
  switch (field) {
    case 'boolean':
      output.byte(value ? 1 : 0)
      break
    case 'bytes':
      output.bytes(bytesOf(value)!)
      break
    case 'double':
      output.double(Number(value))
      break
    case 'float':
      output.float(Number(value))
      break
    case 'int':
    case 'long':
      output.long(typeof value === 'bigint' ? value : Number(value))
      break
    case 'string':
      output.string(value as string)
      break
    case 'array':
      writeItems(value as readonly ConnectValue[], output, (item) => writeAnything(item, output))
      break
    case 'map':
      writeItems(value instanceof Map ? [...value] : Object.entries(value as object), output, ([key, item]) => {
        writeAnything(key, output)
        writeAnything(item, output)
      })
  }
}

function writeItems<T>(items: readonly T[], output: AvroOutput, write: (item: T) => void): void {
  if (items.length > 0) output.long(items.length)
  for (const item of items) write(item)
  output.long(0)
}

/** The maximum nesting depth of a schemaless value. Each level of lists or maps uses a stack frame. */
const DEPTH_MAX = 1000

export function readAnything(input: AvroInput, depth = 0): ConnectValue {
  if (depth > DEPTH_MAX) throw new DataError(`the data are nested more than ${DEPTH_MAX} levels deep`)
  let value: ConnectValue = null
  for (const field of fields) if (input.int() === 1) value = readField(field, input, depth)
  return value
}

function readField(field: (typeof fields)[number], input: AvroInput, depth: number): ConnectValue {
  switch (field) {
    case 'boolean':
      return input.boolean()
    case 'bytes':
      return input.bytes()
    case 'double':
      return float64(input.double())
    case 'float':
      return new TypedNumber('float32', input.float())
    case 'int':
      return int32(input.int())
    case 'long':
      return input.long()
    case 'string':
      return input.string()
    case 'array': {
      const items: ConnectValue[] = []
      input.items(() => items.push(readAnything(input, depth + 1)))
      return items
    }
    case 'map': {
      const entries: [ConnectValue, ConnectValue][] = []
      input.items(() => entries.push([readAnything(input, depth + 1), readAnything(input, depth + 1)]))
      if (entries.some(([key]) => typeof key !== 'string')) return new Map(entries)
      const object = {}
      for (const [key, item] of entries) setOwn(object, key as string, item)
      return object
    }
  }
}
