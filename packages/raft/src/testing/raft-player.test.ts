import { itPlaysScenarios } from '@ottla/platform/testing'
import { describe, expect, it } from 'vitest'
import { RaftPlayer } from './raft-player.ts'

describe('Raft', () => {
  const directory = new URL('../../testdata/', import.meta.url)
  itPlaysScenarios({ it, expect }, directory, (blocks) => new RaftPlayer().play(blocks))
})
