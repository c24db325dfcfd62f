/** Builds a TypeScript module in which each named type is declared once. */
export class TypeModule {
  readonly #declarations: string[] = []
  readonly #names = new Map<unknown, string>()
  readonly #taken = new Set<string>(reserved)
  readonly #globals = new Set<string>()

  /**
   * Returns the name of the type identified by `key`. On first use, `declare` generates its declaration, which may
   * refer to the type itself.
   */
  name(key: unknown, wanted: readonly string[], declare: (name: string) => string): string {
    const known = this.#names.get(key)
    if (known !== undefined) return known
    const name = this.#free(wanted.map(typeName).filter((one) => one !== ''))
    this.#names.set(key, name)
    // Reserve this declaration's position in the module before generating it, so that a type comes before the types
    // that it contains.
    const place = this.#declarations.push('') - 1
    this.#declarations[place] = declare(name)
    return name
  }

  /**
   * Returns the name of a global type and reserves it, so that a schema that later declares the same name gets a
   * different one.
   */
  global(name: string): string {
    if (this.#taken.has(name) && !this.#globals.has(name)) return `globalThis.${name}`
    this.#taken.add(name)
    this.#globals.add(name)
    return name
  }

  toString(): string {
    return `${this.#declarations.join('\n\n')}\n`
  }

  /** Takes the first unused candidate name, or appends a number if all are taken. */
  #free(wanted: readonly string[]): string {
    const [first = 'Schema'] = wanted
    let name = wanted.find((one) => !this.#taken.has(one))
    for (let number = 2; name === undefined; number++) {
      if (!this.#taken.has(`${first}${number}`)) name = `${first}${number}`
    }
    this.#taken.add(name)
    return name
  }
}

const IDENTIFIER = /^[\p{L}_$][\p{L}\p{Nd}_$]*$/u
const COMMENT_OR_STRING = /\/\*.*?\*\/|'(?:[^'\\]|\\.)*'/gs

/** Reserved words, and global names that the generated types use. */
const reserved = [
  ...'any bigint boolean never null number object string symbol undefined unknown void Buffer Uint8Array'.split(' '),
  ...'Array BigInt Boolean Number Object String Symbol globalThis as infer intrinsic keyof readonly unique'.split(' '),
  ...'await break case catch class const continue debugger default delete do else enum export extends false'.split(' '),
  ...'finally for function if implements import in instanceof interface let new package private protected'.split(' '),
  ...'public return static super switch this throw true try typeof var while with yield'.split(' '),
]

/** Capitalizes a name: `order` -> `Order`. */
export function capitalized(name: string): string {
  return `${name.slice(0, 1).toUpperCase()}${name.slice(1)}`
}

/** Converts a string to an identifier: `orders-value` -> `OrdersValue`. A valid identifier is unchanged. */
function typeName(text: string): string {
  if (IDENTIFIER.test(text)) return text
  const words = text.split(/[^\p{L}\p{Nd}_$]+/u).filter((word) => word !== '')
  const name = words.map(capitalized).join('')
  return /^\p{N}/u.test(name) ? `_${name}` : name
}

export interface Member {
  readonly name: string
  readonly type: string
  readonly isOptional?: boolean
  readonly doc?: string | undefined
}

/** Formats an object type, with one line per member. */
export function objectType(members: readonly Member[], { isOpen = false } = {}): string {
  if (members.length === 0) return '{}'
  const lines = members.map(
    ({ name, type, isOptional = false, doc }) =>
      `${comment(doc)}${IDENTIFIER.test(name) ? name : literal(name)}${isOptional ? '?' : ''}: ${type}`,
  )
  if (isOpen) lines.push('[key: string]: unknown')
  return `{\n${indented(lines.join('\n'))}\n}`
}

export function literal(text: string): string {
  const json = JSON.stringify(text).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')
  return `'${json.slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`
}

export function union(types: readonly string[]): string {
  const each = [...new Set(types)]
  if (each.includes('unknown')) return 'unknown'
  return each.length === 0 ? 'never' : each.join(' | ')
}

/** Parenthesizes a union, intersection or function type, for use as an operand. */
export function bracketed(type: string): string {
  return /[|&]|=>/.test(withoutBrackets(type)) ? `(${type})` : type
}

/** Formats a schema's description as a doc comment. */
export function comment(doc: string | undefined): string {
  const text = doc?.trim().replaceAll('*/', '*\\/') ?? ''
  if (text === '') return ''
  const lines = text.split(/\r\n?|\n/)
  return lines.length === 1
    ? `/** ${text} */\n`
    : `/**\n${lines.map((line) => ` * ${line}`.trimEnd()).join('\n')}\n */\n`
}

function indented(text: string): string {
  return text.replaceAll(/^(?=.)/gm, '  ')
}

/** Returns the top level of a type, without the content of brackets, comments and strings. */
function withoutBrackets(type: string): string {
  let [depth, top] = [0, '']
  for (const one of type.replace(COMMENT_OR_STRING, '')) {
    if ('{[('.includes(one)) depth += 1
    if (depth === 0) top += one
    if ('}])'.includes(one)) depth -= 1
  }
  return top
}
