import {
  create,
  type DescExtension,
  type DescField,
  type DescMessage,
  type Message,
  ScalarType,
  type UnknownField,
} from '@bufbuild/protobuf'
import { scalarZeroValue } from '@bufbuild/protobuf/reflect'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import type { Struct } from '@bufbuild/protobuf/wkt'
import { type AnyField, cached, checkDepth, DEPTH_MAX, isGroup, scalarOf, wireTypeOf } from './field.ts'
import { inheritedNames, isPlainStruct, isUnwrapped, type Members, structToObject } from './message-shape.ts'

type Target = Members & { $unknown?: UnknownField[] }
type ReadField = (target: Target, input: Input, depth: number) => void
type ReadScalar = (input: Input) => unknown
/** Field readers by tag (field number and wire type), so a known field with another wire type is treated as unknown. */
type FieldReaders = Map<number, ReadField>
/** Reads a nested message. A field that occurs twice is merged into `previous`. */
type ReadChild = (input: Input, depth: number, previous: unknown) => unknown

class Input extends BinaryReader {
  readonly data: Uint8Array

  constructor(data: Uint8Array) {
    super(data)
    this.data = data
  }

  /** Reads a length, and returns the position after that many bytes. */
  delimitedEnd(): number {
    const end = this.uint32() + this.pos
    if (end > this.len) throw truncated()
    return end
  }
}

/**
 * Decodes bytes into Protobuf-ES messages. That library's `fromBinary` ignores wire types, message boundaries and the
 * values of closed enums in lists and maps, so it returns wrong values in cases where Google's libraries keep an
 * unknown field.
 */
class MessageReader {
  readonly #isIdiomatic: boolean
  readonly #readersOf = cached((type: DescMessage): FieldReaders => {
    return new Map(type.fields.flatMap((field) => this.#fieldReaders(field, field.localName)))
  })
  readonly #extensionReaders = cached((field: DescExtension) => new Map(this.#fieldReaders(field, 'value')))

  constructor({ isIdiomatic }: { readonly isIdiomatic: boolean }) {
    this.#isIdiomatic = isIdiomatic
  }

