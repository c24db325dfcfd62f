import { NullOperandError } from '../types/evaluation-error.ts'

/** Constants up to this count become variables, which the JavaScript compiler can inline. The rest stay in an array. */
const NAMED_CONSTANTS = 1000

/**
 * Builds the source of one JavaScript function. Every value from a statement is passed to it as a constant, so the
 * source consists only of fixed fragments and of numbers.
 */
export class CodeWriter {
  readonly #constants = new Map<unknown, string>()
  readonly #values: unknown[] = []
  readonly #errors = new Map<string, NullOperandError>()
  #lines: string[] = []
  #liveTemporaries = 0
  #declaredTemporaries = 0
  #labels = 0

  write(line: string): void {
    this.#lines.push(line)
  }

  /** Returns the code that refers to a value. */
  constant(value: unknown): string {
    if (value === null) return 'null'
    // A Map treats 0 and -0 as one key, so numbers are not shared.
    let name = typeof value === 'number' ? undefined : this.#constants.get(value)
    if (name === undefined) {
      const index = this.#values.push(value) - 1
      name = index < NAMED_CONSTANTS ? `k${index}` : `constants[${index}]`
      this.#constants.set(value, name)
    }
    return name
  }

  /** Returns the code that refers to an error. The error is created once, because a stack trace for each row is slow. */
  nullOperandError(message: string): string {
    const error = this.#errors.get(message) ?? new NullOperandError(message)
    this.#errors.set(message, error)
    return this.constant(error)
  }

  /** Returns the code for a position in an array. It is checked, because plans are read from a topic. */
  index(index: number): string {
    if (!Number.isSafeInteger(index) || index < 0) throw new TypeError(`The plan has the invalid index ${index}.`)
    return String(index)
  }

  label(): string {
    return `l${this.#labels++}`
  }

  temporary(): string {
    this.#declaredTemporaries = Math.max(this.#declaredTemporaries, this.#liveTemporaries + 1)
    return `t${this.#liveTemporaries++}`
  }

  /** Frees the temporaries that were taken after one, so that the stack frame grows with an expression's depth and not its size. */
  freeAfter(temporary: string): void {
    this.#liveTemporaries = Number(temporary.slice(1)) + 1
  }

  /** Returns the source of a function that has its own temporaries. */
  function(parameters: string, writeBody: () => void): string {
    const outer = [this.#lines, this.#liveTemporaries, this.#declaredTemporaries] as const
    this.#lines = []
    this.#liveTemporaries = 0
    this.#declaredTemporaries = 0
    writeBody()
    const temporaries = Array.from({ length: this.#declaredTemporaries }, (_, index) => `let t${index};`).join(' ')
    const source = `(${parameters}) => {\n${temporaries}\n${this.#lines.join('\n')}\n}`
    ;[this.#lines, this.#liveTemporaries, this.#declaredTemporaries] = outer
    return source
  }

  /** Compiles a function whose source `function` has returned. */
  build<F>(source: string): F {
    const names = this.#values.slice(0, NAMED_CONSTANTS).map((_, index) => `const k${index} = constants[${index}];`)
    return new Function('constants', `'use strict';\n${names.join('\n')}\nreturn (${source});`)(this.#values)
  }
}
