import { itPlaysScenarios } from '@ottla/platform/testing'
import { describe, expect, it } from 'vitest'
import { StreamsPlayer } from './streams-player.ts'

describe('a streams group', () => {
  const directory = new URL('../../../testdata/streams/', import.meta.url)
  itPlaysScenarios({ it, expect }, directory, (blocks) => new StreamsPlayer().play(blocks))
})
