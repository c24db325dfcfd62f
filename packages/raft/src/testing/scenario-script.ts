/**
 * One block of a scenario file. Blocks are separated by blank lines. The lines before `----` are commands, and the
 * lines after it are the expected output. Lines that start with `#` are comments.
 */
export interface ScenarioBlock {
  /** The original lines before `----`, including comments. */
  readonly head: readonly string[]
  readonly commands: readonly (readonly string[])[]
  readonly expected: readonly string[]
}

const DIVIDER = '----'

export function parseScenario(text: string): ScenarioBlock[] {
  return text
    .split(/\n\s*\n/)
    .map((part) => part.split('\n').filter((line) => line.trim() !== ''))
    .filter((lines) => lines.length > 0)
    .map((lines) => {
      const divider = lines.indexOf(DIVIDER)
      const head = divider === -1 ? lines : lines.slice(0, divider)
      const commands = head.filter((line) => !line.startsWith('#')).map((line) => line.trim().split(/\s+/))
      return { head, commands, expected: divider === -1 ? [] : lines.slice(divider + 1) }
    })
}

/** Formats a scenario with its actual output, for comparison with the file. */
export function printScenario(blocks: readonly { head: readonly string[]; lines: readonly string[] }[]): string {
  const parts = blocks.map(({ head, lines }) => {
    const isComment = head.every((line) => line.startsWith('#'))
    return [...head, ...(isComment ? [] : [DIVIDER, ...lines])].join('\n')
  })
  return `${parts.join('\n\n')}\n`
}
