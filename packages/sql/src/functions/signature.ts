/**
 * Parses the notation in which functions declare their parameters, such as `text STRING, length INT?`.
 *
 * - `T?` is optional, `T...` takes any number of arguments, and `CONST name T` takes only a literal.
 * - A single letter is a type variable. NUMBER and SORTABLE are type variables that accept only some types.
 * - DECIMAL without digits accepts any DECIMAL, ANY accepts every type, and UNIT accepts a time unit such as DAYS.
 * - `(K, V) => T` is a lambda.
 */
import { decimalType, type PrimitiveKind, quoteName, type SqlType } from '../types/sql-type.ts'

export type TypePattern =
  | { readonly kind: 'exact'; readonly type: SqlType }
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'any' | 'decimal' | 'unit' }
  | { readonly kind: 'array'; readonly element: TypePattern }
  | { readonly kind: 'map'; readonly key: TypePattern; readonly value: TypePattern }
  | { readonly kind: 'struct'; readonly fields: readonly { readonly name: string; readonly type: TypePattern }[] }
  | { readonly kind: 'lambda'; readonly parameters: readonly TypePattern[]; readonly result: TypePattern }

export interface Parameter {
  readonly name: string
  readonly type: TypePattern
  readonly isConstant: boolean
  readonly isOptional: boolean
  readonly isVariadic: boolean
}

export interface Signature {
  readonly parameters: readonly Parameter[]
  readonly result: TypePattern
}

const PRIMITIVES = new Map<string, PrimitiveKind>([
  ...(['BOOLEAN', 'INTEGER', 'BIGINT', 'DOUBLE', 'STRING', 'BYTES', 'DATE', 'TIME', 'TIMESTAMP'] as const).map(
    (kind) => [kind, kind] as const,
  ),
  ['INT', 'INTEGER'],
  ['VARCHAR', 'STRING'],
])

const signatures = new WeakMap<object, Signature>()

/** Returns the parsed signature of an overload. It throws if the notation is not valid. */
export function signatureOf(overload: { readonly parameters: string; readonly returns: string }): Signature {
  let signature = signatures.get(overload)
  if (signature === undefined) {
    const parameters = new NotationReader(overload.parameters).readParameters()
    signature = { parameters, result: parseTypePattern(overload.returns) }
    signatures.set(overload, signature)
  }
  return signature
}

export function parseTypePattern(text: string): TypePattern {
  const reader = new NotationReader(text)
  const type = reader.readType()
  reader.expect('')
  return type
}

class NotationReader {
  readonly #text: string
  readonly #tokens: readonly string[]
  #position = 0

  constructor(text: string) {
    this.#text = text
    this.#tokens = text.match(/\w+|`[^`]+`|\.\.\.|=>|\S/g) ?? []
  }