  read(type: DescMessage, bytes: Uint8Array, depth = 0): Message {
    const message = emptyMessage(type)
    readFields(message, new Input(bytes), this.#readersOf(type), depth, bytes.length)
    return message as unknown as Message
  }

  /** The value of an extension, which is stored among the unknown fields. `undefined` if none of them is valid for it. */
  readExtension(extension: DescExtension, stored: readonly UnknownField[], depth: number): unknown {
    const target: Target = extension.fieldKind === 'list' ? { value: [] } : {}
    const readers = this.#extensionReaders(extension)
    for (const { no, wireType, data } of stored) readers.get(tagOf(no, wireType))?.(target, new Input(data), depth)
    return Array.isArray(target.value) && target.value.length === 0 ? undefined : target.value
  }

  #fieldReaders(field: AnyField, key: string): [number, ReadField][] {
    if (field.fieldKind === 'map') return [[tagOf(field.number, WireType.LengthDelimited), this.#entryReader(field)]]
    const store = storeOf(field, key)
    if (field.message !== undefined) {
      const readChild = this.#childReader(field, field.message)
      const previousOf = previousValueOf(field, key)
      const wireType = isGroup(field) ? WireType.StartGroup : WireType.LengthDelimited
      const read: ReadField = (target, input, depth) => store(target, readChild(input, depth, previousOf(target)))
      return [[tagOf(field.number, wireType), read]]
    }
    const wireType = wireTypeOf(scalarOf(field))
    const readOne = valueReader(field, store)
    const readers: [number, ReadField][] = [[tagOf(field.number, wireType), readOne]]
    // A repeated field is accepted both packed and unpacked, whichever the schema declares.
    if (field.fieldKind === 'list' && wireType !== WireType.LengthDelimited) {
      const readPacked: ReadField = (target, input, depth) => {
        const end = input.delimitedEnd()
        while (input.pos < end) readOne(target, input, depth)
        if (input.pos > end) throw truncated()
      }
      readers.push([tagOf(field.number, WireType.LengthDelimited), readPacked])
    }
    return readers
  }

  #childReader(field: AnyField, type: DescMessage): ReadChild {
    const endTag = isGroup(field) ? tagOf(field.number, WireType.EndGroup) : undefined
    // The nested message's field readers are looked up on first use, because a message may contain itself.
    let readers: FieldReaders | undefined
    const read = (input: Input, depth: number, previous: unknown): Target => {
      readers ??= this.#readersOf(type)
      const child = (previous as Target | undefined) ?? emptyMessage(type)
      readFields(child, input, readers, depth + 1, endTag === undefined ? input.delimitedEnd() : input.len, endTag)
      return child
    }
    if (this.#isIdiomatic && isUnwrapped(field)) {
      return (input, depth, value) => read(input, depth, value === undefined ? undefined : { value }).value
    }
    if (!this.#isIdiomatic || !isPlainStruct(field)) return read
    return (input, depth, previous) => {
      const object = structToObject(read(input, depth, undefined) as unknown as Struct)
      if (previous === undefined) return object
      for (const [key, value] of Object.entries(object)) setOwn(previous as Members, key, value)
      return previous
    }
  }

  #entryReader(field: DescField & { fieldKind: 'map' }): ReadField {
    const readKey = scalarReader(field.mapKey, field.utf8Validation)
    const readers: FieldReaders = new Map()
    readers.set(tagOf(1, wireTypeOf(field.mapKey)), (entry, input) => {
      entry.key = readKey(input)
    })
    const { message, localName, number } = field
    const readValue: ReadChild =
      message === undefined ? scalarReader(scalarOf(field), field.utf8Validation) : this.#childReader(field, message)
    const wireType = message === undefined ? wireTypeOf(scalarOf(field)) : WireType.LengthDelimited
    readers.set(tagOf(2, wireType), (entry, input, depth) => {
      entry.value = readValue(input, depth, entry.value)
    })
    const missingValue = (): unknown => {
      if (field.enum !== undefined) return field.enum.values[0]!.number
      if (message === undefined) return scalarZeroValue(scalarOf(field), false)
      return this.#isIdiomatic && isPlainStruct(field) ? {} : emptyMessage(message)
    }
    const allowed = closedValuesOf(field)
    return (target, input, depth) => {
      const start = input.pos
      const entry: Target = { key: undefined, value: undefined }
      readFields(entry, input, readers, depth, input.delimitedEnd())
      const value = entry.value ?? missingValue()
      // A map cannot hold a partly understood entry, so the whole entry is kept as an unknown field.
      if (entry.$unknown !== undefined || allowed?.has(value) === false) {
        keepUnknown(target, number, WireType.LengthDelimited, input.data.subarray(start, input.pos))
      } else setOwn(target[localName] as Members, String(entry.key ?? scalarZeroValue(field.mapKey, false)), value)
    }
  }
}

/** Returns values as Protobuf-ES declares them: wrappers are unwrapped, and a `Struct` is a JSON object. */
export const idiomaticReader = new MessageReader({ isIdiomatic: true })

/** Returns every message as a message object, including wrappers and `Struct`. */
export const literalReader = new MessageReader({ isIdiomatic: false })

/** Reads fields up to the position `end`, or those of a group up to its `endTag`. */
function readFields(target: Target, input: Input, readers: FieldReaders, depth: number, end: number, endTag?: number) {
  checkDepth(depth)
  while (input.pos < end) {
    const start = input.pos
    const tag = input.uint32()
    const read = readers.get(tag)
    if (read !== undefined) read(target, input, depth)
    else if (tag === endTag) return
    else {
      // `tag` rejects field number 0 and invalid wire types.
      input.pos = start
      const [number, wireType] = input.tag()
      keepUnknown(target, number, wireType, input.skip(wireType, number, DEPTH_MAX - depth))
    }
  }
  if (input.pos > end || endTag !== undefined) throw truncated()
}

function emptyMessage(type: DescMessage): Target {
  const message = create(type) as unknown as Target
  for (const name of inheritedNames(type)) if (typeof message[name] === 'function') message[name] = undefined
  return message
}

function valueReader(field: AnyField, store: (target: Target, value: unknown) => void): ReadField {
  const read = scalarReader(scalarOf(field), field.utf8Validation)
  if ('longAsString' in field && field.longAsString) return (target, input) => store(target, String(read(input)))
  const allowed = closedValuesOf(field)
  if (allowed === undefined) return (target, input) => store(target, read(input))
  return (target, input) => {
    const start = input.pos
    const value = read(input)
    if (allowed.has(value)) store(target, value)
    else keepUnknown(target, field.number, WireType.Varint, input.data.subarray(start, input.pos))
  }
}

function closedValuesOf(field: AnyField): ReadonlySet<unknown> | undefined {
  return field.enum === undefined || field.enum.open ? undefined : new Set(field.enum.values.map((one) => one.number))
}

function storeOf(field: AnyField, key: string): (target: Target, value: unknown) => void {
  if (field.fieldKind === 'list') return (target, value) => void (target[key] as unknown[]).push(value)
  const oneof = field.oneof?.localName
  if (oneof === undefined) {
    return (target, value) => {
      target[key] = value
    }
  }
  return (target, value) => {
    target[oneof] = { case: key, value }
  }
}

function previousValueOf(field: AnyField, key: string): (target: Target) => unknown {
  if (field.fieldKind === 'list') return () => undefined
  const oneof = field.oneof?.localName
  if (oneof === undefined) return (target) => target[key]
  return (target) => {
    const choice = target[oneof] as Members
    return choice.case === key ? choice.value : undefined
  }
}

const scalarReaders: Readonly<Record<ScalarType, ReadScalar>> = {
  [ScalarType.DOUBLE]: (input) => input.double(),
  [ScalarType.FLOAT]: (input) => input.float(),
  [ScalarType.INT64]: (input) => input.int64(),
  [ScalarType.UINT64]: (input) => input.uint64(),
  [ScalarType.INT32]: (input) => input.int32(),
  [ScalarType.FIXED64]: (input) => input.fixed64(),
  [ScalarType.FIXED32]: (input) => input.fixed32(),
  [ScalarType.BOOL]: (input) => input.bool(),
  [ScalarType.STRING]: (input) => input.string(false),
  [ScalarType.BYTES]: (input) => input.bytes(),
  [ScalarType.UINT32]: (input) => input.uint32(),
  [ScalarType.SFIXED32]: (input) => input.sfixed32(),
  [ScalarType.SFIXED64]: (input) => input.sfixed64(),
  [ScalarType.SINT32]: (input) => input.sint32(),
  [ScalarType.SINT64]: (input) => input.sint64(),
}

function scalarReader(scalar: ScalarType, validatesUtf8: boolean): ReadScalar {
  return scalar === ScalarType.STRING && validatesUtf8 ? (input) => input.string(true) : scalarReaders[scalar]
}

function tagOf(number: number, wireType: WireType): number {
  return number * 8 + wireType
}

function keepUnknown(target: Target, no: number, wireType: WireType, data: Uint8Array): void {
  target.$unknown ??= []
  target.$unknown.push({ no, wireType, data })
}

function setOwn(object: Members, key: string, value: unknown): void {
  if (key !== '__proto__') object[key] = value
  else Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true })
}

function truncated(): RangeError {
  return new RangeError('a Protobuf field extends past the end of its message')
}
