/** The parsed content of a .proto file, in source order. As in Confluent's registry, comments are dropped. */
export interface ProtoFile {
  readonly syntax: Syntax
  /** Whether the file declares its syntax. The default is proto2. */
  readonly hasSyntax: boolean
  readonly edition: string | undefined
  readonly packageName: string | undefined
  readonly imports: readonly string[]
  readonly publicImports: readonly string[]
  /** The files of `import option`, which only define options. */
  readonly optionImports: readonly string[]
  readonly options: readonly Option[]
  readonly messages: readonly Message[]
  readonly enums: readonly Enum[]
  readonly extends: readonly Extend[]
  readonly services: readonly Service[]
}

export type Syntax = 'proto2' | 'proto3' | 'editions'
export type Label = 'optional' | 'required' | 'repeated'

export type Visibility = 'export' | 'local'

export interface Message {
  readonly visibility?: Visibility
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
  /** The body of an extension that is a group. */
  readonly group?: Message
}

/** A type name as written in the file, or the key and value types of a map. */
export type FieldType = string | { readonly key: string; readonly value: string }

export interface Oneof {
  readonly name: string
  readonly options: readonly Option[]
  readonly fields: readonly Field[]
  readonly groups: readonly Group[]
}

/** A proto2 group, which declares a message and a field of that type at once. */
export interface Group {
  readonly label: Label | undefined
  readonly number: number
  readonly options: readonly Option[]
  readonly message: Message
  /**
   * The index of the group's message among the nested types, by which Kafka records identify their message type. It is
   * set if the schema was registered as a descriptor in which the groups do not come last. The .proto text stores the
   * index in a comment.
   */
  readonly messageIndex?: number
}

export interface Enum {
  readonly visibility?: Visibility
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

/** An inclusive range of numbers. `max` is the largest allowed number. */
export interface Range {
  readonly from: number
  readonly to: number | 'max'
}

export interface Reserved {
  readonly values: readonly (Range | number | string)[]
  /** Whether reserved names are quoted. In editions they are not. */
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
  /** The name as written, such as `deprecated` or `(shop.rules).level`. */
  readonly name: string
  readonly value: OptionValue
}

/** The value of an option. A `word` is unquoted: a number, `true` or an enum constant. A `text` is a string. */
export type OptionValue =
  | { readonly kind: 'word' | 'text'; readonly text: string }
  | { readonly kind: 'list'; readonly values: readonly OptionValue[] }
  | { readonly kind: 'message'; readonly fields: readonly (readonly [name: string, value: OptionValue])[] }
