// @module-tag slow
import { listCases, type MatrixRow as Row, MATRIX_TOPIC as TOPIC } from '@ottla/broker/testing'
import { describe, expect, test } from 'vitest'
import { replayDeadLetters, summarizeDeadLetters } from './replay.ts'

const REPLAYS_WHAT_EXISTS = 'It replays the dead letters that exist, and has no result that could differ from them.'

const row: Row = {
  policies: ['continue'],
  without: { running: 'A replay ends at the offsets that it has listed, and fails if their topic is replaced.' },
  cells: {
    continues: { ids: 'abc' },
    moved: { ids: 'abc' },
    recreated: { ids: 'abxyz' },
    truncated: { ids: 'ab', because: 'Only the new record would show it, and that has the offset of a replayed one.' },
    overtaken: { ids: 'abd', because: REPLAYS_WHAT_EXISTS },
    tombstonesLost: { ids: 'abc', because: REPLAYS_WHAT_EXISTS },
    partitionsAdded: { ids: 'abc' },
    unknown: 'The other cluster has neither the progress nor the target topic.',
  },
  async open(scene) {
    await scene.admin.admin.createTopic({ name: 'out', partitions: 1 })
    return {
      async start() {
        const { client } = scene.startProcess()
        await replayDeadLetters(client, { ...(await summarizeDeadLetters(client, TOPIC)), sources: [null], to: 'out' })
      },
      stop: async () => {},
      readIds: () => scene.readKeys('out'),
      listGaps: () => [],
    }
  },
}

describe('dead-letter replay', () => {
  test.each(listCases(row))('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))
})
