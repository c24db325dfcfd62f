/**
 * The definition of one client setting: its type, limits, default and description. Unlike the broker's `Setting`, it
 * reads typed values from a program as well as strings.
 */
export interface ClientSetting<Value> {
  /** A phrase that describes the valid values, such as "true or false". */
  readonly expected: string
  /** The description on the reference page. */
  readonly text: string
  readonly defaultValue: Value
  /** Whether error messages must hide the value. */
  readonly isSecret?: boolean
  /** Parses a typed value or a string from a properties file. Returns `undefined` if it is invalid. */
  read(input: unknown): Value | undefined
}

// biome-ignore lint/suspicious/noExplicitAny: a setting of any value; `unknown` is not assignable both ways
export type ClientSettingTable = Readonly<Record<string, ClientSetting<any>>>

export interface Limits {
  readonly min?: number
  readonly max?: number
  /** One value that is valid even though it is outside the range from `min` to `max`. */
  readonly or?: number
}

/** Defines an integer setting. */
export function whole(defaultValue: number, limits: Limits, text: string): ClientSetting<number> {
  const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER, or } = limits
  return {
    expected: `an integer${boundsText(limits)}`,
    text,
    defaultValue,
    read(input) {
      const value = typeof input === 'string' && /^\s*[+-]?\d+\s*$/.test(input) ? Number(input) : input
      // Properties files often use Java's maximum long to mean "no limit". It is clamped to the largest safe integer.
      if (typeof value !== 'number' || (!Number.isInteger(value) && value !== Number.POSITIVE_INFINITY))
        return undefined
      const bounded = limits.max === undefined ? Math.min(value, max) : value
      return (bounded >= min && bounded <= max) || value === or ? bounded : undefined
    },
  }
}

/** Defines a boolean setting. */
export function flag(defaultValue: boolean, text: string): ClientSetting<boolean> {
  return {
    expected: 'true or false',
    text,
    defaultValue,
    read(input) {
      if (typeof input === 'boolean') return input
      const lower = typeof input === 'string' ? input.trim().toLowerCase() : undefined
      return lower === 'true' ? true : lower === 'false' ? false : undefined
    },
  }
}

/** Defines a setting with a fixed, case-insensitive set of values. */
export function choice<const Choice extends string>(
  choices: readonly Choice[],
  defaultValue: NoInfer<Choice>,
  text: string,
): ClientSetting<Choice> {
  return {
    expected: `one of ${choices.join(', ')}`,
    text,
    defaultValue,
    read: (input) => choices.find((one) => one.toLowerCase() === String(input).trim().toLowerCase()),
  }
}

/** Defines an optional non-empty string setting. */
export function optionalText(text: string): ClientSetting<string | undefined> {
  return {
    expected: 'a non-empty string',
    text,
    defaultValue: undefined,
    read: (input) => (typeof input === 'string' && input !== '' ? input : undefined),
  }
}

/** Defines an optional string setting whose value never appears in messages. */
export function secretText(text: string): ClientSetting<string | undefined> {
  return { ...optionalText(text), isSecret: true }
}

/** Defines an optional integer setting. */
export function optionalWhole(limits: Limits, text: string): ClientSetting<number | undefined> {
  return { ...whole(0, limits, text), defaultValue: undefined }
}

/** Defines a list setting, given as an array or a comma-separated string. */
export function list(defaultValue: readonly string[], text: string): ClientSetting<readonly string[]> {
  return {
    expected: 'an array or a comma-separated string',
    text,
    defaultValue,
    read(input) {
      const words = typeof input === 'string' ? input.split(',') : input
      if (!Array.isArray(words) || !words.every((word) => typeof word === 'string')) return undefined
      return words.map((word) => word.trim()).filter((word) => word !== '')
    },
  }
}

export function plainText(defaultValue: string, text: string): ClientSetting<string> {
  return {
    expected: 'a string',
    text,
    defaultValue,
    read: (input) => (typeof input === 'string' ? input : undefined),
  }
}

function boundsText({ min, max, or }: Limits): string {
  const bounds =
    min !== undefined && max !== undefined
      ? ` from ${min} to ${max}`
      : min !== undefined
        ? ` of at least ${min}`
        : max !== undefined
          ? ` of at most ${max}`
          : ''
  return or === undefined ? bounds : `${bounds}, or ${or}`
}
