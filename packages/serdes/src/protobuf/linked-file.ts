import { InvalidSchemaError } from '../schema.ts'
import type { Enum, Extend, Field, Group, Message, ProtoFile } from './file.ts'
import { isScalar } from './scalar.ts'

export interface LinkedMessage {
  readonly kind: 'message'
  /** The name including the package, without a leading dot. */
  readonly fullName: string
  readonly message: Message
  readonly file: LinkedFile
}

export interface LinkedEnum {
  readonly kind: 'enum'
  readonly fullName: string
  readonly enum: Enum
  readonly file: LinkedFile
}

export type LinkedType = LinkedMessage | LinkedEnum

export interface LinkedExtension {
  readonly fullName: string
  readonly isRepeated: boolean
}

/** The types and extensions of all linked files, by full name. */
export interface KnownNames {
  readonly types: Map<string, LinkedType>
  readonly extensions: Map<string, LinkedExtension>
}

/** A .proto file whose type names have all been resolved. */
export class LinkedFile {
  /** The name under which other files import it. */
  readonly name: string
  readonly file: ProtoFile
  readonly #own = new Map<string, LinkedType>()
  readonly #known: KnownNames

  /**
   * Links a file. `known` has the definitions of the files linked before, and receives this file's. Throws an
   * `InvalidSchemaError` for a duplicate definition or an unknown type.
   */
  constructor(name: string, file: ProtoFile, known: KnownNames) {
    this.name = name
    this.file = file
    this.#known = known
    this.#define({ ...file, messages: [...file.messages, ...extensionGroups(file)] }, file.packageName ?? '')
    for (const [fullName, type] of this.#own) known.types.set(fullName, type)
    this.#defineExtensions(file.extends, file.packageName ?? '')
    this.#check()
  }

  /** Resolves a type name from the innermost scope outward. `scope` is the full name of a message or the package. */
  find(name: string, scope: string): LinkedType | undefined {
    return innermost(name, scope, (fullName) => this.#lookUp(fullName))
  }

  /** Like `find`, for the extension that an option names. */
  findExtension(name: string, scope: string): LinkedExtension | undefined {
    return innermost(name, scope, (fullName) => this.#known.extensions.get(fullName))
  }

  /** Like `find`, but throws if the type does not exist. */
  typeOf(name: string, scope: string): LinkedType {
    return this.find(name, scope) ?? unknownType(name, scope)
  }

  #lookUp(fullName: string): LinkedType | undefined {
    return this.#own.get(fullName) ?? this.#known.types.get(fullName)
  }

  #define({ messages, enums }: Pick<Message, 'messages' | 'enums'>, scope: string): void {
    for (const one of enums) this.#add({ kind: 'enum', fullName: inScope(one.name, scope), enum: one, file: this })
    for (const message of messages) {
      const fullName = inScope(message.name, scope)
      this.#add({ kind: 'message', fullName, message, file: this })
      this.#define({ messages: [...allMessages(message), ...extensionGroups(message)], enums: message.enums }, fullName)
      this.#defineExtensions(message.extends, fullName)
    }
  }

  #defineExtensions(list: readonly Extend[], scope: string): void {
    for (const field of list.flatMap(({ fields }) => fields)) {
      const fullName = inScope(field.name, scope)
      this.#known.extensions.set(fullName, { fullName, isRepeated: field.label === 'repeated' })
    }
  }

  #add(type: LinkedType): void {
    if (this.#own.has(type.fullName)) throw new InvalidSchemaError(`${type.fullName} is defined twice`)
    this.#own.set(type.fullName, type)
  }

