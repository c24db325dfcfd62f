import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import type { TestApi } from './test-api.ts'

/**
 * One block of a scenario file. Blocks are separated by blank lines. The lines before `----` are commands, and the
 * lines after it are the expected output. Lines that start with `#` are comments.
 *
 *   join a
 *   wait 3000
 *   ----
 *   a join: NONE a-1 generation 1 leads a-1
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

/**
 * Defines one test per scenario file in a directory, whose URL must end with a slash. `play` returns the output lines
 * of each block. `UPDATE_SCENARIOS=1` rewrites the files with the actual output. Review the diff.
 */
export function itPlaysScenarios(
  { it, expect }: Pick<TestApi, 'it' | 'expect'>,
  directory: URL,
  play: (blocks: ScenarioBlock[], name: string) => string[][] | Promise<string[][]>,
): void {
  for (const name of readdirSync(directory).filter((entry) => entry.endsWith('.txt'))) {
    it(`matches the scenario ${name}`, async () => {
      const file = new URL(name, directory)
      const text = readFileSync(file, 'utf8')
      const blocks = parseScenario(text)
      const played = await play(blocks, name)
      const actual = printScenario(blocks.map(({ head }, index) => ({ head, lines: played[index]! })))
      if (process.env.UPDATE_SCENARIOS === '1') writeFileSync(file, actual)
      else expect(actual).toBe(text)
    })
  }
}
