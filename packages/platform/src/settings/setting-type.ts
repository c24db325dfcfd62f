/** Kafka's setting types, with their ids in DescribeConfigs. */
export const configTypes = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
} as const
export type ConfigType = keyof typeof configTypes

/** Returned by `read` for a string that is not a valid value of the type. */
export const UNREADABLE = Symbol('unreadable')

export type ParseOutcome<Value> = { readonly value: Value } | { readonly expected: string }

interface Shape<Value> {
  readonly type: ConfigType
  readonly read: (text: string) => Value | typeof UNREADABLE
  /** The start of the phrase that describes the valid values in error messages, such as "an integer". */
  readonly noun: string
  readonly checks: readonly ((value: never) => boolean)[]
  readonly min?: number | undefined
  readonly max?: number | undefined
  /**
   * The lowest and highest values that the type can hold, for error messages. Absent if the type has no such limits.
   */
  readonly range?: readonly [lowest: string, highest: string]
  readonly choices?: readonly string[]
  readonly expected?: string
  /**
   * The default value as a string. It is `undefined` if the setting is required, and `null` if the default is "not
   * set", as Kafka reports it.
   */
  readonly defaultText: string | null | undefined
}

/** The type, limits and default of a setting. Immutable: each builder method returns a new instance. */
export class SettingType<Value> {
  readonly #shape: Shape<unknown>

  constructor(shape: Shape<unknown>) {
    this.#shape = shape
  }

  get type(): ConfigType {
    return this.#shape.type
  }

  /** Kafka's default as a string; `null` if the default is "not set", and `undefined` if a value is required. */
  get defaultText(): string | null | undefined {
    return this.#shape.defaultText
  }

  get choices(): readonly string[] | undefined {
    return this.#shape.choices
  }

  /** A description of the valid values, such as "an integer of at least 1". */
  get expected(): string {
    const { expected, noun, min, max, choices } = this.#shape
    if (expected !== undefined) return expected
    if (choices !== undefined)
      return this.type === 'list' ? `${noun} of ${choices.join(', ')}` : `one of ${choices.join(', ')}`
    if (min !== undefined && max !== undefined) return `${noun} from ${min} to ${max}`
    if (min !== undefined) return `${noun} of at least ${min}`
    if (max !== undefined) return `${noun} of at most ${max}`
    return noun
  }

  /** Converts a string to a value without checking the limits. */
  read(text: string): Value | typeof UNREADABLE {
    return this.#shape.read(text.trim()) as Value | typeof UNREADABLE
  }

  /** Converts a string to a value and checks the limits. On failure, returns a description of the valid values. */
  parse(text: string): ParseOutcome<Value> {
    const value = this.read(text)
    if (value === UNREADABLE) return { expected: this.#expectedFor(text) }
    return this.#isAllowed(value) ? { value } : { expected: this.expected }
  }

  /** Whether a value, or each element of a list, is among the choices. True for a type without choices. */
  isAmongChoices(value: unknown): boolean {
    const { choices } = this.#shape
    return choices === undefined || [value].flat().every((element) => choices.includes(element as string))
  }

  /** Returns the parsed default. */
  defaultValue(): Value {
    const text = this.#shape.defaultText
    return (typeof text === 'string' ? this.read(text) : undefined) as Value
  }

  default(text: string): SettingType<Value> {
    return this.#with({ defaultText: text })
  }

  /** The default is "not set": `undefined` in code, null in DescribeConfigs. */
  unset(): SettingType<Value | undefined> {
    return this.#with({ defaultText: null })
  }

  min(bound: number): SettingType<Value> {
    return this.#with({ min: bound, checks: [...this.#shape.checks, (value: number) => value >= bound] })
  }

  max(bound: number): SettingType<Value> {
    return this.#with({ max: bound, checks: [...this.#shape.checks, (value: number) => value <= bound] })
  }

  /** Adds a custom check. `expected` describes the valid values in error messages. */
  refine(expected: string, holds: (value: NonNullable<Value>) => boolean): SettingType<Value> {
    return this.#with({ expected, checks: [...this.#shape.checks, holds] })
  }

  /** Restricts the value, or each element of a list, to `choices`. */
  oneOf<const Choice extends string>(
    choices: readonly Choice[],
  ): SettingType<Value extends readonly string[] ? readonly Choice[] : Choice> {
    return this.#with({ choices })
  }

  /** Like `oneOf`, but case-insensitive. The parsed value is spelled as in `choices`. */
  oneOfAnyCase<const Choice extends string>(choices: readonly Choice[]): SettingType<Choice> {
    const read = (text: string) => choices.find((choice) => choice.toLowerCase() === text.toLowerCase()) ?? UNREADABLE
    return this.#with({ choices, read })
  }

  /** Describes the valid values for unparsable input. For an integer that overflows its type, includes the range. */
  #expectedFor(text: string): string {
    const { expected, noun, min, max, range } = this.#shape
    if (expected !== undefined || range === undefined || !INTEGER.test(text.trim())) return this.expected
    return `${noun} from ${min ?? range[0]} to ${max ?? range[1]}`
  }

