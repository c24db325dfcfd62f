import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parseScenario, printScenario } from '@ottla/raft/testing'
import { expect, it } from 'vitest'

type Play = (name: string, blocks: ReturnType<typeof parseScenario>) => Promise<string[][]>

/**
 * Defines one test per scenario file in the folder. With `UPDATE_SCENARIOS=1`, rewrites the expected output instead.
 */
export function itPlaysScenarios(folder: string, play: Play): void {
  for (const name of readdirSync(folder)) {
    it(name, async () => {
      const path = `${folder}/${name}`
      const blocks = parseScenario(readFileSync(path, 'utf8'))
      const played = await play(name, blocks)
      if (process.env.UPDATE_SCENARIOS !== undefined) {
        writeFileSync(path, printScenario(blocks.map(({ head }, index) => ({ head, lines: played[index]! }))))
        return
      }
      expect(played).toEqual(blocks.map(({ expected }) => expected))
    })
  }
}
