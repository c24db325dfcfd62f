export interface ScenarioCommand {
  readonly name: string
  /** The positional arguments. */
  readonly words: readonly string[]
  /** The `name=value` arguments. */
  readonly options: ReadonlyMap<string, string>
}

export function parseCommand([name = '', ...rest]: readonly string[]): ScenarioCommand {
  const words: string[] = []
  const options = new Map<string, string>()
  for (const word of rest) {
    const sign = word.indexOf('=')
    if (sign === -1) words.push(word)
    else options.set(word.slice(0, sign), word.slice(sign + 1))
  }
  return { name, words, options }
}
