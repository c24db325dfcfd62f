import { type AvroType, compileJsonPrinter, type RecordType } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import { inField } from '../loss.ts'
import { isJsonText } from '../values/json-text.ts'
import { dateOfNumber, decimalOfBytes } from '../values/logical-value.ts'
import { numberCheck } from '../values/number-check.ts'
import { StructCompiler } from '../values/recursion.ts'
import { type ConnectSchema, fieldOf, logicalTypeOf } from '../values/schema.ts'
import { type ConnectValue, setOwn } from '../values/value.ts'
import { readAnything } from './anything.ts'
import type { AvroInput } from './avro-input.ts'
import { branchName, onlyBranch } from './avro-schema.ts'

export type ReadAvro = (input: AvroInput) => ConnectValue

const structs = new StructCompiler<ReadAvro>()

/** Compiles a function that decodes Avro data into values of the corresponding Connect schema. */
export function avroReader(type: AvroType, schema: ConnectSchema | null): ReadAvro {
  if (schema === null) return (input) => readAnything(input)
  if (type.kind === 'union') return unionReader(type, schema)
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') {
    const read = bytesReader(type)
    return (input) => decimalOfBytes(read(input), schema)
  }
  if (logical !== undefined) return (input) => dateOfNumber(logical, input.long())
  switch (type.kind) {
    case 'int':
      return schema.type === 'int8' || schema.type === 'int16' ? smallIntReader(schema.type) : (input) => input.int()
    case 'long':
      return (input) => input.long()
    case 'float':
      return (input) => input.float()
    case 'double':
      return (input) => input.double()
    case 'boolean':
      return (input) => input.boolean()
    case 'string':
      return (input) => input.string()
    case 'bytes':
    case 'fixed':
      return bytesReader(type)
    case 'enum':
      return (input) => type.symbols[input.symbol(type.symbols.length)]!
    case 'array':
      return schema.type === 'map' ? entriesReader(type.items as RecordType, schema) : arrayReader(type.items, schema)
    case 'map':
      return mapReader(type.values, schema)
    case 'record':
      if (isJsonText(schema)) return compileJsonPrinter(type, 'readable').print
      return structs.compile(type, schema, () => structReader(type, schema))
    case 'null':
      return () => null
  }
}

/** Avro does not enforce the range of `connect.type`, so check it here: another producer can write any int. */
function smallIntReader(type: 'int8' | 'int16'): ReadAvro {
  const check = numberCheck(type)!
  return (input) => {
    const value = input.int()
    if (check(value) === undefined) throw new DataError(`${value} is out of range for "connect.type": "${type}"`)
    return value
  }
}

function bytesReader(type: AvroType): (input: AvroInput) => Buffer {
  return type.kind === 'fixed' ? (input) => input.bytes(type.size) : (input) => input.bytes()
}

function unionReader(type: AvroType & { kind: 'union' }, schema: ConnectSchema): ReadAvro {
  const isOptional = onlyBranch(type) !== undefined
  const readers = type.branches.map((branch) => {
    if (branch.kind === 'null') return () => null
    if (isOptional) return avroReader(branch, schema)
    const name = branchName(branch, type.branches)
    const read = avroReader(branch, fieldOf(schema, name)!.schema)
    return (input: AvroInput) => {
      const struct = Object.fromEntries(schema.fields!.map((field) => [field.name, null as ConnectValue]))
      setOwn(struct, name, read(input))
      return struct
    }
  })
  return (input) => readers[input.branch(readers.length)]!(input)
}

function arrayReader(items: AvroType, schema: ConnectSchema): ReadAvro {
  const read = avroReader(items, schema.valueSchema ?? null)
  return (input) => {
    const values: ConnectValue[] = []
    input.items(() => values.push(read(input)))
    return values
  }
}

function mapReader(values: AvroType, schema: ConnectSchema): ReadAvro {
  const read = avroReader(values, schema.valueSchema ?? null)
  return (input) => {
    const object = {}
    input.items(() => setOwn(object, input.string(), read(input)))
    return object
  }
}

function entriesReader({ fields: [key, item] }: RecordType, schema: ConnectSchema): ReadAvro {
  const readKey = avroReader(key!.type, schema.keySchema ?? null)
  const readItem = avroReader(item!.type, schema.valueSchema ?? null)
  return (input) => {
    const map = new Map<ConnectValue, ConnectValue>()
    input.items(() => map.set(readKey(input), readItem(input)))
    return map
  }
}

function structReader({ fields }: RecordType, schema: ConnectSchema): ReadAvro {
  const readers = fields.map(({ name, type }) => ({ name, read: avroReader(type, fieldOf(schema, name)!.schema) }))
  return (input) => {
    // Pass a depth of 0, because StructCompiler already limits the nesting depth.
    input.enter(0, readers.length)
    const struct = {}
    for (const { name, read } of readers) {
      try {
        setOwn(struct, name, read(input))
      } catch (error) {
        throw inField(error, name)
      }
    }
    return struct
  }
}
