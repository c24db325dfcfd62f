import { type SchemaDifference, TooManyTypesError } from '../schema.ts'
import { type DifferenceKind, isCompatible } from './difference.ts'
import type { Enum, Field, Message, Option } from './file.ts'
import {
  allFields,
  allGroups,
  allMessages,
  groupField,
  inScope,
  type LinkedFile,
  type LinkedMessage,
} from './linked-file.ts'
import { isScalar, scalarFamilies } from './scalar.ts'

/** The limit on message comparisons. Each pair is compared once, so no realistic schema reaches it. */
const COMPARISONS_MAX = 50_000
/** The recursion limit, because a chain of imported messages could overflow the stack. */
const DEPTH_MAX = 500

export interface Difference extends SchemaDifference {
  readonly kind: DifferenceKind
  /** A short description of the old and new values, or an empty string. */
  readonly subject: string
}

/** A field with the oneof that contains it, if any. */
interface Place {
  readonly field: Field
  readonly oneof: string | undefined
}

interface Side {
  readonly file: LinkedFile
  readonly message: Message
  readonly fullName: string
}

/** Lists all changes between two files that are relevant to data written with the first. */
export function compareFiles(original: LinkedFile, update: LinkedFile): readonly Difference[] {
  return new Comparison(original, update).differences()
}

class Comparison {
  readonly #original: LinkedFile
  readonly #update: LinkedFile
  readonly #differences: Difference[] = []
  /** The verdicts for imported messages. A pair still being compared counts as compatible, which ends recursion. */
  readonly #imported = new Map<Message, Map<Message, boolean>>()
  #count = 0
  #depth = 0

  constructor(original: LinkedFile, update: LinkedFile) {
    this.#original = original
    this.#update = update
  }

