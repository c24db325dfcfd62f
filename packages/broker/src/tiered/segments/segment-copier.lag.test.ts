import { expect, it } from 'vitest'
import { TieredStage } from '../../testing/tiered-stage.ts'

const MS = 'remote.copy.lag.ms'
const BYTES = 'remote.copy.lag.bytes'
const HOUR = '3600000'
const topic = { 'internal.segment.bytes': '1100', 'local.retention.bytes': '-2' }

// The offsets are those that Apache Kafka 4.4.0 reports.
it.for([
  [{ [MS]: HOUR }, 0, -1],
  [{ [MS]: HOUR }, 120, 8],
  [{ [MS]: HOUR }, -30, 8],
  [{ [BYTES]: '3000' }, 0, 8],
  [{ [MS]: HOUR, [BYTES]: '3000' }, 0, 6],
  [{ [MS]: HOUR, [BYTES]: '0' }, 0, 8],
  [{ [MS]: '-1', 'local.retention.ms': HOUR }, 0, -1],
  [{ [MS]: '-1', 'local.retention.ms': HOUR }, 120, 9],
  [{ [MS]: HOUR, 'local.retention.bytes': '3000' }, 0, 6],
  [{ [MS]: '-1', 'retention.ms': '-1' }, 120, -1],
] as const)(
  'with %o, ten segments that are %i minutes old are copied up to offset %i',
  { tags: 'slow' },
  ([settings, ageMinutes, copied]) =>
    TieredStage.play({ topic: { ...topic, ...settings } }, async (stage) => {
      await stage.write(10, {
        sizeBytes: 1_000,
        timestampMs: stage.cluster.node(1).node.platform.clock.now() - ageMinutes * 60_000,
      })
      await stage.settle()
      expect(await stage.offsets()).toMatchObject({ start: 0, copied })
    }),
)

it('counts delayed segments as due only once their delay has ended', () =>
  TieredStage.play({ topic: { ...topic, [MS]: HOUR } }, async (stage) => {
    const counts = () =>
      ['lag', 'due'].map((kind) => stage.cluster.node(1).node.metric(`kafka_server_remote_copy_${kind}_segments`))
    await stage.write(4, { sizeBytes: 1_000, timestampMs: stage.nowMs })
    await stage.settle()
    expect(counts()).toEqual([3, 0])
    stage.bucket.fault = () => ({ outcome: 'fail' })
    await stage.alter({ [MS]: '1' })
    await stage.settle()
    expect(counts()).toEqual([3, 3])
  }))

it('rejects a lag above the local retention', () =>
  TieredStage.play({ topic }, async (stage) => {
    await expect(stage.alter({ [MS]: '2000', 'retention.ms': '1000' })).rejects.toThrow('local.retention.ms (1000)')
    await expect(stage.alter({ [BYTES]: '2000', 'local.retention.bytes': '1000' })).rejects.toThrow(BYTES)
    await stage.alter({ [MS]: '1000', 'local.retention.ms': '1000' })
  }))

it('copies the records of a quiet partition after segment.ms, and reports their age until then', () =>
  TieredStage.play({ topic: { 'segment.ms': '20000', 'local.retention.bytes': '-2' } }, async (stage) => {
    const ages = () =>
      ['uncopied', 'overdue'].map((kind) => stage.cluster.node(1).node.metric(`kafka_server_remote_${kind}_age_ms`)!)
    const seconds = () => ages().map((ageMs) => Math.round(ageMs / 1_000))
    // The records' timestamps are a day old, and must not matter.
    await stage.write(2)
    await stage.world.sleep(15_000)
    expect([stage.stored, seconds()]).toEqual([[], [15, 0]])
    await stage.world.sleep(10_000)
    expect([stage.stored, seconds()]).toEqual([[0], [0, 0]])

    await stage.write(1, { producerId: 7 })
    await stage.world.sleep(30_000)
    expect([stage.stored, seconds()]).toEqual([[0], [30, 10]])
    await stage.endTransaction(7, true)
    await stage.restart()
    await stage.world.sleep(60_000)
    expect([stage.stored, seconds()]).toEqual([
      [0, 2, 3],
      [0, 0],
    ])
  }))
