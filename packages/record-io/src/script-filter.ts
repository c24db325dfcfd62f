import variant from '@jitl/quickjs-singlefile-mjs-release-sync'
import {
  newQuickJSWASMModuleFromVariant,
  newVariant,
  type QuickJSContext,
  type QuickJSHandle,
} from 'quickjs-emscripten-core'
import { AVRO_ADAPTER, STORED_NUMBER, withStoredNumbers } from './avro-filter.ts'
import { type FilterInput, filterInputOf, VARIABLE_NAMES, variablesIn } from './filter-input.ts'
import type { ShownRecord } from './shown-record.ts'
import { InputError, UsageError } from './user-errors.ts'

export interface FilterLimits {
  /** The CPU time allowed for one record. */
  readonly timeMs: number
  readonly memoryBytes: number
}

export const FILTER_LIMITS: FilterLimits = { timeMs: 1_000, memoryBytes: 256 * 1024 * 1024 }

const PAGE_BYTES = 64 * 1024
/** The initial memory size that the engine's WebAssembly build requires. */
const INITIAL_PAGES = 256
/**
 * The script engine's stack size. It is small enough that the engine detects infinite recursion before Node's own stack
 * overflows.
 */
const STACK_BYTES = 128 * 1024
/**
 * The number of copies of a record that the script engine holds in memory, such as the record as it was passed, as
 * text, and parsed.
 */
const COPIES_OF_RECORD = 4

declare const WebAssembly: { Memory: new (limits: { initial: number; maximum: number }) => never }

/** Source that runs in the engine. It parses only objects and arrays, so that a key such as `42` stays a string. */
const COMPILE = `(names, expression, avroExpression) => {
  const compile = (source) => new Function(...names, '${STORED_NUMBER}', '"use strict"; return (' + source + '\\n)')
  const test = compile(expression)
  // The rewriting does not parse the expression. If it broke the syntax, it is not used.
  let avroTest
  try { avroTest = compile(avroExpression) } catch { avroTest = test }
  const avro = ${AVRO_ADAPTER}
  const parsed = (text) => {
    if (Array.isArray(text)) return text[0]
    if (text === null || !/^\\s*[[{]/.test(text)) return text
    try { return JSON.parse(text) } catch (error) { if (error instanceof SyntaxError) return text; throw error }
  }
  const isParsed = names.map((name) => name === 'key' || name === 'value')
  return (json) => {
    const [avroBranches, given] = JSON.parse(json)
    const values = given.map((one, index) => (isParsed[index] ? parsed(one) : one))
    avro.select(avroBranches ?? [], avroBranches === null ? [] : given.filter((_, index) => isParsed[index]))
    return (avroBranches === null ? test : avroTest)(...values, avro.storedNumber) ? 1 : 0
  }
}`

/**
 * A JavaScript predicate on records. It runs in QuickJS in WebAssembly, without access to files, the network or the
 * process.
 */
export class ScriptFilter {
  /**
   * The number of records for which the expression threw, as `value.a.b` does if there is no `a`. They do not match.
   */
  failedCount = 0
  firstFailure: string | undefined
  readonly #context: QuickJSContext
  readonly #limits: FilterLimits
  readonly #label: string
  readonly #expression: string
  readonly #names: readonly string[]
  readonly #test: QuickJSHandle
  #started: { readonly cpuMs: number; readonly wallMs: number } | undefined

  /** Compiles a filter. Throws a `UsageError` for an invalid expression. Error messages start with `label`. */
  static async compile(expression: string, limits = FILTER_LIMITS, label = 'the filter'): Promise<ScriptFilter> {
    // The WebAssembly memory size enforces the limit, because the engine's own accounting misses most allocations in
    // this build.
    const wasmMemory = new WebAssembly.Memory({ initial: INITIAL_PAGES, maximum: limits.memoryBytes / PAGE_BYTES })
    const engine = await newQuickJSWASMModuleFromVariant(newVariant(variant as never, { wasmMemory }))
    return new ScriptFilter(engine.newContext(), expression, limits, label)
  }

  private constructor(context: QuickJSContext, expression: string, limits: FilterLimits, label: string) {
    this.#label = label
    this.#context = context
    this.#limits = limits
    this.#expression = expression
    this.#names = variablesIn(expression)
    context.runtime.setMaxStackSize(STACK_BYTES)
    context.runtime.setInterruptHandler(() => this.#isOverTime())
    const sources = JSON.stringify([this.#names, expression, withStoredNumbers(expression)])
    const compiled = context.evalCode(`(${COMPILE})(...${sources})`)
    if (compiled.error) {
      throw new UsageError(
        `${this.#label} is not a valid JavaScript expression: ${this.#errorOf(compiled.error).message}`,
      )
    }
    this.#test = compiled.value
  }

  /**
   * Tests a record. Throws a `UsageError` if the expression uses an unknown variable, and an `InputError` if it exceeds
   * a limit.
   */
  matches(record: ShownRecord): boolean {
    return this.matchesInput(filterInputOf(record, this.#names, this.#expression))
  }

  matchesInput(record: FilterInput): boolean {
    const { json } = record
    if (json.length * COPIES_OF_RECORD > this.#limits.memoryBytes) throw this.#outOfMemory(record)
    const argument = this.#context.newString(`[${JSON.stringify(record.avroBranches ?? null)},${json}]`)
    this.#started = undefined
    const result = this.#context.callFunction(this.#test, this.#context.undefined, argument)
    argument.dispose()
    if (result.error) return this.#onThrown(record, this.#errorOf(result.error))
    return result.value.consume((handle) => this.#context.getNumber(handle)) === 1
  }

  #onThrown(record: FilterInput, { name, message }: { name: string; message: string }): false {
    if (name === 'ReferenceError') {
      throw new UsageError(
        `${this.#label}: ${message}; the variables are ${VARIABLE_NAMES.join(', ')}, and strings need quotes`,
      )
    }
    if (message === 'interrupted') {
      throw new InputError(`${this.#label} took more than ${this.#limits.timeMs} ms for ${formatPosition(record)}`)
    }
    // When it is out of memory, the engine cannot even create an error, and throws null.
    if (/out of memory|^null$/.test(message)) throw this.#outOfMemory(record)
    if (name === 'InternalError')
      throw new InputError(`${this.#label} failed for ${formatPosition(record)}: ${message}`)
    this.failedCount += 1
    this.firstFailure ??= `${formatPosition(record)}: ${message.slice(0, 200)}`
    return false
  }

  #outOfMemory(record: FilterInput): InputError {
    const limit = this.#limits.memoryBytes / 1024 / 1024
    return new InputError(`${this.#label} needed more than ${limit} MiB of memory for ${formatPosition(record)}`)
  }

  #errorOf(handle: QuickJSHandle): { name: string; message: string } {
    const thrown = handle.consume((one) => this.#context.dump(one))
    return { name: String(thrown?.name), message: String(thrown?.message ?? (thrown || 'null')) }
  }

  /**
   * The interrupt handler, which the engine calls every few thousand steps. It measures CPU time, so that a busy
   * machine or Ctrl-Z does not count. Node reports CPU time only for all threads together, so it is capped at the
   * elapsed time.
   */
  #isOverTime(): boolean {
    const [cpuMs, wallMs] = [process.cpuUsage().user / 1_000, process.uptime() * 1_000]
    this.#started ??= { cpuMs, wallMs }
    return Math.min(cpuMs - this.#started.cpuMs, wallMs - this.#started.wallMs) > this.#limits.timeMs
  }
}

function formatPosition({ topic, partition, offset }: FilterInput): string {
  return `${topic}-${partition} at offset ${offset}`
}