  differences(): readonly Difference[] {
    const [before, now] = [this.#original.file, this.#update.file]
    if (before.packageName !== now.packageName) {
      this.#add('PACKAGE_CHANGED', '', `${before.packageName ?? 'none'} became ${now.packageName ?? 'none'}`)
    }
    this.#messages(before.messages, now.messages, {
      path: '',
      scopes: [before.packageName ?? '', now.packageName ?? ''],
    })
    this.#enums(before.enums, now.enums, '')
    return this.#differences
  }

  #messages(
    originals: readonly Message[],
    updates: readonly Message[],
    { path, scopes }: { readonly path: string; readonly scopes: readonly [original: string, update: string] },
  ): void {
    // Map entries are skipped because they are messages in a descriptor, but not in a .proto text.
    const [before, now] = [originals, updates].map((messages) => messages.filter((message) => !isMapEntry(message)))
    const [old, next] = [before!, now!].map((messages) => new Map(messages.map((message) => [message.name, message])))
    for (const name of old!.keys()) if (!next!.has(name)) this.#add('MESSAGE_REMOVED', `${path}/${name}`)
    for (const name of next!.keys()) if (!old!.has(name)) this.#add('MESSAGE_ADDED', `${path}/${name}`)
    for (const [index, message] of now!.entries()) {
      const same = old!.get(message.name)
      if (same === undefined) continue
      const here = `${path}/${message.name}`
      if (before![index] !== same) this.#add('MESSAGE_MOVED', here)
      this.#message(
        { file: this.#original, message: same, fullName: inScope(same.name, scopes[0]) },
        { file: this.#update, message, fullName: inScope(message.name, scopes[1]) },
        here,
      )
    }
  }

  #message(original: Side, update: Side, path: string): void {
    if (++this.#count > COMPARISONS_MAX)
      throw new TooManyTypesError('the schemas have too many messages to be compared')
    this.#fields(original, update, path)
    this.#messages(allMessages(original.message), allMessages(update.message), {
      path,
      scopes: [original.fullName, update.fullName],
    })
    this.#enums(original.message.enums, update.message.enums, path)
  }

  #fields(original: Side, update: Side, path: string): void {
    const [before, now] = [placesOf(original.message), placesOf(update.message)]
    this.#oneofs(original.message, update.message, { before, path })
    const numbers = new Set([...before.keys(), ...now.keys()])
    for (const number of [...numbers].sort((one, other) => one - other)) {
      const [old, next] = [before.get(number), now.get(number)]
      if (next === undefined) this.#removed(old!, path)
      else if (old === undefined) this.#added(next, path)
      else this.#field({ ...old, side: original }, { ...next, side: update }, path)
    }
  }

  /**
   * Compares the oneofs of two versions of a message. A oneof holds at most one field, so moving fields that existing
   * data may set together into the same oneof is incompatible.
   */
  #oneofs(
    original: Message,
    update: Message,
    { before, path }: { readonly before: ReadonlyMap<number, Place>; readonly path: string },
  ): void {
    for (const { name, fields, groups } of update.oneofs) {
      const known = [...fields, ...groups].flatMap(({ number }) => before.get(number) ?? [])
      const origins = new Set(known.map(({ oneof, field }) => oneof ?? field.number))
      if (origins.size < 2) continue
      const wereAllFree = known.every(({ oneof }) => oneof === undefined)
      this.#add(wereAllFree ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF', `${path}/${name}`)
    }
    const [old, next] = [original, update].map(({ oneofs }) => new Set(oneofs.map(({ name }) => name)))
    for (const name of old!) if (!next!.has(name)) this.#add('ONEOF_REMOVED', `${path}/${name}`)
    for (const name of next!) if (!old!.has(name)) this.#add('ONEOF_ADDED', `${path}/${name}`)
  }

  #removed({ field, oneof }: Place, path: string): void {
    const { name, number, label } = field
    if (oneof !== undefined) this.#add('ONEOF_FIELD_REMOVED', `${path}/${oneof}/${number}`, name)
    else this.#add(label === 'required' ? 'REQUIRED_FIELD_REMOVED' : 'FIELD_REMOVED', `${path}/${number}`, name)
  }

  #added({ field, oneof }: Place, path: string): void {
    const { name, number, label } = field
    if (oneof !== undefined) this.#add('ONEOF_FIELD_ADDED', `${path}/${oneof}/${number}`, name)
    else this.#add(label === 'required' ? 'REQUIRED_FIELD_ADDED' : 'FIELD_ADDED', `${path}/${number}`, name)
  }

  #field(original: Place & { readonly side: Side }, update: Place & { readonly side: Side }, path: string): void {
    const [before, now] = [original.field, update.field]
    const here = `${path}${update.oneof === undefined ? '' : `/${update.oneof}`}/${now.number}`
    if (original.oneof !== undefined && update.oneof === undefined) this.#add('ONEOF_FIELD_MOVED_TO_TOP_LEVEL', here)
    if (before.name !== now.name) this.#add('FIELD_NAME_CHANGED', here, `${before.name} became ${now.name}`)
    const [old, next] = [typeOf(before, original.side), typeOf(now, update.side)]
    if (before.label !== 'required' && now.label === 'required') this.#add('REQUIRED_FIELD_ADDED', here, now.name)
    if (old.kind !== next.kind) {
      this.#add('FIELD_KIND_CHANGED', here, `${nameOf(before)} became ${nameOf(now)}`)
      return
    }
    if (old.kind === 'map' && next.kind === 'map') {
      this.#type(old.key, next.key, here)
      this.#type(old.value, next.value, here)
      return
    }
    if (this.#type(old, next, here)) this.#label(before, now, { type: next, path: here })
  }

  #label(before: Field, now: Field, { type, path }: { readonly type: Type; readonly path: string }): void {
    if ((before.label === 'repeated') === (now.label === 'repeated') || type.kind !== 'scalar') return
    const kind = type.family === 'bytes' ? 'FIELD_STRING_OR_BYTES_LABEL_CHANGED' : 'FIELD_NUMERIC_LABEL_CHANGED'
    this.#add(kind, path, now.label === 'repeated' ? 'it is repeated now' : 'it was repeated')
  }

  /** Compares two field types. Returns whether data of the older type are read correctly. */
  #type(before: Type, now: Type, path: string): boolean {
    if (before.kind === 'scalar' && now.kind === 'scalar') {
      if (before.family === now.family) return true
      this.#add('FIELD_SCALAR_KIND_CHANGED', path, `${before.name} became ${now.name}`)
      return false
    }
    if (before.kind !== 'message' || now.kind !== 'message') {
      if (before.kind === now.kind) return true
      this.#add('FIELD_KIND_CHANGED', path)
      return false
    }
    const isSame = before.localName === now.localName && this.#imports(before.type, now.type, `/${now.localName}`)
    if (!isSame) this.#add('FIELD_NAMED_TYPE_CHANGED', path, `${before.type.fullName} became ${now.type.fullName}`)
    return isSame
  }

  /**
   * Compares an imported message at the field that uses it. The files' own messages are compared where they are
   * declared.
   */
  #imports(before: LinkedMessage, now: LinkedMessage, path: string): boolean {
    if (before.file === this.#original && now.file === this.#update) return true
    let known = this.#imported.get(before.message)
    if (known === undefined) {
      known = new Map()
      this.#imported.set(before.message, known)
    }
    const verdict = known.get(now.message)
    if (verdict !== undefined) return verdict
    known.set(now.message, true)
    if (++this.#depth > DEPTH_MAX) {
      throw new TooManyTypesError(
        `messages refer to each other more than ${DEPTH_MAX} levels deep, too many to be compared`,
      )
    }
    const count = this.#differences.length
    this.#fields(before, now, path.replaceAll('.', '/'))
    this.#depth--
    const isSame = this.#differences.slice(count).every((difference) => difference.isCompatible)
    known.set(now.message, isSame)
    return isSame
  }

  #enums(originals: readonly Enum[], updates: readonly Enum[], path: string): void {
    const [old, next] = [originals, updates].map((enums) => new Map(enums.map((one) => [one.name, one])))
    for (const name of old!.keys()) if (!next!.has(name)) this.#add('ENUM_REMOVED', `${path}/${name}`)
    for (const [name, now] of next!) {
      const before = old!.get(name)
      if (before === undefined) this.#add('ENUM_ADDED', `${path}/${name}`)
      else this.#constants(before, now, `${path}/${name}`)
    }
  }

  #constants(original: Enum, update: Enum, path: string): void {
    const [old, next] = [original, update].map(({ constants }) => {
      // Several names may alias one number; the first one is used.
      return new Map(constants.toReversed().map(({ number, name }) => [number, name]))
    })
    const numbers = new Set([...old!.keys(), ...next!.keys()])
    for (const number of [...numbers].sort((one, other) => one - other)) {
      const [before, now] = [old!.get(number), next!.get(number)]
      const kind = before === undefined ? 'ADDED' : now === undefined ? 'REMOVED' : 'CHANGED'
      if (before !== now) this.#add(`ENUM_CONST_${kind}`, `${path}/${number}`)
    }
  }

  #add(kind: DifferenceKind, path: string, subject = ''): void {
    this.#differences.push({ kind, path: `#${path || '/'}`, subject, isCompatible: isCompatible(kind) })
  }
}

