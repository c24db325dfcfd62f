import { SqlError, suggestName } from '../errors.ts'
import { USE_FLINK } from '../syntax/flink/parse-statement.ts'
import { OLDER_CALLS } from '../syntax/older-forms.ts'
import { BUILT_IN_FUNCTIONS } from './builtin/index.ts'
import type { FunctionCategory, FunctionDefinition, FunctionKind, Overload } from './definition.ts'
import { FLINK_FUNCTIONS, FLINK_PREFIX } from './flink/index.ts'
import { POSTGRES_FUNCTIONS } from './postgres/index.ts'
import { formatSignature, formatTypePattern, signatureOf } from './signature.ts'
import { adaptUserFunctions } from './user/adapt.ts'
import type { UserFunction } from './user/define.ts'

/** One signature of a function, as DESCRIBE FUNCTION shows it. */
export interface OverloadDescription {
  /** The whole call, such as `LEN(text STRING)`. */
  readonly signature: string
  readonly arguments: readonly {
    readonly name: string
    readonly type: string
    readonly isVariadic: boolean
    readonly isOptional: boolean
    readonly isConstant: boolean
  }[]
  readonly returnType: string
}

/** A function, as SHOW FUNCTIONS, DESCRIBE FUNCTION and the reference page show it. */
export interface FunctionDescription {
  readonly name: string
  readonly kind: FunctionKind
  readonly category: FunctionCategory
  readonly description: string
  readonly author: string
  readonly version: string
  /** The module that defines the function, or `internal` for a built-in one. */
  readonly path: string
  /** Whether the function is an aggregate that can take a row back, and therefore works on tables. */
  readonly supportsTables: boolean
  readonly overloads: readonly OverloadDescription[]
}

interface Entry {
  readonly definition: FunctionDefinition
  readonly category: FunctionCategory
}

/** The built-in functions that return the time or a random value if they are called without arguments. */
const VOLATILE_NAMES = new Set(['RANDOM', 'UNIX_DATE', 'UNIX_TIMESTAMP', 'UUID', `${FLINK_PREFIX}NOW`])

/** The names that standard SQL and other databases have for built-in functions. Plans store only ksqlDB's names. */
export const STANDARD_NAMES: ReadonlyMap<string, string> = new Map([
  ['APPROX_COUNT_DISTINCT', 'COUNT_DISTINCT'],
  ['ARRAY_AGG', 'COLLECT_LIST'],
  ['CARDINALITY', 'ARRAY_LENGTH'],
  ['CEILING', 'CEIL'],
  ['CHAR_LENGTH', 'LEN'],
  ['CHARACTER_LENGTH', 'LEN'],
  ['CORR', 'CORRELATION'],
  ['LENGTH', 'LEN'],
  ['LOWER', 'LCASE'],
  ['NVL', 'IFNULL'],
  ['POW', 'POWER'],
  ['RAND', 'RANDOM'],
  ['STDDEV', 'STDDEV_SAMPLE'],
  ['STRPOS', 'INSTR'],
  ['SUBSTR', 'SUBSTRING'],
  ['TRUNCATE', 'TRUNC'],
  ['UPPER', 'UCASE'],
  ['VAR_SAMP', 'STDDEV_SAMP'],
])

/** Only the planners of Flink's dialect and of live views write these names, so they are not listed. */
const FLINK_ENTRIES = new Map<string, Entry>(
  [...FLINK_FUNCTIONS, ...POSTGRES_FUNCTIONS].map((definition) => [definition.name, { definition, category: 'OTHER' }]),
)

const USER_CATEGORIES = { scalar: 'OTHER', aggregate: 'AGGREGATE', table: 'TABLE' } as const

/** The functions that statements can call: the built-in ones and the operator's. Names are in any letter case. */
export class FunctionCatalog {
  readonly #entries = new Map<string, Entry>()

  /** @throws Error if a user's function is not valid, or if its name is taken. */
  constructor(userFunctions: readonly UserFunction[] = []) {
    for (const [category, definitions] of BUILT_IN_FUNCTIONS) {
      for (const definition of definitions) this.#add(definition, category)
    }
    for (const definition of adaptUserFunctions(userFunctions)) this.#add(definition, USER_CATEGORIES[definition.kind])
  }

  kindOf(name: string): FunctionKind | undefined {
    return this.#find(name)?.definition.kind
  }

  /** Returns whether equal calls may have different results. A user's function may, because its code can change. */
  isVolatile(name: string, argumentCount: number): boolean {
    const definition = this.require(name)
    return definition.path !== undefined || (argumentCount === 0 && VOLATILE_NAMES.has(definition.name))
  }

  isUserFunction(name: string): boolean {
    return this.#find(name)?.definition.path !== undefined
  }

  /** Returns all functions, sorted by name. */
  list(): FunctionDescription[] {
    return Array.from(this.#entries.values(), describeEntry).sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  describe(name: string): FunctionDescription | undefined {
    const entry = this.#find(name)
    return entry && describeEntry(entry)
  }

  /** Returns the definition of a function. It throws a `SqlError` with a suggestion if there is none. */
  require(name: string): FunctionDefinition {
    const entry = this.#find(name)
    if (entry !== undefined) return entry.definition
    throw new SqlError('unknown-function', `The function ${name} does not exist.`, {
      hint: FLINK_ENTRIES.has(FLINK_PREFIX + name.toUpperCase())
        ? USE_FLINK
        : (suggestName(name, [...this.#entries.keys(), ...STANDARD_NAMES.keys()]) ??
          'SHOW FUNCTIONS lists the functions.'),
      rewrite: OLDER_CALLS.get(name.toUpperCase()),
    })
  }

  /** A user's function may have a standard name, and then takes precedence. */
  #find(written: string): Entry | undefined {
    const name = written.toUpperCase()
    return this.#entries.get(name) ?? this.#entries.get(STANDARD_NAMES.get(name) ?? name) ?? FLINK_ENTRIES.get(name)
  }

  #add(definition: FunctionDefinition, category: FunctionCategory): void {
    if (this.#entries.has(definition.name)) {
      throw new Error(`The function ${definition.name} in ${definition.path} has the name of a built-in function.`)
    }
    this.#entries.set(definition.name, { definition, category })
  }
}

function describeEntry({ definition, category }: Entry): FunctionDescription {
  const { name, kind, description, author = 'Ottla', version = '', path = 'internal' } = definition
  const supportsTables = definition.kind === 'aggregate' && definition.overloads.some((form) => form.supportsTables)
  const overloads = definition.overloads.map((overload) => describeOverload(name, overload))
  return { name, kind, category, description, author, version, path, supportsTables, overloads }
}

function describeOverload(name: string, overload: Overload): OverloadDescription {
  const signature = signatureOf(overload)
  return {
    signature: formatSignature(name, signature),
    arguments: signature.parameters.map((parameter) => ({ ...parameter, type: formatTypePattern(parameter.type) })),
    returnType: formatTypePattern(signature.result),
  }
}
