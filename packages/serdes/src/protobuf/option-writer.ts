import {
  type DescExtension,
  type DescField,
  type DescMessage,
  fromBinary,
  type MessageShape,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf'
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { isGroup, scalarOf, wireTypeOf } from '../protobuf-values/field.ts'
import { InvalidSchemaError } from '../schema.ts'
import type { Option, OptionValue } from './file.ts'

type AnyField = DescField | DescExtension
type Assignment = readonly [name: string, value: OptionValue]

const BOOLEANS = new Map([
  ...['true', 'True', 't', '1'].map((word) => [word, true] as const),
  ...['false', 'False', 'f', '0'].map((word) => [word, false] as const),
])

/**
 * Converts .proto options to their descriptor form. Options that no known file defines are omitted. `resolve` returns
 * the full name of an extension in the options' scope.
 */
export function writeOptions<Desc extends DescMessage>(
  desc: Desc,
  options: readonly Option[],
  registry: Registry,
  resolve: (name: string) => string | undefined,
): MessageShape<Desc> | undefined {
  if (options.length === 0) return undefined
  const writer = new OptionWriter(registry, resolve)
  for (const option of options) {
    try {
      writer.assign(desc, nest(option))
    } catch (cause) {
      throw new InvalidSchemaError(`an option is not valid: ${option.name}: ${(cause as Error).message}`, { cause })
    }
  }
  return fromBinary(desc, writer.output.finish())
}

/** Turns `a.b = 1` into `a = { b: 1 }`. Readers merge the occurrences of `a`. */
function nest({ name, value }: Option): Assignment {
  const [last = '', ...outer] = (name.match(/\([^)]*\)|[^.]+/g) ?? []).toReversed()
  return outer.reduce<Assignment>((inner, part) => [part, { kind: 'message', fields: [inner] }], [last, value])
}

class OptionWriter {
  readonly output = new BinaryWriter()
  readonly #registry: Registry
  readonly #resolve: (name: string) => string | undefined

  constructor(registry: Registry, resolve: (name: string) => string | undefined) {
    this.#registry = registry
    this.#resolve = resolve
  }

  assign(desc: DescMessage, [name, value]: Assignment): void {
    const content = name.includes('/') ? this.#registry.getMessage(name.replace(/^.*\/|]$/g, '')) : undefined
    if (content !== undefined && desc.typeName === 'google.protobuf.Any') {
      this.output.tag(1, WireType.LengthDelimited).string(name.slice(1, -1))
      this.#delimited(2, () => this.#fields(content, value))
      return
    }
    const field = /^[([]/.test(name)
      ? this.#extension(name.slice(1, -1), desc)
      : desc.fields.find((one) => one.name === name || (isGroup(one) && one.message?.name === name))
    if (field !== undefined) for (const one of value.kind === 'list' ? value.values : [value]) this.#value(field, one)
  }

  /** A name that its scope does not resolve is matched by suffix, as Confluent's registry accepts it. */
  #extension(name: string, { typeName }: DescMessage): DescExtension | undefined {
    const extendsType = (one: DescExtension | undefined) => one?.extendee.typeName === typeName
    const exact = this.#registry.getExtension(this.#resolve(name) ?? name)
    if (extendsType(exact)) return exact
    for (const one of this.#registry)
      if (one.kind === 'extension' && extendsType(one) && `.${one.typeName}`.endsWith(`.${name}`)) return one
    return undefined
  }

  #value(field: AnyField, value: OptionValue): void {
    const { number, message } = field
    if (field.fieldKind === 'map') {
      const entry = new Map(value.kind === 'message' ? value.fields : [])
      this.#delimited(number, () => {
        this.#scalar(1, field.mapKey, textOf(entry.get('key') ?? { kind: 'text', text: '' }))
        if (entry.has('value')) this.#single(2, field, entry.get('value')!)
      })
    } else if (message !== undefined && isGroup(field)) {
      this.output.tag(number, WireType.StartGroup)
      this.#fields(message, value)
      this.output.tag(number, WireType.EndGroup)
    } else this.#single(number, field, value)
  }

  #single(number: number, field: AnyField, value: OptionValue): void {
    const { message } = field
    if (message !== undefined) this.#delimited(number, () => this.#fields(message, value))
    else {
      const text = textOf(value)
      this.#scalar(
        number,
        scalarOf(field),
        String(field.enum?.values.find(({ name }) => name === text)?.number ?? text),
      )
    }
  }

  #fields(message: DescMessage, value: OptionValue): void {
    if (value.kind === 'message') for (const assignment of value.fields) this.assign(message, assignment)
    // Earlier releases stored options that give one of Google's types in its JSON form, such as "5s".
    else if (!message.typeName.startsWith('google.protobuf.')) throw new Error(`expected a ${message.name} in braces`)
  }

  #delimited(number: number, write: () => void): void {
    this.output.tag(number, WireType.LengthDelimited).fork()
    write()
    this.output.join()
  }

  #scalar(number: number, scalar: ScalarType, text: string): void {
    const output = this.output.tag(number, wireTypeOf(scalar))
    const method = ScalarType[scalar]!.toLowerCase()
    if (scalar === ScalarType.STRING) output.string(text)
    else if (scalar === ScalarType.BYTES) output.bytes(Buffer.from(text, 'latin1'))
    else if (scalar === ScalarType.BOOL) output.bool(BOOLEANS.get(text) ?? reject(text, method))
    else if (method === 'float' || method === 'double') output[method](parseReal(text) ?? reject(text, method))
    else {
      const integer = parseInteger(text) ?? reject(text, method)
      if (method.endsWith('64')) output[method as 'int64'](integer)
      else output[method as 'int32'](Number(integer))
    }
  }
}

function textOf(value: OptionValue): string {
  return 'text' in value ? value.text : reject(`a ${value.kind}`, 'scalar')
}

/** Parses a decimal, hexadecimal or octal integer. */
export function parseInteger(text: string): bigint | undefined {
  const [, sign, digits] = /^(-?)(\d+|0[xX][\da-fA-F]+)$/.exec(text) ?? []
  if (digits === undefined) return Number.isSafeInteger(Number(text || 'x')) ? BigInt(Number(text)) : undefined
  const size = BigInt(digits.replace(/^0(?=[0-7]+$)/, '0o'))
  return sign ? -size : size
}

function parseReal(text: string): number | undefined {
  if (/^-?nan$/i.test(text)) return Number.NaN
  const real = Number(text.replace(/^(-?)inf(?:inity)?$/i, '$1Infinity'))
  return Number.isNaN(real) ? undefined : real
}

function reject(text: string, type: string): never {
  throw new Error(`${text} is not a valid ${type}`)
}
