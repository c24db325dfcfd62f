// @module-tag slow
import { readTextFile, replaceFile } from '@ottla/storage'
import { describe, expect, it } from 'vitest'
import { range, TieredStage, TOPIC } from '../testing/tiered-stage.ts'

/**
 * Leaves a stopped broker's files as a release without tiered storage does, for which the log starts at `startOffset`.
 * The end-to-end tests do the same with the releases themselves.
 */
async function runEarlierRelease({ cluster }: TieredStage, id: number, startOffset: number, hasEntry = false) {
  const { disk } = cluster.node(id).node.restart()
  const properties = (await readTextFile(disk, '/data/meta.properties'))!
  await replaceFile(disk, '/data', 'meta.properties', properties.replace('version=01', 'version=1'))
  const lines = (await readTextFile(disk, `/data/${TOPIC}-0/leader-epoch-checkpoint`))!.trim().split('\n')
  const epoch = lines.at(-1)!.split(' ')[0]
  await replaceFile(disk, `/data/${TOPIC}-0`, 'leader-epoch-checkpoint', `0\n1\n${epoch} ${startOffset}\n`)
  await replaceFile(
    disk,
    '/data',
    'log-start-offset-checkpoint',
    hasEntry ? `0\n1\n${TOPIC} 0 ${startOffset}\n` : '0\n0\n',
  )
}

async function fill(stage: TieredStage): Promise<void> {
  await stage.write(23)
  await stage.settle()
}

async function start(stage: TieredStage, ...ids: number[]): Promise<void> {
  await stage.cluster.start(ids)
  await stage.settle()
}

describe('after a release without tiered storage has run', () => {
  it.each([
    ['its own local start', '1', 20, false],
    ["its leader's local start, inside a segment", '3000', 15, true],
  ])('a replica that took %s for the log start serves all records', (_, localBytes, startOffset, hasEntry) =>
    TieredStage.play({ topic: { 'local.retention.bytes': localBytes } }, async (stage) => {
      await fill(stage)
      await stage.cluster.stop()
      await runEarlierRelease(stage, 1, startOffset, hasEntry)
      // The repair is interrupted once, after the directory has been marked again.
      stage.bucket.fault = ({ operation }) => (operation === 'get' ? { outcome: 'fail' } : undefined)
      await start(stage, 1)
      stage.cluster.node(1).kill()
      stage.bucket.fault = () => undefined
      await start(stage, 1)
      expect([stage.stored, await stage.readAll()]).toEqual([[0, 5, 10, 15], range(0, 23)])
    }),
  )

  it('records that were deleted before stay deleted', () =>
    TieredStage.play({}, async (stage) => {
      await fill(stage)
      await stage.deleteRecords(7)
      await stage.settle()
      await stage.cluster.stop()
      await runEarlierRelease(stage, 1, 20)
      await start(stage, 1)
      expect([stage.stored, await stage.readAll()]).toEqual([[5, 10, 15], range(7, 23)])
    }))

  it('a start beyond the remote segments is that of DeleteRecords, and frees the store', () =>
    TieredStage.play({}, async (stage) => {
      await fill(stage)
      await stage.cluster.stop()
      await runEarlierRelease(stage, 1, 22, true)
      await start(stage, 1)
      expect([stage.stored, await stage.readAll()]).toEqual([[], [22]])
    }))
})

it('a tiered leader that has lost its offset checkpoints serves all records (KAFKA-16452)', () =>
  TieredStage.play({}, async (stage) => {
    await fill(stage)
    await stage.cluster.stop()
    const { disk } = stage.cluster.node(1).node.restart()
    for (const name of ['replication', 'log-start']) await disk.remove(`/data/${name}-offset-checkpoint`)
    await start(stage, 1)
    expect(await stage.readAll()).toEqual(range(0, 23))
  }))