type Type =
  | { readonly kind: 'scalar'; readonly family: string; readonly name: string }
  | { readonly kind: 'message'; readonly localName: string; readonly type: LinkedMessage }
  | { readonly kind: 'map'; readonly key: Type; readonly value: Type }

function placesOf(message: Message): ReadonlyMap<number, Place> {
  const places = new Map<number, Place>()
  for (const field of [...allFields(message), ...allGroups(message).map(groupField)]) {
    places.set(field.number, { field, oneof: undefined })
  }
  for (const { name, fields, groups } of message.oneofs) {
    for (const field of [...fields, ...groups.map(groupField)]) places.set(field.number, { field, oneof: name })
  }
  return places
}

function typeOf({ type }: Field, side: Side): Type {
  if (typeof type !== 'string') {
    return { kind: 'map', key: typeNamed(type.key, side), value: typeNamed(type.value, side) }
  }
  const found = typeNamed(type, side)
  if (found.kind !== 'message' || !isMapEntry(found.type.message)) return found
  const { fields } = found.type.message
  const inEntry = { ...side, file: found.type.file, fullName: found.type.fullName }
  const part = (number: number) => typeOf(fields.find((field) => field.number === number)!, inEntry)
  return { kind: 'map', key: part(1), value: part(2) }
}

function typeNamed(name: string, { file, fullName }: Side): Type {
  if (isScalar(name)) return { kind: 'scalar', family: scalarFamilies[name], name }
  const type = file.typeOf(name, fullName)
  // Enums are encoded as int32.
  if (type.kind === 'enum') return { kind: 'scalar', family: scalarFamilies.int32, name: type.fullName }
  const { packageName } = type.file.file
  const localName = packageName === undefined ? type.fullName : type.fullName.slice(packageName.length + 1)
  return { kind: 'message', localName, type }
}

function nameOf({ type }: Field): string {
  return typeof type === 'string' ? type : `map<${type.key}, ${type.value}>`
}

export function isMapEntry({ options, fields }: Message): boolean {
  const isSet = ({ name, value }: Option) => name === 'map_entry' && value.kind === 'word' && value.text === 'true'
  return options.some(isSet) && [1, 2].every((wanted) => fields.some(({ number }) => number === wanted))
}
