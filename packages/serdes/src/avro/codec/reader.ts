import { type AvroType, describeType, type EnumType, type Field, fullName, type RecordType } from '../type.ts'
import { formatDecimal } from './decimal.ts'
import { defaultBytes } from './from-json.ts'
import { AvroInput } from './input.ts'
import { DECIMAL_BYTES_MAX } from './limits.ts'
import { formatUuid, type LogicalType, logicalTypeOf } from './logical-type.ts'
import { literal, Program, propertyKey } from './program.ts'
import { branchMatcher, canResolve, longToFloat, matchFields } from './resolution.ts'
import { skipValue } from './skip.ts'
import { toDate } from './temporal.ts'
import { branchName, convertedTypeOf, isWrapped, type ValueForm } from './value-form.ts'

export type ReadValue = (input: AvroInput, depth: number) => unknown

export interface ReadForm extends ValueForm {
  /**
   * Whether to reject values that were written with a different decimal scale or time unit than the reader's schema
   * has. Without it, the raw number is returned as if it had the reader's unit.
   */
  readonly rejectsOtherUnits?: boolean
}

/**
 * Compiles a function that reads data of the `writer` schema as values of the `reader` schema. Compiling succeeds even
 * if the schemas do not match: only values that hit a mismatch fail.
 */
export function compileReader(writer: AvroType, reader: AvroType, form: ReadForm = {}): ReadValue {
  return new ReaderCompiler(form).compile(writer, reader)
}

/**
 * Generates decoder source. Most methods return an expression over the variables `input` and `depth`. `place` names the
 * field for error messages.
 */
class ReaderCompiler {
  readonly #program = new Program()
  readonly #form: ReadForm
  readonly #records = new Map<RecordType, Map<RecordType, string>>()

  constructor(form: ReadForm) {
    this.#form = form
  }

  compile(writer: AvroType, reader: AvroType): ReadValue {
    return this.#program.compile(this.#declare(() => `return ${this.#value(writer, reader, 'the value')};`))
  }

