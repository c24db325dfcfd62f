import type {
  Enum,
  EnumConstant,
  Extend,
  Extensions,
  Field,
  FieldType,
  Group,
  Label,
  Message,
  Method,
  Oneof,
  Option,
  ProtoFile,
  Range,
  Reserved,
  Service,
  Syntax,
} from './file.ts'
import { Lexer } from './lexer.ts'
import { groupField } from './linked-file.ts'
import { parseOption, parseOptionList } from './option-parser.ts'

/** The maximum nesting depth of messages, so that no schema can overflow the stack of the code that walks it. */
const DEPTH_MAX = 100
export const FIELD_NUMBER_MAX = 536_870_911

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] extends readonly (infer One)[] ? One[] : T[Key] }

/** Parses a .proto file: proto2, proto3 or an edition. Type names are resolved later. */
export function parseProto(text: string): ProtoFile {
  return new Parser(text).file()
}

class Parser {
  readonly #lexer: Lexer
  #syntax: Syntax = 'proto2'
  #isEdition2024 = false

  constructor(text: string) {
    this.#lexer = new Lexer(text)
  }

  file(): ProtoFile {
    const lexer = this.#lexer
    const file: Mutable<ProtoFile> = {
      syntax: 'proto2',
      hasSyntax: false,
      edition: undefined,
      packageName: undefined,
      imports: [],
      publicImports: [],
      optionImports: [],
      options: [],
      messages: [],
      enums: [],
      extends: [],
      services: [],
    }
    if (lexer.next.text === 'syntax' || lexer.next.text === 'edition') this.#readSyntax(file)
    while (lexer.next.kind !== 'end') {
      const { at } = lexer.next
      if (lexer.takeIf(';')) continue
      const visibility = this.#visibility()
      const what = lexer.takeWord('a message, an enum, an import or an option')
      switch (what) {
        case 'package':
          if (file.packageName !== undefined) throw lexer.error('the file has a package already', at)
          file.packageName = this.#lexer.takeDottedName()
          lexer.expect(';')
          break
        case 'import': {
          const isOption = this.#isEdition2024 && lexer.takeIf('option')
          const list = isOption ? file.optionImports : lexer.takeIf('public') ? file.publicImports : file.imports
          lexer.takeIf('weak')
          list.push(lexer.takeText('the name of a file'))
          lexer.expect(';')
          break
        }
        case 'option':
          file.options.push(parseOption(lexer))
          break
        case 'message':
          file.messages.push({ ...visibility, ...this.#message(0) })
          break
        case 'enum':
          file.enums.push({ ...visibility, ...this.#enum() })
          break
        case 'extend':
          file.extends.push(this.#extend(0))
          break
        case 'service':
          file.services.push(this.#service())
          break
        default:
          throw lexer.error(
            `${what} is not known here; use message, enum, service, extend, import, package or option`,
            at,
          )
      }
    }
    return file
  }

  #readSyntax(file: Mutable<ProtoFile>): void {
    const lexer = this.#lexer
    const isEdition = lexer.take().text === 'edition'
    lexer.expect('=')
    const { at } = lexer.next
    const name = lexer.takeText('a version')
    lexer.expect(';')
    if (isEdition) {
      if (name !== '2023' && name !== '2024') throw lexer.error(`edition ${name} is not known; use 2023 or 2024`, at)
      file.edition = name
      this.#isEdition2024 = name === '2024'
      this.#syntax = 'editions'
    } else if (name === 'proto2' || name === 'proto3') this.#syntax = name
    else throw lexer.error(`the syntax ${JSON.stringify(name)} is not known; use proto2 or proto3`, at)
    file.syntax = this.#syntax
    file.hasSyntax = !isEdition
  }

  /** Consumes `export` or `local` before a message or an enum. */
  #visibility(): Pick<Message, 'visibility'> {
    const lexer = this.#lexer
    const visibility = (['export', 'local'] as const).find((word) => lexer.next.text === word)
    if (!this.#isEdition2024 || visibility === undefined || !lexer.matchAfterNext(/\s+(?:message|enum)\s+\w/y))
      return {}
    lexer.take()
    return { visibility }
  }

  #message(depth: number): Message {
    const name = this.#lexer.takeWord('the name of a message')
    return this.#messageBody(name, depth)
  }

  #messageBody(name: string, depth: number): Message {
    const lexer = this.#lexer
    if (depth > DEPTH_MAX) throw lexer.error(`messages are nested more than ${DEPTH_MAX} levels deep`)
    const message: Mutable<Message> = {
      name,
      reserved: [],
      options: [],
      fields: [],
      oneofs: [],
      groups: [],
      extends: [],
      extensions: [],
      messages: [],
      enums: [],
    }
    lexer.expect('{')
    while (!lexer.takeIf('}')) {
      if (lexer.takeIf(';')) continue
      if (!this.#statement(message, depth)) this.#field(message, depth, this.#label())
    }
    return message
  }

  /** Parses a statement in a message body that starts with a keyword. Returns false if a field comes next. */
  #statement(message: Mutable<Message>, depth: number): boolean {
    const lexer = this.#lexer
    const visibility = this.#visibility()
    const what = lexer.next.text
    if (
      lexer.next.kind !== 'word' ||
      !['message', 'enum', 'oneof', 'extend', 'extensions', 'reserved', 'option'].includes(what)
    ) {
      return false
    }
    lexer.take()
    switch (what) {
      case 'message':
        message.messages.push({ ...visibility, ...this.#message(depth + 1) })
        break
      case 'enum':
        message.enums.push({ ...visibility, ...this.#enum() })
        break
      case 'oneof':
        message.oneofs.push(this.#oneof(depth))
        break
      case 'extend':
        message.extends.push(this.#extend(depth))
        break
      case 'extensions':
        message.extensions.push(this.#extensions())
        break
      case 'reserved':
        message.reserved.push(this.#reserved())
        break
      default:
        message.options.push(parseOption(lexer))
    }
    return true
  }

  #label(): Label | undefined {
    const lexer = this.#lexer
    const { at } = lexer.next
    const label = (['optional', 'required', 'repeated'] as const).find((one) => lexer.takeIf(one))
    if (label === 'required' && this.#syntax !== 'proto2') {
      throw lexer.error('"required" is allowed only in proto2; leave it out', at)
    }
    return label
  }

  #field(owner: { fields: Field[]; groups: Group[] }, depth: number, label: Label | undefined): void {
    const lexer = this.#lexer
    const { at } = lexer.next
    if (this.#syntax === 'proto2' && lexer.takeIf('group')) {
      const name = lexer.takeWord('the name of a group')
      const number = this.#fieldNumber()
      const options = parseOptionList(lexer)
      const [, index] = lexer.matchAfterNext(/ \/\/ message index (\d{1,9})\b/y) ?? []
      const message = this.#messageBody(name, depth + 1)
      owner.groups.push({
        label,
        number,
        options,
        message,
        ...(index !== undefined && { messageIndex: Number(index) }),
      })
      return
    }
    const type = this.#fieldType()
    if (typeof type !== 'string' && label !== undefined) throw lexer.error(`a map cannot be ${label}`, at)
    const name = lexer.takeWord('the name of a field')
    const number = this.#fieldNumber()
    const given = parseOptionList(lexer)
    lexer.expect(';')
    // `default` and `json_name` come last, because descriptors store them outside the field's options.
    const named = (wanted: string) => given.filter((option) => option.name === wanted)
    const own = given.filter((option) => option.name !== 'default' && option.name !== 'json_name')
    const options = [...own, ...named('default'), ...named('json_name')]
    owner.fields.push({ label, type, name, number, options })
  }

  #fieldType(): FieldType {
    const lexer = this.#lexer
    const name = this.#lexer.takeDottedName()
    if (name !== 'map' || !lexer.takeIf('<')) return name
    const key = this.#lexer.takeDottedName()
    lexer.expect(',')
    const value = this.#lexer.takeDottedName()
    lexer.expect('>')
    return { key, value }
  }

  #fieldNumber(): number {
    const lexer = this.#lexer
    lexer.expect('=')
    const { at } = lexer.next
    const number = lexer.takeInteger('the number of a field')
    if (number < 1 || number > FIELD_NUMBER_MAX) {
      throw lexer.error(`${number} is not a valid field number; use 1 to ${FIELD_NUMBER_MAX}`, at)
    }
    if (number >= 19_000 && number <= 19_999)
      throw lexer.error('the numbers 19000 to 19999 are reserved by Protobuf', at)
    return number
  }

  #oneof(depth: number): Oneof {
    const lexer = this.#lexer
    const oneof = { name: lexer.takeWord('the name of a oneof'), options: [] as Option[], fields: [], groups: [] }
    lexer.expect('{')
    while (!lexer.takeIf('}')) {
      if (lexer.takeIf(';')) continue
      if (lexer.takeIf('option')) oneof.options.push(parseOption(lexer))
      else this.#field(oneof, depth, undefined)
    }
    return oneof
  }

  #enum(): Enum {
    const lexer = this.#lexer
    const name = lexer.takeWord('the name of an enum')
    const [reserved, options, constants]: [Reserved[], Option[], EnumConstant[]] = [[], [], []]
    lexer.expect('{')
    while (!lexer.takeIf('}')) {
      if (lexer.takeIf(';')) continue
      if (lexer.takeIf('option')) options.push(parseOption(lexer))
      else if (lexer.takeIf('reserved')) reserved.push(this.#reserved())
      else constants.push(this.#constant())
    }
    if (constants.length === 0) throw lexer.error(`enum ${name} needs a constant`)
    return { name, reserved, options, constants }
  }

  #constant(): EnumConstant {
    const lexer = this.#lexer
    const name = lexer.takeWord('the name of a constant')
    lexer.expect('=')
    const number = lexer.takeInteger('the number of a constant')
    const options = parseOptionList(lexer)
    lexer.expect(';')
    return { name, number, options }
  }

  #reserved(): Reserved {
    const lexer = this.#lexer
    const values: (Range | number | string)[] = []
    do {
      if (lexer.next.kind === 'text') values.push(lexer.takeText('a name'))
      else if (lexer.next.kind === 'word') values.push(lexer.take().text)
      else values.push(this.#range())
    } while (lexer.takeIf(','))
    lexer.expect(';')
    return { values, isQuoted: this.#syntax !== 'editions' }
  }

  #extensions(): Extensions {
    const ranges: (Range | number)[] = []
    do ranges.push(this.#range())
    while (this.#lexer.takeIf(','))
    const options = parseOptionList(this.#lexer)
    this.#lexer.expect(';')
    return { ranges, options }
  }

  #range(): Range | number {
    const lexer = this.#lexer
    const from = lexer.takeInteger('a number')
    if (!lexer.takeIf('to')) return from
    const to = lexer.takeIf('max') ? 'max' : lexer.takeInteger('a number or max')
    if (to !== 'max' && to < from) throw lexer.error(`${to} is less than ${from}, where the range begins`)
    return { from, to }
  }

  #extend(depth: number): Extend {
    const lexer = this.#lexer
    const type = this.#lexer.takeDottedName()
    const body = { fields: [] as Field[], groups: [] as Group[] }
    lexer.expect('{')
    while (!lexer.takeIf('}')) {
      if (lexer.takeIf(';')) continue
      this.#field(body, depth, this.#label())
      const group = body.groups.pop()
      if (group !== undefined) body.fields.push({ ...groupField(group), group: group.message })
    }
    return { type, fields: body.fields }
  }

  #service(): Service {
    const lexer = this.#lexer
    const name = lexer.takeWord('the name of a service')
    const [options, methods]: [Option[], Method[]] = [[], []]
    lexer.expect('{')
    while (!lexer.takeIf('}')) {
      if (lexer.takeIf(';')) continue
      if (lexer.takeIf('option')) options.push(parseOption(lexer))
      else methods.push(this.#method())
    }
    return { name, options, methods }
  }

  #method(): Method {
    const lexer = this.#lexer
    lexer.expect('rpc')
    const name = lexer.takeWord('the name of a method')
    const [input, isInputStream] = this.#methodType()
    lexer.expect('returns')
    const [output, isOutputStream] = this.#methodType()
    const options: Option[] = []
    if (lexer.takeIf('{')) {
      while (!lexer.takeIf('}')) {
        if (lexer.takeIf(';')) continue
        lexer.expect('option')
        options.push(parseOption(lexer))
      }
    } else lexer.expect(';')
    return { name, input, output, isInputStream, isOutputStream, options }
  }

  #methodType(): readonly [type: string, isStream: boolean] {
    const lexer = this.#lexer
    lexer.expect('(')
    // `stream` is a type name if nothing follows it.
    const isWord = lexer.takeIf('stream')
    const isStream = isWord && lexer.next.text !== ')'
    const type = isWord && !isStream ? 'stream' : lexer.takeDottedName()
    lexer.expect(')')
    return [type, isStream]
  }
}