  readParameters(): Parameter[] {
    const parameters = this.#readList('', () => ({
      isConstant: this.#accept('CONST'),
      name: this.#readName(),
      type: this.readType(),
      isOptional: this.#accept('?'),
      isVariadic: this.#accept('...'),
    }))
    const firstOptional = parameters.findIndex(({ isOptional }) => isOptional)
    const variadicCount = parameters.filter(({ isVariadic }) => isVariadic).length
    if (variadicCount > (firstOptional < 0 ? 1 : 0)) {
      throw this.#error('a variadic parameter cannot be combined with optional or other variadic parameters')
    }
    if (firstOptional >= 0 && !parameters.slice(firstOptional).every(({ isOptional }) => isOptional)) {
      throw this.#error('optional parameters must come last')
    }
    return parameters
  }

  readType(): TypePattern {
    if (this.#accept('(')) {
      const parameters = this.#readList(')', () => this.readType())
      this.expect('=>')
      return { kind: 'lambda', parameters, result: this.readType() }
    }
    const name = this.#readName()
    const primitive = PRIMITIVES.get(name)
    if (primitive !== undefined) return { kind: 'exact', type: { kind: primitive } }
    if (/^([A-Z]|NUMBER|SORTABLE)$/.test(name)) return { kind: 'variable', name }
    switch (name) {
      case 'ANY':
        return { kind: 'any' }
      case 'UNIT':
        return { kind: 'unit' }
      case 'DECIMAL':
        return this.#accept('(') ? this.#readDecimal() : { kind: 'decimal' }
      case 'ARRAY': {
        this.expect('<')
        const element = this.readType()
        this.expect('>')
        return { kind: 'array', element }
      }
      case 'MAP': {
        this.expect('<')
        const key = this.readType()
        this.expect(',')
        const value = this.readType()
        this.expect('>')
        return { kind: 'map', key, value }
      }
      case 'STRUCT':
        this.expect('<')
        return { kind: 'struct', fields: this.#readList('>', () => this.#readField()) }
      default:
        throw this.#error(`${name} is not a type (types are written in upper case)`)
    }
  }

  /** Reads a token, or checks for the end of the text if the token is empty. */
  expect(token: string): void {
    if (this.#accept(token)) return
    throw this.#error(`expected ${token || 'the end'}, but found ${this.#tokens[this.#position] ?? 'the end'}`)
  }

  #readDecimal(): TypePattern {
    const [precision = 0, scale = Number.NaN, ...rest] = this.#readList(')', () => Number(this.#readName()))
    if (precision >= 1 && scale <= precision && rest.length === 0) {
      return { kind: 'exact', type: decimalType(precision, scale) }
    }
    throw this.#error('DECIMAL needs a precision and a scale that is not larger')
  }

  #readField(): { name: string; type: TypePattern } {
    const name = this.#readName()
    return { name: name.startsWith('`') ? name.slice(1, -1) : name.toUpperCase(), type: this.readType() }
  }

  #readList<T>(end: string, readItem: () => T): T[] {
    const items: T[] = []
    if (this.#accept(end)) return items
    do items.push(readItem())
    while (this.#accept(','))
    this.expect(end)
    return items
  }

  #readName(): string {
    const token = this.#tokens[this.#position++]
    if (token !== undefined && /^(\w|`.)/.test(token)) return token
    throw this.#error(`expected a name or a type, but found ${token ?? 'the end'}`)
  }

  #accept(token: string): boolean {
    if ((this.#tokens[this.#position] ?? '') !== token) return false
    this.#position++
    return true
  }

  #error(problem: string): Error {
    return new Error(`"${this.#text}" is not valid: ${problem}.`)
  }
}

export function formatTypePattern(pattern: TypePattern): string {
  switch (pattern.kind) {
    case 'exact':
      return pattern.type.kind === 'DECIMAL'
        ? `DECIMAL(${pattern.type.precision}, ${pattern.type.scale})`
        : pattern.type.kind
    case 'variable':
      return pattern.name
    case 'array':
      return `ARRAY<${formatTypePattern(pattern.element)}>`
    case 'map':
      return `MAP<${formatTypePattern(pattern.key)}, ${formatTypePattern(pattern.value)}>`
    case 'struct': {
      const formatName = (name: string) => (/^[A-Z_0-9]+$/.test(name) ? name : quoteName(name))
      return `STRUCT<${pattern.fields.map(({ name, type }) => `${formatName(name)} ${formatTypePattern(type)}`).join(', ')}>`
    }
    case 'lambda':
      return `(${pattern.parameters.map(formatTypePattern).join(', ')}) => ${formatTypePattern(pattern.result)}`
    default:
      return pattern.kind.toUpperCase()
  }
}

/** Formats a call such as `SUBSTRING(text STRING, position INTEGER, [length INTEGER])`. */
export function formatSignature(functionName: string, { parameters }: Signature): string {
  const parts = parameters.map(({ name, type, isConstant, isOptional, isVariadic }) => {
    const text = `${isConstant ? 'CONST ' : ''}${name} ${formatTypePattern(type)}${isVariadic ? '...' : ''}`
    return isOptional ? `[${text}]` : text
  })
  return `${functionName}(${parts.join(', ')})`
}
