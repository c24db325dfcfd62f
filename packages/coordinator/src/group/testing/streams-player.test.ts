import fs from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { parseScenario, printScenario } from './scenario-script.ts'
import { StreamsPlayer } from './streams-player.ts'

const directory = fileURLToPath(new URL('../../../testdata/streams/', import.meta.url))

describe('a streams group', () => {
  it.each(fs.readdirSync(directory))('matches the scenario %s', async (file) => {
    const text = fs.readFileSync(directory + file, 'utf8')
    const blocks = parseScenario(text)
    const played = await new StreamsPlayer().play(blocks)
    const found = printScenario(blocks.map(({ head }, index) => ({ head, lines: played[index]! })))
    if (process.env.UPDATE_SCENARIOS === '1') fs.writeFileSync(directory + file, found)
    else expect(found).toBe(text)
  })
})
