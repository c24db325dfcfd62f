import { UsageError } from './user-errors.ts'

/** `[FILE] [--override name=value]...`, the command line of Kafka's server scripts. */
export interface ServerArguments {
  readonly file: string | undefined
  readonly overrides: ReadonlyMap<string, string>
  /** The values of the other options, in order. A flag without a value has an empty string for each use. */
  readonly options: ReadonlyMap<string, readonly string[]>
}

/**
 * Parses a server's command line. `otherOptions` maps each option to its value's placeholder, or to an empty string if
 * it takes no value.
 */
export function parseServerArguments(
  command: string,
  args: readonly string[],
  otherOptions: Readonly<Record<string, string>> = {},
): ServerArguments {
  const known = new Map(Object.entries({ '--override': 'name=value', ...otherOptions }))
  const options = new Map<string, string[]>()
  const rest = [...args]
  let file: string | undefined
  for (let argument = rest.shift(); argument !== undefined; argument = rest.shift()) {
    if (!argument.startsWith('-')) {
      if (file !== undefined) throw new UsageError(`${command} takes one file, not both ${file} and ${argument}`)
      file = argument
      continue
    }
    const [name = '', attached] = splitPair(argument)
    const placeholder = known.get(name)
    if (placeholder === undefined || (placeholder === '' && attached !== undefined)) {
      const taken = ['a file', ...[...known].map((option) => option.join(' ').trim())]
      const list = `${taken.slice(0, -1).join(', ')} and ${taken.at(-1)}`
      throw new UsageError(`${command} does not take ${argument}: it takes ${list}`)
    }
    options.set(name, [...(options.get(name) ?? []), placeholder === '' ? '' : (attached ?? rest.shift() ?? '')])
  }
  return { file, overrides: new Map(options.get('--override')?.map(parseOverride)), options }
}

function parseOverride(text: string): [name: string, value: string] {
  const [name, value] = splitPair(text)
  if (!name || value === undefined)
    throw new UsageError(`--override takes name=value, not ${JSON.stringify(withoutValue(text))}`)
  return [name.trim(), value]
}

/**
 * Removes the value from an argument before it appears in a message. The value may be a password that was joined to its
 * setting name with the wrong character.
 */
function withoutValue(text: string): string {
  return text.replace(/([^\w.-]).+/s, '$1...')
}

function splitPair(text: string): string[] {
  const separator = text.indexOf('=')
  return separator < 0 ? [text] : [text.slice(0, separator), text.slice(separator + 1)]
}
