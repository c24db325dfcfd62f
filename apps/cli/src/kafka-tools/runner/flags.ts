import { UsageError } from '../../errors/report.ts'

/** Flags with their help texts. `'topic <name>'` takes a value, `'state [states]'` may take one, `'list'` takes none. */
export type FlagTable = Readonly<Record<string, string>>

/** A flag value of the wrong type. Kafka's tools report this as a failure rather than a usage error. */
export class FlagValueError extends Error {}

/**
 * Parses a command line as most of Kafka's tools do: one dash works like two, and arguments without a flag are ignored.
 */
export class Flags {
  readonly #values = new Map<string, string[]>()

  constructor(table: FlagTable, args: readonly string[]) {
    const kinds = new Map(Object.keys(table).map((usage) => usage.split(' ') as [string, string | undefined]))
    for (let index = 0; index < args.length && args[index] !== '--'; index++) {
      const [, name, attached] = /^--?([^=]+)(?:=(.*))?$/s.exec(args[index]!) ?? []
      if (name === undefined) continue
      if (!kinds.has(name)) throw new UsageError(`${name} is not a recognized option`)
      const values = this.#values.get(name) ?? []
      this.#values.set(name, values)
      const kind = kinds.get(name)
      const next = args[index + 1]
      if (kind === undefined) continue
      if (attached !== undefined) values.push(attached)
      else if (next !== undefined && (kind.startsWith('<') || !next.startsWith('-'))) values.push(args[++index]!)
      else if (kind.startsWith('<')) throw new UsageError(`--${name} needs a value`)
    }
  }

  has(name: string): boolean {
    return this.#values.has(name)
  }

  all(name: string): readonly string[] {
    return this.#values.get(name) ?? []
  }

  text(name: string): string | undefined {
    const values = this.all(name)
    if (values.length > 1) throw new FlagValueError(`--${name} may be given only once`)
    return values[0]
  }

  required(name: string): string {
    const text = this.text(name)
    if (text === undefined) throw new UsageError(`--${name} is required`)
    return text
  }

  integer(name: string): number | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : integerOf(text, `--${name}`)
  }

  /** Returns a flag's `name=value` pairs. A later pair overrides an earlier one, and a bare name has an empty value. */
  pairs(name: string): Map<string, string> {
    return new Map(
      this.all(name).map((text) => {
        const [key = '', ...value] = text.split('=')
        return [key, value.join('=')]
      }),
    )
  }

  /** Returns which of these flags was given. Throws unless exactly one was. */
  exactlyOne<Name extends string>(names: readonly Name[]): Name {
    const name = this.atMostOne(names)
    if (name === undefined) throw new UsageError(`give one of ${listed(names)}`)
    return name
  }

  atMostOne<Name extends string>(names: readonly Name[]): Name | undefined {
    const given = names.filter((name) => this.has(name))
    if (given.length > 1) throw new UsageError(`give only one of ${listed(given)}`)
    return given[0]
  }

  /** Throws if `name` is given together with any of `others`. */
  exclude(name: string, others: readonly string[]): void {
    const other = others.find((one) => this.has(one))
    if (this.has(name) && other !== undefined) throw new UsageError(`--${other} cannot be used with --${name}`)
  }
}

export function integerOf(text: string, what: string): number {
  if (/^[-+]?\d+$/.test(text.trim()) && Number.isSafeInteger(Number(text))) return Number(text)
  throw new FlagValueError(`${what}: '${text}' is not an integer`)
}

function listed(names: readonly string[]): string {
  return names.map((name) => `--${name}`).join(', ')
}