  #value(writer: AvroType, reader: AvroType, place: string): string {
    const written = writer.kind === 'union' ? writer.branches : [writer]
    const read = this.#branchReader(written, reader, place)
    if (writer.kind !== 'union') return read(writer)
    const name = this.#declare(() => {
      const cases = written.map((branch, index) => `case ${index}: return ${read(branch)};`)
      return `switch (input.branch(${written.length})) {\n${cases.join('\n')}\n}`
    })
    return `${name}(input, depth)`
  }

  #branchReader(written: readonly AvroType[], reader: AvroType, place: string): (writer: AvroType) => string {
    const mismatch = (writer: AvroType, wanted: string) =>
      this.#fail(`${place} was written as ${describeSized(writer)}, which cannot be read as ${wanted}`)
    if (reader.kind !== 'union') {
      return (writer) =>
        canResolve(writer, reader) ? this.#matched(writer, reader, place) : mismatch(writer, describeSized(reader))
    }
    const match = branchMatcher(reader, written)
    const hasWrappers = isWrapped(reader, this.#form)
    return (writer) => {
      const branch = match(writer)
      if (branch === undefined) return mismatch(writer, "any branch of the reader's union")
      const value = this.#matched(writer, branch, place)
      return hasWrappers && branch.kind !== 'null' ? `{ ${propertyKey(branchName(branch))}: ${value} }` : value
    }
  }

  /** Generates the read of two matching types. Neither is a union, and `canResolve` holds for them. */
  #matched(writer: AvroType, reader: AvroType, place: string): string {
    if (writer.kind === 'record' && reader.kind === 'record') return `${this.#record(writer, reader)}(input, depth)`
    if (writer.kind === 'enum' && reader.kind === 'enum') return this.#enum(writer, reader, place)
    if (writer.kind === 'array' && reader.kind === 'array') {
      return this.#blocks('[]', () => `result.push(${this.#value(writer.items, reader.items, `an item of ${place}`)});`)
    }
    if (writer.kind === 'map' && reader.kind === 'map') {
      return this.#blocks(
        '{}',
        () =>
          `const key = input.string(), item = ${this.#value(writer.values, reader.values, `an item of ${place}`)};
        if (key === "__proto__") ${this.#program.constant(defineOwn)}(result, key, item); else result[key] = item;`,
      )
    }
    if (this.#form.rejectsOtherUnits && hasOtherUnit(writer, reader)) {
      return this.#fail(`${place} was written with another scale or time unit; read it with the writer's schema`)
    }
    return this.#scalar(writer, reader)
  }

  #scalar(writer: AvroType, reader: AvroType): string {
    const call = (convert: unknown, argument: string) => `${this.#program.constant(convert)}(${argument})`
    const bytes = reader.kind === 'fixed' ? `input.bytes(${reader.size})` : 'input.bytes()'
    const number = `input.${writer.kind}()`
    const logical = convertedTypeOf(reader, this.#form)
    if (logical !== undefined) {
      // If the two schemas differ in decimal scale or time unit, convert with the writer's logical type, because the
      // number was encoded with it.
      const convert = converterFor(hasOtherUnit(writer, reader) ? logicalTypeOf(writer)! : logical)
      return call(convert, writer.kind === 'int' || writer.kind === 'long' ? number : bytes)
    }
    switch (reader.kind) {
      case 'null':
        return 'null'
      case 'long':
        if (this.#form.longs === 'bigint') return `BigInt(${number})`
        return writer.kind === 'long' ? 'input.safeLong()' : number
      case 'float':
        return writer.kind === 'float' ? number : call(longToFloat, number)
      case 'double':
        return writer.kind === 'long' ? `Number(${number})` : number
      case 'bytes':
      case 'fixed':
        // The bytes are copied because a view would keep the whole fetch response in memory.
        return call(copyOf, bytes)
      default:
        return `input.${reader.kind}()`
    }
  }

  #enum(writer: EnumType, reader: EnumType, place: string): string {
    const known = new Set(reader.symbols)
    const symbols = writer.symbols.map((symbol) => (known.has(symbol) ? symbol : reader.defaultSymbol))
    const index = `input.symbol(${symbols.length})`
    if (!symbols.includes(undefined)) return `${this.#program.constant(symbols)}[${index}]`
    const resolve = (at: number) =>
      symbols[at] ??
      fail(`${place} is ${writer.symbols[at]}, which the reader's ${describeType(reader)} lacks; it has no default`)
    return `${this.#program.constant(resolve)}(${index})`
  }

  #blocks(empty: string, readItem: () => string): string {
    const name = this.#declare(
      () => `input.enter(depth++, 0);
      const result = ${empty};
      for (let count = input.blockCount(); count > 0; count = input.blockCount()) {
        for (; count > 0; count--) { ${readItem()} }
      }
      return result;`,
    )
    return `${name}(input, depth)`
  }

  #record(writer: RecordType, reader: RecordType): string {
    const byReader = this.#records.get(writer) ?? new Map<RecordType, string>()
    const name = byReader.get(reader) ?? this.#declare(() => this.#recordBody(writer, reader))
    this.#records.set(writer, byReader.set(reader, name))
    return name
  }

  /** Generates code that reads fields in the writer's order and creates the object in the reader's order. */
  #recordBody(writer: RecordType, reader: RecordType): string {
    const sources = matchFields(writer, reader)
    for (const [{ name }, [first, second]] of sources) {
      if (second === undefined) continue
      return `${this.#fail(`${fullName(reader)}.${name} is ambiguous: by its aliases, it matches both ${first!.name} and ${second.name}`)};`
    }
    const targets = new Map([...sources].map(([target, [source]]) => [source, target]))
    const variables = new Map(reader.fields.map((field, index) => [field, `v${index}`]))
    const placeOf = (field: Field) => `${fullName(reader)}.${field.name}`
    const reads = writer.fields.map((source) => {
      const target = targets.get(source)
      if (target !== undefined)
        return `const ${variables.get(target)} = ${this.#value(source.type, target.type, placeOf(target))};`
      return `${this.#program.constant(skipValue)}(${this.#program.constant(source.type)}, input, depth);`
    })
    const members = reader.fields.map(
      (field) =>
        `${propertyKey(field.name)}: ${sources.has(field) ? variables.get(field) : this.#default(field, placeOf(field))}`,
    )
    return `input.enter(depth++, ${writer.fields.length});\n${reads.join('\n')}\nreturn { ${members.join(', ')} };`
  }

  #default(field: Field, place: string): string {
    if (field.defaultValue === undefined) return this.#fail(`the data have no field ${place}, and it has no default`)
    const read = this.#declare(() => `return ${this.#value(field.type, field.type, `the default of ${place}`)};`)
    return `${this.#program.constant(defaultReader(field))}(${read})`
  }

  #fail(message: string): string {
    return `${this.#program.constant(fail)}(${literal(message)})`
  }

  #declare(body: () => string): string {
    return this.#program.declare('input, depth', body)
  }
}

/**
 * Returns a function that supplies a field's default. Objects and arrays are decoded again each time, because the
 * application may change them.
 */
function defaultReader(field: Field): (read: ReadValue) => unknown {
  let primitive: unknown
  return (read) => {
    if (primitive !== undefined) return primitive
    const value = read(new AvroInput(defaultBytes(field)), 0)
    if (value === null || typeof value !== 'object') primitive = value
    return value
  }
}

/** Whether both are decimals of different scales, or instants of different units. */
function hasOtherUnit(writer: AvroType, reader: AvroType): boolean {
  const [written, wanted] = [writer, reader].map((type) => convertedTypeOf(type, { logicalTypes: true }))
  if (written === undefined || wanted === undefined) return false
  if (written.kind === 'decimal' && wanted.kind === 'decimal') return written.scale !== wanted.scale
  return 'digits' in written && 'digits' in wanted && written.digits !== wanted.digits
}

function converterFor(logical: LogicalType): (value: never) => unknown {
  if (logical.kind === 'uuid') return formatUuid
  if (logical.kind !== 'decimal') return (value: number | bigint) => toDate(value, logical)
  return (bytes: Buffer) =>
    formatDecimal(bytes, logical.scale) ??
    fail(`a decimal has ${bytes.length} bytes; it must have 1 to ${DECIMAL_BYTES_MAX}`)
}

function describeSized(type: AvroType): string {
  return type.kind === 'fixed' ? `${describeType(type)} of ${type.size} bytes` : describeType(type)
}

function copyOf(bytes: Buffer): Buffer {
  return Buffer.from(bytes)
}

function defineOwn(object: object, key: string, value: unknown): void {
  Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true })
}

function fail(message: string): never {
  throw new TypeError(message)
}
