import { describe } from 'vitest'
import { itPlaysScenarios } from './scenario-tests.ts'
import { SharePlayer } from './share-player.ts'

describe('share groups', { tags: 'slow' }, () => {
  itPlaysScenarios('packages/broker/testdata/share', (name, blocks) => new SharePlayer(name).play(blocks))
})
