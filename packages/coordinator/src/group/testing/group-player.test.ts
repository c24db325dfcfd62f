import fs from 'node:fs'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { GroupPlayer } from './group-player.ts'
import { parseScenario, printScenario } from './scenario-script.ts'

const directory = fileURLToPath(new URL('../../../testdata/', import.meta.url))

/** `UPDATE_SCENARIOS=1` rewrites the scenario files with the actual output. Review the diff. */
const isUpdate = process.env.UPDATE_SCENARIOS === '1'

describe('a group', () => {
  for (const file of fs.readdirSync(directory).filter((name) => name.endsWith('.txt'))) {
    it(`matches the scenario ${file}`, async () => {
      const text = fs.readFileSync(path.join(directory, file), 'utf8')
      const blocks = parseScenario(text)
      const played = await new GroupPlayer().play(blocks)
      const found = printScenario(blocks.map(({ head }, index) => ({ head, lines: played[index]! })))
      if (isUpdate) fs.writeFileSync(path.join(directory, file), found)
      else expect(found).toBe(text)
    })
  }
})
