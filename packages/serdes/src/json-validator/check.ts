import type { Json, JsonObject } from '@ottla/java-compat/json'
import type { Draft } from '../json-schema/documents.ts'

/** One validation may take `STEPS_FREE + STEPS_PER_UNIT * sizeOf(value)` steps. */
const STEPS_FREE = 10_000_000
const STEPS_PER_UNIT = 200
const CHARACTERS_PER_STEP = 16

/** The state of one validation. */
export class Run {
  /**
   * The message of the latest failure. `path` is the JSON pointer of its value, and is built up as the checks return.
   */
  message = ''
  path = ''
  depth = 0
  references = 0
  /** The addresses of the schema resources that have been entered, for `$dynamicRef`. */
  readonly scope: string[]

  /** If set, a required property with a default may be missing, and the function that adds it is collected here. */
  fills: (() => void)[] | undefined

  readonly #root: unknown
  #steps = 0
  #stepsMax: number | undefined

  constructor(root: unknown, base: string) {
    this.scope = [base]
    this.#root = root
  }

  /**
   * Counts steps toward the work limit of this validation, and throws if it is exceeded. The limit is needed because
   * `$ref`s can make a schema visit the same items and properties very many times.
   */
  spend(steps: number): void {
    this.#steps += steps
    if (this.#steps <= STEPS_FREE) return
    this.#stepsMax ??= STEPS_FREE + STEPS_PER_UNIT * sizeOf(this.#root)
    if (this.#steps > this.#stepsMax) {
      throw new RangeError(
        `validating the value takes more than ${this.#stepsMax} steps; the schema checks the same data too often`,
      )
    }
  }

  /** Counts the cost of reading a whole value toward the validation's work limit, and returns the value. */
  scan<T>(value: T): T {
    this.spend(typeof value === 'object' ? sizeOf(value) : scalarSize(value))
    return value
  }

  fail(message: string): false {
    this.message = message
    this.path = ''
    return false
  }

  /** Records that the latest failure is inside a member of the current value. */
  failIn(key: string | number): false {
    this.path = `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}${this.path}`
    return false
  }
}

function scalarSize(value: unknown): number {
  return typeof value === 'string' ? 1 + Math.floor(value.length / CHARACTERS_PER_STEP) : 1
}

/** Returns the number of steps that reading a value once takes. */
function sizeOf(root: unknown): number {
  let size = 0
  for (const pending = [root]; pending.length > 0;) {
    const value = pending.pop()
    size += scalarSize(value)
    if (typeof value === 'object' && value !== null) for (const member of Object.values(value)) pending.push(member)
  }
  return size
}

/**
 * The keys or indexes of the current value that a schema has evaluated. Collected only for `unevaluatedProperties` and
 * `unevaluatedItems`.
 */
export type Evaluated = Set<string | number>

export type Check = (value: unknown, run: Run, evaluated: Evaluated | undefined) => boolean

export type JsonRecord = Readonly<Record<string, unknown>>

/** A schema object whose keywords are being compiled. A keyword whose value has the wrong type is ignored. */
export interface Site {
  readonly json: JsonObject
  readonly draft: Draft
  /** The value of a keyword, if the draft is at least the one that introduced it. */
  get(keyword: string, since?: Draft): Json | undefined
  number(keyword: string, since?: Draft): number | undefined
  compile(subschema: Json): Check
  /** The `default` of a subschema, or of the schema that it refers to. */
  findDefault(subschema: Json | undefined): Json | undefined
}

export const acceptAll: Check = () => true

export function isRecord(value: unknown): value is JsonRecord {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

export function listOf(json: Json | undefined): readonly Json[] | undefined {
  return Array.isArray(json) ? json : undefined
}

export function allOf(checks: readonly Check[]): Check {
  const [first, second] = checks
  if (first === undefined || second === undefined) return first ?? acceptAll
  if (checks.length === 2)
    return (value, run, evaluated) => first(value, run, evaluated) && second(value, run, evaluated)
  return (value, run, evaluated) => {
    for (let index = 0; index < checks.length; index++) if (!checks[index]!(value, run, evaluated)) return false
    return true
  }
}
