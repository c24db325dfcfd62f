/**
 * Collects generated functions and compiles them. A schema is untrusted input, so its text enters the source in two ways only:
 * as an escaped string literal, or as a constant that is passed in from outside. All identifiers are numbered.
 */
export class Program {
  readonly #constants = new Map<unknown, string>()
  readonly #pending: (() => string)[] = []

  /** Returns the identifier under which the generated code sees a value. */
  constant(value: unknown): string {
    let name = this.#constants.get(value)
    if (name === undefined) {
      name = `c${this.#constants.size}`
      this.#constants.set(value, name)
    }
    return name
  }

  /**
   * Declares a function and returns its identifier. `body` is called later, so a type can refer to itself, and a long chain of
   * types does not exhaust the stack.
   */
  declare(parameters: string, body: () => string): string {
    const name = `f${this.#pending.length}`
    this.#pending.push(() => `function ${name}(${parameters}) {\n${body()}\n}`)
    return name
  }

  /** Returns the declared function `main`. */
  compile<Main>(main: string): Main {
    const functions: string[] = []
    // The loop also visits functions that are declared while it runs.
    for (const generate of this.#pending) functions.push(generate())
    const constants = [...this.#constants.values()].map((name, index) => `const ${name} = constants[${index}];`)
    const source = ['"use strict";', ...constants, ...functions, `return ${main};`].join('\n')
    return new Function('constants', source)([...this.#constants.keys()]) as Main
  }
}

export function literal(text: string): string {
  return JSON.stringify(text)
}

/** Formats a key for an object literal. A plain `"__proto__"` would set the prototype. */
export function propertyKey(name: string): string {
  return name === '__proto__' ? `[${literal(name)}]` : literal(name)
}
