import { shortestFloat } from '@ottla/java-compat/numbers'
import type { AvroType, RecordType, UnionType } from '../type.ts'
import { formatDecimal } from './decimal.ts'
import type { AvroInput } from './input.ts'
import { formatUuid, type LogicalType, logicalTypeOf } from './logical-type.ts'
import { formatTemporal } from './temporal.ts'
import { branchName } from './value-form.ts'

/**
 * How Avro values are printed as JSON. `standard` is the encoding of the Avro specification. `readable` shows decimals
 * as numbers, dates and times in ISO 8601, and nullable values without the object that names their branch. Both are
 * exact, and `writeJson` accepts both.
 */
export type JsonStyle = 'standard' | 'readable'

type Print = (input: AvroInput, depth: number) => string

export interface JsonPrinter {
  /** Reads one value and returns its JSON text, on one line. */
  print(input: AvroInput): string
  /** The names of the union branches whose wrapper this printer leaves out. */
  readonly unwrapped: readonly string[]
}

/**
 * Compiles a printer from binary Avro directly to JSON text, which preserves every digit, union branch and key order.
 */
export function compileJsonPrinter(type: AvroType, style: JsonStyle): JsonPrinter {
  return new PrinterCompiler(style).compile(type)
}

class PrinterCompiler {
  readonly #isReadable: boolean
  readonly #records = new Map<RecordType, { readonly prefix: string; readonly print: Print }[]>()
  readonly #unwrapped = new Set<string>()

  constructor(style: JsonStyle) {
    this.#isReadable = style === 'readable'
  }

  compile(type: AvroType): JsonPrinter {
    const print = this.#value(type)
    // Compile the fields of all record types in this loop instead of recursively, because record types can refer to
    // each other in cycles and long chains.
    for (const [record, members] of this.#records) {
      for (const { name, type: fieldType } of record.fields) {
        members.push({
          prefix: `${members.length === 0 ? '' : ','}${JSON.stringify(name)}:`,
          print: this.#value(fieldType),
        })
      }
    }
    return { print: (input) => print(input, 0), unwrapped: [...this.#unwrapped] }
  }

  #value(type: AvroType): Print {
    const logical = this.#isReadable ? logicalTypeOf(type) : undefined
    if (logical !== undefined) return logicalPrinter(type, logical)
    switch (type.kind) {
      case 'null':
        return () => 'null'
      case 'boolean':
        return (input) => String(input.boolean())
      case 'int':
        return (input) => String(input.int())
      case 'long':
        return (input) => String(input.long())
      case 'float':
        return this.#isReadable ? (input) => realText(shortestFloat(input.float())) : (input) => realText(input.float())
      case 'double':
        return (input) => realText(input.double())
      case 'string':
        return (input) => JSON.stringify(input.string())
      case 'bytes':
        return (input) => bytesText(input.bytes())
      case 'fixed':
        return (input) => bytesText(input.bytes(type.size))
      case 'enum':
        return (input) => JSON.stringify(type.symbols[input.symbol(type.symbols.length)])
      case 'array':
        return blocksPrinter('[', this.#value(type.items), ']')
      case 'map': {
        const print = this.#value(type.values)
        return blocksPrinter('{', (input, depth) => `${JSON.stringify(input.string())}:${print(input, depth)}`, '}')
      }
      case 'record':
        return this.#record(type)
      case 'union':
        return this.#union(type)
    }
  }

  #record(type: RecordType): Print {
    const members = this.#records.get(type) ?? []
    this.#records.set(type, members)
    return (input, depth) => {
      input.enter(depth, members.length)
      let text = '{'
      for (const { prefix, print } of members) text += prefix + print(input, depth + 1)
      return `${text}}`
    }
  }

  #union({ branches }: UnionType): Print {
    const isUnwrapped = this.#isReadable && branches.filter(({ kind }) => kind !== 'null').length === 1
    const printers = branches.map((branch): Print => {
      const print = this.#value(branch)
      if (branch.kind === 'null') return print
      const name = branchName(branch)
      const prefix = `{${JSON.stringify(name)}:`
      // Keep the union's wrapper object if the branch is a record whose only field has the branch's name. Without it,
      // the record would be mistaken for the wrapper when the JSON is converted back to Avro.
      if (!isUnwrapped || hasOnlyField(branch, name)) return (input, depth) => `${prefix}${print(input, depth)}}`
      this.#unwrapped.add(name)
      if (branch.kind !== 'map') return print
      return (input, depth) => {
        const text = print(input, depth)
        return text.startsWith(prefix) ? `${prefix}${text}}` : text
      }
    })
    return (input, depth) => printers[input.branch(printers.length)]!(input, depth)
  }
}

function hasOnlyField(type: AvroType, name: string): boolean {
  return type.kind === 'record' && type.fields.length === 1 && type.fields[0]!.name === name
}

function blocksPrinter(open: string, printItem: Print, close: string): Print {
  return (input, depth) => {
    input.enter(depth, 0)
    let text = open
    let separator = ''
    for (let count = input.blockCount(); count > 0; count = input.blockCount()) {
      for (; count > 0; count--, separator = ',') text += separator + printItem(input, depth + 1)
    }
    return text + close
  }
}

/** A value that the logical type cannot show, such as a timestamp of 2^63 - 1, is printed as its underlying type. */
function logicalPrinter(type: AvroType, logical: LogicalType): Print {
  const size = type.kind === 'fixed' ? type.size : undefined
  if (logical.kind === 'uuid') return (input) => `"${formatUuid(input.bytes(size))}"`
  if (logical.kind === 'decimal') {
    return (input) => {
      const bytes = input.bytes(size)
      return formatDecimal(bytes, logical.scale) ?? bytesText(bytes)
    }
  }
  return (input) => {
    const value = type.kind === 'int' ? input.int() : input.long()
    const text = formatTemporal(value, logical)
    return text === undefined ? String(value) : `"${text}"`
  }
}

function realText(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0'
  // Use an exponent beyond the safe integer range. `String()` pads such a number with zeros, and a JSON parser that
  // keeps integers exact would then read a different value.
  return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value)
}

function bytesText(bytes: Buffer): string {
  return JSON.stringify(bytes.toString('latin1'))
}
