// @module-tag slow
import { listCases, MATRIX_TOPIC, type MatrixRow } from '@ottla/broker/testing'
import { gapOf, LostPositionError } from '@ottla/client/parts'
import { afterEach, expect, test, vi } from 'vitest'
import { copyTopic } from './run-copy.ts'

afterEach(() => vi.restoreAllMocks())

const STARTS_OVER = 'Its checkpoints are named after the IDs of their source, so it rejects the target as not empty.'
const NOTICES = { READER_OVERTAKEN: /were deleted before they were read/, TOMBSTONES_LOST: /removed tombstones/ }

const row: MatrixRow = {
  policies: ['continue'],
  without: { running: 'A running copy reads with client.read, which has its own row.' },
  cells: {
    continues: { ids: 'abc' },
    moved: { ids: 'ab', because: STARTS_OVER },
    recreated: { ids: 'ab', because: STARTS_OVER },
    truncated: { ids: 'ab', gap: 'LOG_TRUNCATED' },
    overtaken: { ids: 'abd', gap: 'READER_OVERTAKEN' },
    tombstonesLost: { ids: 'abc', gap: 'TOMBSTONES_LOST' },
    partitionsAdded: { ids: 'abc' },
    unknown: 'The other cluster has neither the checkpoints nor the target.',
  },
  async open(scene) {
    await scene.admin.admin.createTopic({ name: 'out', partitions: 2 })
    const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    vi.spyOn(process.stdout, 'write').mockReturnValue(true)
    const gaps: string[] = []
    return {
      async start() {
        const { client } = scene.startProcess()
        const options = {
          from: 'earliest',
          progress: false,
          output: 'json',
          isolation: 'read-committed',
          compression: 'none',
        }
        const job = { source: client, target: client, from: await client.topic(MATRIX_TOPIC), to: 'out', options }
        await copyTopic(job as never, async (records) => records as never).catch((error) => {
          if (error instanceof LostPositionError) gaps.push(gapOf(error.verdict)!.code)
          else expect(error.message).toContain('no earlier copy into it is known')
        })
      },
      stop: async () => {},
      readIds: () => scene.readKeys('out'),
      listGaps: () => [
        ...gaps,
        ...Object.entries(NOTICES).flatMap(([code, notice]) => (notice.test(String(printed.mock.calls)) ? code : [])),
      ],
    }
  },
}

test.each(listCases(row))('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))
