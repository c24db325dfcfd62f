import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { env } from 'node:process'
import { describe, expect, it } from 'vitest'
import { RaftPlayer } from './raft-player.ts'
import { parseScenario, printScenario } from './scenario-script.ts'

const FOLDER = 'packages/raft/testdata'

describe('scenarios', () => {
  const names: string[] = readdirSync(FOLDER)
  for (const name of names) {
    it(name, () => {
      const path = `${FOLDER}/${name}`
      const blocks = parseScenario(readFileSync(path, 'utf8'))
      const played = new RaftPlayer().play(blocks)
      if (env.UPDATE_SCENARIOS !== undefined) {
        writeFileSync(path, printScenario(blocks.map(({ head }, index) => ({ head, lines: played[index]! }))))
        return
      }
      expect(played).toEqual(blocks.map(({ expected }) => expected))
    })
  }
})
