// @module-tag slow
import { itPlaysScenarios } from '@ottla/platform/testing'
import { describe, expect, it } from 'vitest'
import { ReplicationPlayer } from './replication-player.ts'

describe('replication', () => {
  const directory = new URL('../../testdata/replication/', import.meta.url)
  itPlaysScenarios({ it, expect }, directory, (blocks, name) => new ReplicationPlayer(name).play(blocks))
})
