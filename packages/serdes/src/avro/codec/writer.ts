import { inspect } from 'node:util'
import { hasHiddenContent } from '../../hidden-content.ts'
import type { PropertyWatch } from '../../unknown-properties.ts'
import { type AvroType, type Field, fullName, type RecordType, type UnionType } from '../type.ts'
import { describeDecimal, parseDecimal } from './decimal.ts'
import { defaultBytes } from './from-json.ts'
import { DEPTH_MAX, TOO_DEEP } from './limits.ts'
import { type LogicalType, parseUuid } from './logical-type.ts'
import type { AvroOutput } from './output.ts'
import { literal, Program } from './program.ts'
import { fromDate } from './temporal.ts'
import {
  branchFinder,
  branchName,
  convertedTypeOf,
  findWrapperNames,
  hasOnlyDefaults,
  isDate,
  isWrapped,
  kindOfType,
  kindOfValue,
  tagOf,
  takesNumbersToo,
  type ValueForm,
  type ValueKind,
} from './value-form.ts'

export type WriteValue = (value: unknown, output: AvroOutput) => void

/** Compiles a function that validates and writes a value in one pass. It throws a `TypeError` that names the invalid field. */
export function compileWriter(type: AvroType, form: ValueForm = {}, watch?: PropertyWatch): WriteValue {
  const write = new WriterCompiler(form, watch).compile(type)
  return (value, output) => {
    try {
      write(value, output, 0)
    } catch (error) {
      throw error instanceof InvalidValue ? new TypeError(error.describe()) : error
    }
  }
}

/** Collects the path of an invalid value while the stack unwinds, so that valid values need no bookkeeping. */
class InvalidValue extends Error {
  readonly path: unknown[] = []

  describe(): string {
    return `${this.path.length === 0 ? 'the value' : this.path.toReversed().join('.')} ${this.message}`
  }
}

/** Inline tests that select a union branch without a function call. */
const quickTests: Readonly<Partial<Record<ValueKind, string>>> = {
  null: 'value === null',
  boolean: 'typeof value === "boolean"',
  number: 'typeof value === "number"',
  bigint: 'typeof value === "bigint"',
  string: 'typeof value === "string"',
}

/** Generates encoder source. Most methods return statements that write the variable `value` to `output`. */
class WriterCompiler {
  readonly #program = new Program()
  readonly #form: ValueForm
  readonly #functions = new Map<AvroType, string>()
  readonly #watch: PropertyWatch | undefined

  constructor(form: ValueForm, watch: PropertyWatch | undefined) {
    this.#watch = watch
    this.#form = form
  }

  compile(type: AvroType): (value: unknown, output: AvroOutput, depth: number) => void {
    return this.#program.compile(this.#program.declare('value, output, depth', () => this.#value(type)))
  }

