import { types } from 'node:util'
import { create, type DescField, type DescMessage, type DescOneof, type Message, ScalarType } from '@bufbuild/protobuf'
import { timestampFromDate } from '@bufbuild/protobuf/wkt'
import { hasHiddenContent } from '../hidden-content.ts'
import type { PropertyWatch } from '../unknown-properties.ts'
import { cached, isImplicit, scalarOf } from './field.ts'
import { inheritedNames, isPlainStruct, isUnwrapped, type Members } from './message-shape.ts'

const namesOf = cached((type: DescMessage) => new Set(type.members.map(({ localName }) => localName)))

/**
 * Converts an application's value to a complete message, or throws. Protobuf-ES trusts its types: it would write a
 * missing string as "undefined", a `Date` as 1970, and nothing for a misspelt name.
 */
export function toCheckedMessage(type: DescMessage, value: unknown): Message {
  if (type.typeName === 'google.protobuf.Timestamp' && types.isDate(value)) return timestampFromDate(value)
  if (!hasMembers(value)) throw new TypeError(`a ${type.typeName} must be an object, not ${describe(value)}`)
  const isMessage = value.$typeName === type.typeName
  const inherited = inheritedNames(type)
  const message = create(type) as Message & Members
  // A message of another version may have more fields. If it also lacks some, they may have been renamed.
  let allowsOthers = '$typeName' in value
  for (const member of type.members) {
    const name = member.localName
    const isExplicit = member.kind === 'field' && !isImplicit(member)
    // A proto2 message inherits the defaults of its unset fields.
    const mustBeOwn = (isMessage && isExplicit) || inherited.includes(name)
    const given = mustBeOwn && !Object.hasOwn(value, name) ? undefined : value[name]
    if (given != null) message[name] = member.kind === 'oneof' ? toChoice(member, given) : toField(member, given)
    else if (!isExplicit && !(name in value)) allowsOthers = false
  }
  if (!allowsOthers) rejectUnknownNames(type, value)
  if (isMessage && value.$unknown !== undefined) (message as Members).$unknown = value.$unknown
  return message
}

/** Reports the properties, at any depth, that `toCheckedMessage` has accepted and left out. */
export function reportDropped(type: DescMessage, value: unknown, watch: PropertyWatch): void {
  if (!hasMembers(value)) return
  for (const name of Object.keys(value))
    if (!namesOf(type).has(name) && !name.startsWith('$')) watch.report(type.typeName, name, value[name])
  for (const field of type.fields) {
    const { message, oneof, localName, fieldKind } = field
    const given = value[oneof?.localName ?? localName] as Members | undefined
    if (message === undefined || !given || isPlainStruct(field)) continue
    let items: Iterable<unknown> = oneof === undefined ? [given] : given.case === localName ? [given.value] : []
    if (fieldKind === 'list') items = given as unknown as Iterable<unknown>
    if (fieldKind === 'map') items = types.isMap(given) ? given.values() : Object.values(given)
    for (const item of items) reportDropped(message, item, watch)
  }
}

function rejectUnknownNames(type: DescMessage, value: Members): void {
  const names = namesOf(type)
  for (const name of Object.keys(value)) {
    if (names.has(name) || name === '$typeName' || (name === '$unknown' && '$typeName' in value)) continue
    throw new TypeError(`${type.typeName} has no field ${name}; it has ${[...names].join(', ')}`)
  }
}

function toChoice(oneof: DescOneof, given: unknown): unknown {
  if (hasMembers(given)) {
    const field = oneof.fields.find(({ localName }) => localName === given.case)
    if (field !== undefined) return { case: given.case, value: toSingle(field, given.value) }
    if ('case' in given ? given.case == null : Object.keys(given).length === 0) return { case: undefined }
  } else if (!given) return { case: undefined }
  const cases = oneof.fields.map(({ localName }) => localName).join(', ')
  throw new TypeError(`${oneof.toString()} must be { case, value } with one of the cases ${cases}`)
}

function toField(field: DescField, given: unknown): unknown {
  if (field.fieldKind !== 'list' && field.fieldKind !== 'map') return toSingle(field, given)
  if (field.fieldKind === 'map') return mapValues(field, given || {}, toSingle)
  if (!given) return []
  if (typeof given !== 'object' || !(Symbol.iterator in given) || types.isMap(given)) return reject(field, given)
  return Array.from(given as Iterable<unknown>, (item) => toSingle(field, item))
}

function mapValues(field: DescField, given: unknown, convert: typeof toSingle): Members {
  const object: unknown = types.isMap(given) ? Object.fromEntries(given) : given
  if (typeof object !== 'object' || object === null || hasHiddenContent(object)) return reject(field, given)
  return Object.fromEntries(Object.entries(object).map(([key, item]) => [key, convert(field, item)]))
}

function toSingle(field: DescField, given: unknown): unknown {
  if (field.message === undefined) return toScalar(field, scalarOf(field), given)
  if (isUnwrapped(field)) return toScalar(field, scalarOf(field.message.fields[0]!), given)
  if (!isPlainStruct(field)) return toCheckedMessage(field.message, given)
  return Array.isArray(given) ? reject(field, given) : mapValues(field, given, toJson)
}

function toJson(field: DescField, given: unknown): unknown {
  if (typeof given === 'bigint') return reject(field, given)
  if (typeof given !== 'object' || given === null) return given
  if (types.isDate(given)) return given.toJSON()
  return Array.isArray(given) ? given.map((item) => toJson(field, item)) : mapValues(field, given, toJson)
}

function toScalar(field: DescField, scalar: ScalarType, given: unknown): unknown {
  if (scalar === ScalarType.BYTES && (Array.isArray(given) || types.isArrayBuffer(given))) {
    return new Uint8Array(given as ArrayBuffer)
  }
  return given == null || isDistorted(scalar, given) ? reject(field, given) : given
}

/** Whether Protobuf-ES would convert a value to one with another meaning. It checks integers itself. */
function isDistorted(scalar: ScalarType, given: unknown): boolean {
  switch (scalar) {
    case ScalarType.STRING:
      return typeof given !== 'string' && String(given).startsWith('[object ')
    case ScalarType.BOOL:
      return typeof given === 'string' ? /^(?:false|f|no?|off|0)$/i.test(given) : types.isPromise(given)
    case ScalarType.BYTES:
      return !types.isUint8Array(given)
    case ScalarType.DOUBLE:
    case ScalarType.FLOAT:
      return Number.isNaN(Number(given)) && String(given) !== 'NaN'
    default:
      return false
  }
}

function hasMembers(value: unknown): value is Members {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !hasHiddenContent(value)
}

function reject(field: DescField, given: unknown): never {
  throw new TypeError(`${field.toString()} cannot hold ${describe(given)}; convert it to the type of the field`)
}

/** The value is not shown, because the field may be one that a rule encrypts. */
function describe(value: unknown): string {
  if (value === null || value === undefined) return String(value)
  return typeof value === 'object' ? `an instance of ${value.constructor?.name ?? 'Object'}` : `a ${typeof value}`
}
