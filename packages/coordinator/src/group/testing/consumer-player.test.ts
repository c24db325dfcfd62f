import { itPlaysScenarios } from '@ottla/platform/testing'
import { describe, expect, it } from 'vitest'
import { ConsumerPlayer } from './consumer-player.ts'

describe('a consumer group', () => {
  const directory = new URL('../../../testdata/consumer/', import.meta.url)
  itPlaysScenarios({ it, expect }, directory, (blocks) => new ConsumerPlayer().play(blocks))
})
