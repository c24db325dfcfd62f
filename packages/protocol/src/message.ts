import type { BytesInput } from './bytes-input.ts'
import type { Reader } from './reader.ts'
import type { UnknownTag } from './unknown-tag.ts'
import type { Writer } from './writer.ts'

/** Reads and writes one kind of message in all of its versions. The generated code has one for each. */
export interface MessageCodec<T> {
  /** Kafka's name, such as `ProduceRequest`. */
  readonly name: string
  /** The API key of a request or response. For a stored record, this is its record type number, if it has one. */
  readonly apiKey?: number
  readonly lowestVersion: number
  readonly highestVersion: number
  /** The first version with compact lengths and tagged fields, or Infinity if there is none. */
  readonly flexibleFrom: number
  /** Decodes a message. Fields that the version lacks get their defaults. Throws `DecodeError`. */
  read(reader: Reader, version: number): T
  /**
   * Encodes a message. Omitted fields get their defaults. Throws `UnsupportedFieldError` if the version cannot carry a
   * non-ignorable value.
   */
  write(writer: Writer, value: MessageInput<T>, version: number): void
  /** Creates a complete message from a partial one, filling in defaults recursively. */
  create(value?: MessageInput<T>): T
}

/** The input for encoding a message: a deep partial of it, in which every field is optional. */
export type MessageInput<T> = T extends Uint8Array
  ? BytesInput
  : T extends UnknownTag
    ? T
    : T extends readonly (infer Element)[]
      ? readonly MessageInput<Element>[]
      : T extends object
        ? { readonly [Key in keyof T]?: MessageInput<T[Key]> }
        : T

/** The version being encoded cannot carry a value, and the field is not ignorable. */
export class UnsupportedFieldError extends Error {
  readonly messageName: string
  readonly fieldName: string
  readonly version: number

  constructor(messageName: string, fieldName: string, version: number) {
    super(`${messageName} version ${version} cannot carry this value of ${fieldName}`)
    this.name = 'UnsupportedFieldError'
    this.messageName = messageName
    this.fieldName = fieldName
    this.version = version
  }
}

/** Thrown for a version number that the message's schema does not define. */
export class UnsupportedVersionError extends Error {
  readonly messageName: string
  readonly version: number

  constructor(messageName: string, version: number) {
    super(`${messageName} has no version ${version}`)
    this.name = 'UnsupportedVersionError'
    this.messageName = messageName
    this.version = version
  }
}

/** For generated code: throws if the message does not have this version. */
export function checkVersion(messageName: string, version: number, lowest: number, highest: number): void {
  if (version < lowest || version > highest) throw new UnsupportedVersionError(messageName, version)
}

/** For generated code: checks that no field in `unknownTags` uses a tag number that this message version defines. */
export function rejectTag(tags: readonly UnknownTag[], known: number, messageName: string, version: number): void {
  for (const { tag } of tags) {
    if (tag === known) throw new UnsupportedFieldError(messageName, `unknownTags (tag ${tag} is a known one)`, version)
  }
}

/** For generated code: throws if unknown tags are given for a non-flexible version. */
export function rejectTags(tags: readonly UnknownTag[] | undefined, messageName: string, version: number): void {
  if (tags !== undefined && tags.length > 0) throw new UnsupportedFieldError(messageName, 'unknownTags', version)
}