  #value(type: AvroType): string {
    const logical = convertedTypeOf(type, this.#form)
    if (logical !== undefined) return `${this.#constant(logicalWriter(logical))}(value, output);`
    const checked = (test: string, write: string) => `if (${test}) ${write}; else ${this.#reject(type)};`
    switch (type.kind) {
      case 'null':
        return checked('value === null', '')
      case 'boolean':
        return checked('typeof value === "boolean"', 'output.byte(value ? 1 : 0)')
      case 'int':
        return checked('typeof value === "number" && (value | 0) === value', 'output.int(value)')
      case 'long':
        return checked(this.#longTest(type), 'output.long(value)')
      case 'float':
        return checked(`${this.#constant(isFloat)}(value)`, 'output.float(value)')
      case 'double':
        return checked('typeof value === "number"', 'output.double(value)')
      case 'string':
        return checked('typeof value === "string"', 'output.string(value)')
      case 'bytes':
        return checked(`${this.#constant(isBytes)}(value)`, 'output.bytes(value)')
      case 'fixed':
        return checked(`${this.#constant(isBytes)}(value) && value.length === ${type.size}`, 'output.raw(value)')
      case 'enum':
        return this.#call(type, () => {
          const indexes = this.#constant(new Map(type.symbols.map((symbol, index) => [symbol, index])))
          return `const index = ${indexes}.get(value); ${checked('index !== undefined', 'output.int(index)')}`
        })
      case 'array':
        return this.#call(type, () => this.#array(type, type.items))
      case 'map':
        return this.#call(type, () => this.#map(type, type.values))
      case 'record':
        return this.#call(type, () => this.#record(type))
      case 'union':
        return this.#call(type, () => this.#union(type))
    }
  }

  #longTest(type: AvroType): string {
    const isNumber = 'Number.isSafeInteger(value)'
    const isBigint = 'typeof value === "bigint" && BigInt.asIntN(64, value) === value'
    if (this.#form.longs !== 'bigint') return isNumber
    return takesNumbersToo(type, this.#form) ? `${isBigint} || ${isNumber}` : isBigint
  }

  #array(type: AvroType, items: AvroType): string {
    return this.#container(
      `if (!Array.isArray(value)) ${this.#reject(type)};`,
      `const length = parent.length;
      if (length > 0) output.int(length);
      for (step = 0; step < length; step++) { value = parent[step]; ${this.#value(items)} }
      output.byte(0);`,
    )
  }

  #map(type: AvroType, values: AvroType): string {
    return this.#container(
      `value = ${this.#constant(asDictionary)}(value) ?? ${this.#reject(type)};`,
      `const keys = Object.keys(parent);
      if (keys.length > 0) output.int(keys.length);
      for (step of keys) { output.string(step); value = parent[step]; ${this.#value(values)} }
      output.byte(0);`,
    )
  }

  #record(type: RecordType): string {
    // A field without a default already rejects a Map or a promise.
    const orHidden = hasOnlyDefaults(type)
      ? ` || (value.constructor !== Object && ${this.#constant(hasHiddenContent)}(value))`
      : ''
    return this.#container(
      `if (typeof value !== "object" || value === null || Array.isArray(value)${orHidden}) ${this.#reject(type)};`,
      [...type.fields.map((field) => this.#field(field)), this.#unknownCheck(type)].join('\n'),
    )
  }

  /** Most values have their properties in the order of the fields, which saves the lookups. */
  #unknownCheck(type: RecordType): string {
    if (this.#watch === undefined) return ''
    const names = type.fields.map(({ name }) => name)
    const [watch, list, set] = [this.#watch, names, new Set(names)].map((one) => this.#constant(one))
    return `let index = 0;
      if (${watch}.isActive) for (const key in parent)
        if (key !== ${list}[index++] && !${set}.has(key)) ${watch}.report(${literal(fullName(type))}, key, parent[key]);`
  }

  #field(field: Field): string {
    const key = literal(field.name)
    // Inherited properties count, so that class getters work, except for those of `Object.prototype`.
    const read =
      field.name in Object.prototype ? `Object.hasOwn(parent, ${key}) ? parent[${key}] : undefined` : `parent[${key}]`
    const write = this.#value(field.type)
    if (field.defaultValue === undefined) return `step = ${key}; value = ${read}; ${write}`
    const writeDefault = `output.raw(${this.#constant(defaultBytes)}(${this.#constant(field)}))`
    return `step = ${key}; value = ${read}; if (value === undefined) ${writeDefault}; else { ${write} }`
  }

  /**
   * Wraps the code for a record, array or map. `body` sees the container as `parent`, and keeps the current field,
   * index or key in `step`.
   */
  #container(check: string, body: string): string {
    return `${check}
      if (depth++ >= ${DEPTH_MAX}) throw new TypeError(${literal(`${TOO_DEEP}, or it contains itself`)});
      const parent = value;
      let step;
      try {\n${body}\n} catch (error) { throw ${this.#constant(addStep)}(error, step); }`
  }

  #union(type: UnionType): string {
    const hasWrappers = isWrapped(type, this.#form)
    const writes = type.branches.map((branch, index) => `output.int(${index}); ${this.#value(branch)} return;`)
    const shortcuts = type.branches.flatMap((branch, index) => {
      if (hasWrappers && branch.kind !== 'null') return []
      const kind = kindOfType(branch, this.#form)
      const unwrapped =
        branch.kind === 'record'
          ? findWrapperNames(type).map((name) => ` && value[${literal(name)}] === undefined`)
          : []
      return `if (${quickTests[kind] ?? `${this.#constant(kindOfValue)}(value) === "${kind}"`}${unwrapped.join('')}) { ${writes[index]} }`
    })
    const hint = hasWrappers ? '; name the branch, as in { "BRANCH": value }' : ''
    const wanted = `value of the union ${type.branches.map(branchName).join(', ')}${hint}`
    return `${shortcuts.join('\n')}
      const branch = ${this.#constant(branchFinder(type, this.#form))}(value) ?? ${this.#constant(reject)}(value, ${literal(wanted)});
      value = branch.value;
      switch (branch.index) {\n${writes.map((write, index) => `case ${index}: ${write}`).join('\n')}\n}`
  }

  #call(type: AvroType, body: () => string): string {
    const name = this.#functions.get(type) ?? this.#program.declare('value, output, depth', body)
    this.#functions.set(type, name)
    return `${name}(value, output, depth);`
  }

  #reject(type: AvroType): string {
    const wanted = type.kind === 'fixed' ? `${branchName(type)} of ${type.size} bytes` : branchName(type)
    return `${this.#constant(reject)}(value, ${literal(wanted)})`
  }

  #constant(value: unknown): string {
    return this.#program.constant(value)
  }
}

