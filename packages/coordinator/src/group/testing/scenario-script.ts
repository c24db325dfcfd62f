/**
 * One block of a scenario file. Blocks are separated by an empty line. The lines before `----` are commands, and those
 * after it are the expected output. Lines that start with `#` are comments.
 *
 *   join a
 *   wait 3000
 *   ----
 *   a join: NONE a-1 generation 1 leads a-1
 */
export interface ScenarioBlock {
  /** The block's command and comment lines, as written. */
  readonly head: readonly string[]
  readonly commands: readonly ScenarioCommand[]
  readonly expected: readonly string[]
}

export interface ScenarioCommand {
  readonly name: string
  /** The positional arguments. */
  readonly words: readonly string[]
  /** The `name=value` arguments. */
  readonly options: ReadonlyMap<string, string>
}

const DIVIDER = '----'

export function parseScenario(text: string): ScenarioBlock[] {
  const blocks: ScenarioBlock[] = []
  for (const part of text.split(/\n\s*\n/)) {
    const lines = part.split('\n').filter((line) => line.trim() !== '')
    if (lines.length === 0) continue
    const divider = lines.indexOf(DIVIDER)
    const head = divider === -1 ? lines : lines.slice(0, divider)
    const commands = head.filter((line) => !line.startsWith('#')).map(parseCommand)
    blocks.push({ head, commands, expected: divider === -1 ? [] : lines.slice(divider + 1) })
  }
  return blocks
}

/** Formats a scenario with its actual output. */
export function printScenario(blocks: readonly { head: readonly string[]; lines: readonly string[] }[]): string {
  const parts = blocks.map(({ head, lines }) => {
    const isComment = head.every((line) => line.startsWith('#'))
    return [...head, ...(isComment ? [] : [DIVIDER, ...lines])].join('\n')
  })
  return `${parts.join('\n\n')}\n`
}

function parseCommand(line: string): ScenarioCommand {
  const [name = '', ...rest] = line.trim().split(/\s+/)
  const words: string[] = []
  const options = new Map<string, string>()
  for (const word of rest) {
    const sign = word.indexOf('=')
    if (sign === -1) words.push(word)
    else options.set(word.slice(0, sign), word.slice(sign + 1))
  }
  return { name, words, options }
}
