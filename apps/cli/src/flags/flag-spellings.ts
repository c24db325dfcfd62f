import { pushAll } from '@ottla/platform'
import type { Command, Option } from 'commander'

export interface Spellings {
  /**
   * Returns the long flag that an unknown flag stands for. The result is used only if the command has that flag, so it
   * need not be one of `longFlags`.
   */
  readonly findFlag: (typed: string, longFlags: readonly string[]) => string | undefined
  /** Whether `-k=` passes an empty value. By default it passes `=`, which is a common separator of keys and values. */
  readonly allowsEmptyValue?: boolean
}

/**
 * Makes a command and its subcommands accept spellings of flags that Commander does not know. One of them is always
 * `-t=VALUE`, which Commander itself would read as the value `=VALUE`.
 */
export function respellFlags(command: Command, spellings: Spellings): Command {
  // Commander calls this method on each command in turn, with the arguments that its parents have left.
  const parseOptions = command.parseOptions.bind(command)
  command.parseOptions = (args) => parseOptions(respell(args, command.options, spellings))
  for (const child of command.commands) respellFlags(child, spellings)
  return command
}

function respell(args: readonly string[], options: readonly Option[], spellings: Spellings): string[] {
  const result: string[] = []
  let isValueNext = false
  for (const [index, word] of args.entries()) {
    if (word === '--' && !isValueNext) return [...result, ...args.slice(index)]
    // The value of a flag is never changed, even if it looks like a flag.
    const spelled: Spelled =
      isValueNext || !word.startsWith('-') ? { words: [word] } : respellWord(word, options, spellings)
    pushAll(result, spelled.words)
    isValueNext = spelled.isValueNext === true
  }
  return result
}

interface Spelled {
  readonly words: readonly string[]
  /** Whether the next argument is the value of this flag. */
  readonly isValueNext?: boolean
}

function respellWord(word: string, options: readonly Option[], { findFlag, allowsEmptyValue }: Spellings): Spelled {
  const find = (flag: string | undefined) =>
    options.find(({ long, short }) => flag !== undefined && (long === flag || short === flag))
  const [typed = '', value] = word.split(/=(.*)/s)
  const longFlags = options.flatMap(({ long }) => long ?? [])
  const flag = find(typed) === undefined ? findFlag(typed, longFlags) : typed
  const option = find(flag)
  if (option !== undefined && flag?.startsWith('--')) {
    return value === undefined ? { words: [flag], isValueNext: option.required } : { words: [`${flag}=${value}`] }
  }
  // Short flags can be combined, as in `-gt=ID`. The first one that takes a value ends the group.
  for (let at = 1; at < word.length; at++) {
    const short = find(`-${word[at]}`)
    if (short === undefined) break
    if (!short.required && !short.optional) continue
    const [flags, attached] = [word.slice(0, at + 1), word.slice(at + 1)]
    if (attached === '=') return { words: allowsEmptyValue ? [flags, ''] : [word] }
    return { words: [flags + attached.replace(/^=/, '')], isValueNext: attached === '' && short.required }
  }
  return { words: [word] }
}
