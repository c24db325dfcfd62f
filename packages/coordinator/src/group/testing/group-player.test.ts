import { itPlaysScenarios } from '@ottla/platform/testing'
import { describe, expect, it } from 'vitest'
import { GroupPlayer } from './group-player.ts'

describe('a group', () => {
  const directory = new URL('../../../testdata/', import.meta.url)
  itPlaysScenarios({ it, expect }, directory, (blocks) => new GroupPlayer().play(blocks))
})