function logicalWriter(logical: LogicalType): WriteValue {
  if (logical.kind === 'uuid') {
    return (value, output) =>
      output.raw((typeof value === 'string' ? parseUuid(value) : undefined) ?? reject(value, 'uuid'))
  }
  if (logical.kind === 'decimal') {
    const wanted = `${describeDecimal(logical)}, as a string`
    return (value, output) => {
      const bytes = (typeof value === 'string' ? parseDecimal(value, logical) : undefined) ?? reject(value, wanted)
      if (logical.size === undefined) output.bytes(bytes)
      else output.raw(bytes)
    }
  }
  const wanted =
    logical.kind === 'date'
      ? 'date: a Date at midnight UTC'
      : `timestamp: a Date with up to ${logical.digits} digits of a second`
  return (value, output) => output.long((isDate(value) ? fromDate(value, logical) : undefined) ?? reject(value, wanted))
}

/** A float is rounded, but a finite number must not turn into an infinity. */
function isFloat(value: unknown): boolean {
  return typeof value === 'number' && (Number.isFinite(Math.fround(value)) || !Number.isFinite(value))
}

function isBytes(value: unknown): boolean {
  return value instanceof Uint8Array || tagOf(value) === '[object Uint8Array]'
}

/** Accepts an object, or a Map with string keys. Rejects a Set or a Date, which would be written as an empty map. */
function asDictionary(value: unknown): object | undefined {
  const tag = tagOf(value)
  if (tag === '[object Object]') return value as object
  if (tag !== '[object Map]') return undefined
  const entries = [...(value as Map<unknown, unknown>)]
  return entries.every(([key]) => typeof key === 'string') ? Object.fromEntries(entries) : undefined
}

function reject(value: unknown, wanted: string): never {
  const shown = inspect(value, {
    depth: 0,
    maxStringLength: 50,
    maxArrayLength: 10,
    breakLength: Number.POSITIVE_INFINITY,
  })
  throw new InvalidValue(`is ${shown}, which is not a valid ${wanted}`)
}

function addStep(error: unknown, step: unknown): unknown {
  if (error instanceof InvalidValue) error.path.push(step)
  return error
}
