import { itPlaysScenarios } from '@ottla/platform/testing'
import { describe, expect, it } from 'vitest'
import { SharePlayer } from './share-player.ts'

describe('share groups', { tags: 'slow' }, () => {
  const directory = new URL('../../testdata/share/', import.meta.url)
  itPlaysScenarios({ it, expect }, directory, (blocks, name) => new SharePlayer(name).play(blocks))
})