  #check(): void {
    const scope = this.file.packageName ?? ''
    for (const type of this.#own.values()) {
      if (type.kind === 'message') this.#checkMessage(type)
      else checkEnum(type)
    }
    this.#checkExtends(this.file.extends, scope)
    for (const { methods } of this.file.services) {
      for (const { input, output } of methods) for (const name of [input, output]) this.typeOf(name, scope)
    }
  }

  #checkMessage({ message, fullName }: LinkedMessage): void {
    const [names, numbers] = [new Map<string, number>(), new Map<number, string>()]
    for (const { name, number } of [...allFields(message), ...allGroups(message).map(groupField)]) {
      const taken = numbers.get(number)
      if (taken !== undefined) {
        throw new InvalidSchemaError(`${fullName}: the fields ${taken} and ${name} both have number ${number}`)
      }
      if (names.has(name)) throw new InvalidSchemaError(`${fullName}: there are two fields ${name}`)
      names.set(name, number)
      numbers.set(number, name)
    }
    for (const field of allFields(message)) this.#checkType(field, fullName)
    this.#checkExtends(message.extends, fullName)
  }

  #checkExtends(list: readonly Extend[], scope: string): void {
    for (const { type, fields } of list) {
      this.typeOf(type, scope)
      for (const field of fields) this.#checkType(field, scope)
    }
  }

  #checkType({ type, name }: Field, scope: string): void {
    if (typeof type === 'string') {
      if (!isScalar(type)) this.typeOf(type, scope)
      return
    }
    if (!isScalar(type.key) || ['float', 'double', 'bytes'].includes(type.key)) {
      throw new InvalidSchemaError(
        `${scope}: the keys of map ${name} are of type ${type.key}; use an integer, bool or string`,
      )
    }
    if (!isScalar(type.value)) this.typeOf(type.value, scope)
  }
}

/** Returns all fields of a message, including those in oneofs. */
export function allFields({ fields, oneofs }: Message): readonly Field[] {
  return [...fields, ...oneofs.flatMap((oneof) => oneof.fields)]
}

export function allGroups({ groups, oneofs }: Message): readonly Group[] {
  return [...groups, ...oneofs.flatMap((oneof) => oneof.groups)]
}

/** Returns the nested messages, including those that groups define. */
export function allMessages(message: Message): readonly Message[] {
  return [...message.messages, ...allGroups(message).map((group) => group.message)]
}

/** Returns the messages that the groups in `extend` blocks define. */
export function extensionGroups(owner: Pick<Message, 'extends'>): readonly Message[] {
  return owner.extends.flatMap(({ fields }) => fields.flatMap(({ group }) => group ?? []))
}

/** Returns the field that a group declares. */
export function groupField({ label, number, options, message: { name } }: Group): Field {
  return { label, number, options, name: name.toLowerCase(), type: name }
}

export function inScope(name: string, scope: string): string {
  return scope === '' ? name : `${scope}.${name}`
}

function innermost<T>(name: string, scope: string, lookUp: (fullName: string) => T | undefined): T | undefined {
  if (name.startsWith('.')) return lookUp(name.slice(1))
  for (let around = scope; ; around = around.slice(0, Math.max(around.lastIndexOf('.'), 0))) {
    const found = lookUp(inScope(name, around))
    if (found !== undefined || around === '') return found
  }
}

function checkEnum({ enum: { constants }, fullName, file }: LinkedEnum): void {
  // Find the first non-negative enum constant. Negative constants are skipped, because a normalized file sorts them
  // before zero.
  const first = constants.find(({ number }) => number >= 0)
  if (file.file.syntax === 'proto3' && first?.number !== 0) {
    throw new InvalidSchemaError(`${fullName}: in proto3 the first constant has to be 0`)
  }
  const names = new Set<string>()
  for (const { name } of constants) {
    if (names.has(name)) throw new InvalidSchemaError(`${fullName}: there are two constants ${name}`)
    names.add(name)
  }
}

function unknownType(name: string, scope: string): never {
  const where = scope === '' ? '' : `${scope}: `
  const hint = 'define it, or import the file that defines it and add that file to the references'
  throw new InvalidSchemaError(`${where}there is no type ${name}; ${hint}`)
}
