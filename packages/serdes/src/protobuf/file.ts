/** What a .proto file says, in its own order, as far as Confluent's registry keeps it: comments are nothing. */
export interface ProtoFile {
  readonly syntax: Syntax
  /** Whether the file names its syntax; without one it is proto2. */
  readonly hasSyntax: boolean
  readonly edition: string | undefined
  readonly packageName: string | undefined
  readonly imports: readonly string[]
  readonly publicImports: readonly string[]
  readonly options: readonly Option[]
  readonly messages: readonly Message[]
  readonly enums: readonly Enum[]
  readonly extends: readonly Extend[]
  readonly services: readonly Service[]
}

export type Syntax = 'proto2' | 'proto3' | 'editions'
export type Label = 'optional' | 'required' | 'repeated'

export interface Message {
  readonly name: string
  readonly reserved: readonly Reserved[]
  readonly options: readonly Option[]
  readonly fields: readonly Field[]
  readonly oneofs: readonly Oneof[]
  readonly groups: readonly Group[]
  readonly extends: readonly Extend[]
  readonly extensions: readonly Extensions[]
  readonly messages: readonly Message[]
  readonly enums: readonly Enum[]
}

export interface Field {
  readonly label: Label | undefined
  readonly type: FieldType
  readonly name: string
  readonly number: number
  readonly options: readonly Option[]
}

/** The name as the file has it; for a map, of the keys and of the values. */
export type FieldType = string | { readonly key: string; readonly value: string }

export interface Oneof {
  readonly name: string
  readonly options: readonly Option[]
  readonly fields: readonly Field[]
  readonly groups: readonly Group[]
}

/** A message and a field of its type in one; only proto2 has them. */
export interface Group {
  readonly label: Label | undefined
  readonly number: number
  readonly options: readonly Option[]
  readonly message: Message
  /**
   * The position of its message among the nested types, which records refer to. It is set if the schema was registered as a
   * descriptor in which the groups do not come last, and the text keeps it in a comment.
   */
  readonly messageIndex?: number
}

export interface Enum {
  readonly name: string
  readonly reserved: readonly Reserved[]
  readonly options: readonly Option[]
  readonly constants: readonly EnumConstant[]
}

export interface EnumConstant {
  readonly name: string
  readonly number: number
  readonly options: readonly Option[]
}

/** Both ends are within; `max` is the largest number that there may be. A number alone is no range. */
export interface Range {
  readonly from: number
  readonly to: number | 'max'
}

export interface Reserved {
  readonly values: readonly (Range | number | string)[]
  /** Editions have names without quotes here. */
  readonly isQuoted: boolean
}

export interface Extensions {
  readonly ranges: readonly (Range | number)[]
  readonly options: readonly Option[]
}

export interface Extend {
  readonly type: string
  readonly fields: readonly Field[]
}

export interface Service {
  readonly name: string
  readonly options: readonly Option[]
  readonly methods: readonly Method[]
}

export interface Method {
  readonly name: string
  readonly input: string
  readonly output: string
  readonly isInputStream: boolean
  readonly isOutputStream: boolean
  readonly options: readonly Option[]
}

export interface Option {
  /** As it is written: `deprecated`, `(shop.rules).level`. */
  readonly name: string
  readonly value: OptionValue
}

/** A word is what needs no quotes: a number, `true`, a constant of an enum. */
export type OptionValue =
  | { readonly kind: 'word' | 'text'; readonly text: string }
  | { readonly kind: 'list'; readonly values: readonly OptionValue[] }
  | { readonly kind: 'message'; readonly fields: readonly (readonly [name: string, value: OptionValue])[] }
