import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import { FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt'
import { hasHiddenContent } from '../hidden-content.ts'
import type { PropertyWatch } from '../unknown-properties.ts'
import { cached, DEPTH_MAX, isGroup, isImplicit, isZero, scalarOf, wireTypeOf } from './field.ts'
import { isPlainStruct, isUnwrapped, type Members, reachesInheritedNames } from './message-shape.ts'
import { scalarWriters, UNSUPPORTED, type WriteScalar, writeLength, writeVarint } from './scalar-writers.ts'

/** Describes the message that contains a value. */
interface Parent {
  readonly depth: number
  /** True for a plain object. Unlike a message from `create`, it may omit fields and contain other plain objects. */
  readonly isPlain: boolean
  /** While it is active, a message with a property that is not a field is unsupported, so that the caller reports it. */
  readonly watch: PropertyWatch | undefined
}

type Write = (bytes: Buffer, position: number, value: unknown, parent: Parent) => number

const unsupported = () => UNSUPPORTED

/**
 * Returns a function that writes a message or a plain object with the same bytes as `toBinary` of Protobuf-ES. It does
 * not support invalid values, values that need a conversion, unknown fields, groups or `Struct`.
 */
export function directWriter(type: DescMessage, watch?: PropertyWatch): WriteScalar {
  if (reachesInheritedNames(type)) return unsupported
  const write = messageWriter(type)
  const root: Parent = { depth: 0, isPlain: true, watch }
  return (bytes, position, value) => write(bytes, position, value, root)
}

const messageWriter = cached((type: DescMessage): Write => {
  const { typeName } = type
  const names = new Set(type.members.map(({ localName }) => localName))
  const order = ['$typeName', ...names]
  const fields = type.fields
    .toSorted((one, other) => one.number - other.number)
    .map((field) => ({
      name: (field.oneof ?? field).localName,
      isExplicit: field.oneof === undefined && !isImplicit(field),
      isRequired: field.presence === FeatureSet_FieldPresence.LEGACY_REQUIRED,
      write: fieldWriter(field),
    }))
  if (type.fields.some(hasUnusualZero)) return unsupported
  return (bytes, start, value, parent) => {
    if (!isMembers(value) || parent.depth > DEPTH_MAX) return UNSUPPORTED
    const isPlain = value.$typeName !== typeName
    if (isPlain ? !parent.isPlain || !hasOnly(value, names) : value.$unknown !== undefined) return UNSUPPORTED
    const { watch } = parent
    if (!isPlain && watch?.isActive && hasOthers(value, order, names)) return UNSUPPORTED
    const self = { depth: parent.depth + 1, isPlain, watch }
    let position = start
    for (let index = 0; index < fields.length && position !== UNSUPPORTED; index++) {
      const { name, isExplicit, isRequired, write } = fields[index]!
      const member = value[name]
      // A proto2 message inherits the defaults of its unset fields.
      const isUnset = isPlain
        ? member === undefined || member === null
        : isExplicit && (member === undefined || !Object.hasOwn(value, name))
      if (!isUnset) position = write(bytes, position, member, self)
      else if (isRequired) return UNSUPPORTED
    }
    return position
  }
})

/** Whether a field with implicit presence has a default other than zero, which protoc would reject. */
function hasUnusualZero(field: DescField): boolean {
  if (!isImplicit(field) || (field.fieldKind !== 'scalar' && field.fieldKind !== 'enum')) return false
  return field.proto.defaultValue !== '' || (field.enum !== undefined && field.enum.values[0]?.number !== 0)
}

function isMembers(value: unknown): value is Members {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function hasOnly(value: Members, names: ReadonlySet<string>): boolean {
  let isEmpty = true
  for (const name in value) {
    if (!names.has(name)) return false
    isEmpty = false
  }
  return !('$typeName' in value || (isEmpty && hasHiddenContent(value)))
}

/** Most messages have their properties in the usual order, which saves the lookups. */
function hasOthers(value: Members, order: readonly string[], names: ReadonlySet<string>): boolean {
  let index = 0
  for (const name in value) if (name !== order[index++] && !names.has(name) && name !== '$typeName') return true
  return false
}

function fieldWriter(field: DescField): Write {
  if (field.fieldKind === 'map') return mapWriter(field)
  if (field.fieldKind === 'list') return listWriter(field)
  const tag = tagOf(field.number, field)
  const write = valueWriter(field)
  if (field.oneof !== undefined) {
    const { localName } = field
    // Only the first field of a oneof checks the case.
    const cases =
      field === field.oneof.fields[0] ? new Set<unknown>(field.oneof.fields.map((one) => one.localName)) : undefined
    return (bytes, position, oneof, parent) => {
      if (!isMembers(oneof)) return UNSUPPORTED
      if (oneof.case === localName) return write(bytes, writeVarint(bytes, position, tag), oneof.value, parent)
      if (cases === undefined) return position
      return (oneof.case === undefined ? 'case' in oneof : cases.has(oneof.case)) ? position : UNSUPPORTED
    }
  }
  const omitsZero = isImplicit(field)
  return (bytes, position, value, parent) => {
    // The value is written first, because that checks its type: 0 is not the zero value of a string.
    const end = write(bytes, writeVarint(bytes, position, tag), value, parent)
    return omitsZero && end !== UNSUPPORTED && (!value || typeof value === 'object') && isZero(value) ? position : end
  }
}

function listWriter(field: DescField & { fieldKind: 'list' }): Write {
  const isPacked = field.packed && field.message === undefined
  const tag = isPacked ? delimitedTagOf(field.number) : tagOf(field.number, field)
  const write = valueWriter(field)
  return (bytes, start, items, parent) => {
    if (!Array.isArray(items)) return UNSUPPORTED
    if (items.length === 0) return start
    const first = isPacked ? writeVarint(bytes, start, tag) + 1 : start
    let position = first
    for (let index = 0; index < items.length && position !== UNSUPPORTED; index++) {
      position = write(bytes, isPacked ? position : writeVarint(bytes, position, tag), items[index], parent)
    }
    return isPacked ? writeLength(bytes, first - 1, position) : position
  }
}

function mapWriter(field: DescField & { fieldKind: 'map' }): Write {
  const { mapKey } = field
  const [tag, keyTag, valueTag] = [delimitedTagOf(field.number), (1 << 3) | wireTypeOf(mapKey), tagOf(2, field)]
  const [writeKey, write] = [scalarWriters[mapKey], valueWriter(field)]
  return (bytes, start, map, parent) => {
    if (!isMembers(map) || hasHiddenContent(map)) return UNSUPPORTED
    let position = start
    for (const name of Object.keys(map)) {
      const entry = writeVarint(bytes, position, tag)
      const key = mapKey !== ScalarType.STRING && /^-?\d+$/.test(name) ? Number(name) : name
      position = writeKey(bytes, writeVarint(bytes, entry + 1, keyTag), key)
      if (position === UNSUPPORTED) break
      position = writeLength(bytes, entry, write(bytes, writeVarint(bytes, position, valueTag), map[name], parent))
      if (position === UNSUPPORTED) break
    }
    return position
  }
}

/** Returns the writer for one value of a field, without its tag. */
function valueWriter(field: DescField): Write {
  const { message } = field
  if (message === undefined) return scalarWriters[scalarOf(field)]
  if (isGroup(field) || isPlainStruct(field)) return unsupported
  const needsWrapper = isUnwrapped(field)
  let write: Write | undefined
  return (bytes, position, value, parent) => {
    // Created on first use, because a message type may contain itself.
    write ??= messageWriter(message)
    const inner = needsWrapper ? { $typeName: message.typeName, value } : value
    return writeLength(bytes, position, write(bytes, position + 1, inner, parent))
  }
}

function tagOf(number: number, field: DescField): number {
  return field.message === undefined ? (number << 3) | wireTypeOf(scalarOf(field)) : delimitedTagOf(number)
}

function delimitedTagOf(number: number): number {
  return (number << 3) | WireType.LengthDelimited
}