  #with<Changed>(changes: Partial<Shape<unknown>>): SettingType<Changed> {
    return new SettingType<Changed>({ ...this.#shape, ...changes })
  }

  #isAllowed(value: Value): boolean {
    if (Number.isNaN(value) || !this.isAmongChoices(value)) return false
    return this.#shape.checks.every((holds) => holds(value as never))
  }
}

function shape<Value>(
  type: ConfigType,
  noun: string,
  read: (text: string) => Value | typeof UNREADABLE,
  range?: readonly [lowest: string, highest: string],
): SettingType<Value> {
  return new SettingType<Value>({
    type,
    noun,
    read,
    checks: [],
    defaultText: undefined,
    ...(range !== undefined && { range }),
  })
}

export function boolean(): SettingType<boolean> {
  return shape('boolean', 'true or false', (text) => {
    const lower = text.toLowerCase()
    return lower === 'true' ? true : lower === 'false' ? false : UNREADABLE
  })
}

export function string(): SettingType<string> {
  return shape('string', 'a string', (text) => text)
}

/** A Java class name. Ottla loads no classes and treats it as a plain string. */
export function className(): SettingType<string> {
  return shape('class', 'the name of a class', (text) => text)
}

export function int16(): SettingType<number> {
  return integer('short', -(2 ** 15), 2 ** 15 - 1)
}

export function int32(): SettingType<number> {
  return integer('int', -(2 ** 31), 2 ** 31 - 1)
}

function integer(type: ConfigType, lowest: number, highest: number): SettingType<number> {
  const read = (text: string) => readInteger(text, lowest, highest)
  return shape(type, 'an integer', read, [String(lowest), String(highest)])
}

/**
 * A 64-bit integer. Values above 2^53 are treated as unlimited and parse to `Infinity`. The original string is kept, so
 * clients still see the exact number.
 */
export function int64(): SettingType<number> {
  return shape('long', 'an integer', readLong, ['-9223372036854775808', '9223372036854775807'])
}

export function double(): SettingType<number> {
  return shape('double', 'a number', readDouble)
}

/** A comma-separated list. White space around each element is removed. */
export function list(): SettingType<readonly string[]> {
  return shape('list', 'a comma-separated list', (text) => (text === '' ? [] : text.split(/\s*,\s*/)))
}

export function password(): SettingType<Secret> {
  return shape('password', 'a secret', (text) => new Secret(text))
}

/** A string that must not be printed. Every conversion to a string returns `[redacted]`. */
export class Secret {
  readonly #text: string

  constructor(text: string) {
    this.#text = text
  }

  /** Returns the secret value. */
  reveal(): string {
    return this.#text
  }

  toString(): string {
    return '[redacted]'
  }

  toJSON(): string {
    return '[redacted]'
  }

  /** What `console.log` and `util.inspect` show. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return '[redacted]'
  }
}

const INTEGER = /^[+-]?\d+$/

function readInteger(text: string, lowest: number, highest: number): number | typeof UNREADABLE {
  if (!INTEGER.test(text)) return UNREADABLE
  const value = Number(text)
  return value >= lowest && value <= highest ? value + 0 : UNREADABLE
}

function readLong(text: string): number | typeof UNREADABLE {
  if (!INTEGER.test(text)) return UNREADABLE
  const value = Number(text)
  if (Number.isSafeInteger(value)) return value + 0
  const exact = BigInt(text.replace('+', ''))
  if (exact !== BigInt.asIntN(64, exact)) return UNREADABLE
  return exact > 0n ? Infinity : -Infinity
}

/**
 * Parses a double in the forms that Java accepts: with a sign, a fraction, an exponent or a trailing `d` or `f`, or as
 * `NaN` or `Infinity`.
 */
function readDouble(text: string): number | typeof UNREADABLE {
  if (/^[+-]?(NaN|Infinity)$/.test(text)) return Number(text.replace(/^[+-](?=NaN)/, ''))
  if (!/^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?[dDfF]?$/.test(text)) return UNREADABLE
  return Number(text.replace(/[dDfF]$/, ''))
}
