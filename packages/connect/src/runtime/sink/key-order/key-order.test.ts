// @module-tag slow
import { succeeded } from '@ottla/client'
import { RetriableError } from '@ottla/connect-data'
import { SeededRandom } from '@ottla/platform/simulated'
import { crc32, partitionForKey } from '@ottla/protocol'
import { expect, test } from 'vitest'
import type { SinkTask } from '../../../define/connector.ts'
import { defineSink } from '../../../define/define.ts'
import { simulateConnect } from '../../../testing/simulated-connect.ts'

const PARTITIONERS: ((key: Buffer, count: number) => number)[] = [
  partitionForKey,
  (key, count) => crc32(key) % count,
  (key, count) => key.at(-1)! % count,
]

test.each([30, 49, 175])(
  'the newest value of each key wins through growth, other partitioners and restarts (seed %i)',
  (seed) =>
    simulateConnect(async ({ client, world, start }) => {
      const random = new SeededRandom(seed)
      let [count, place, slow] = [1 + random.integer(3), PARTITIONERS[random.integer(3)]!, -1]
      const keyCount = [5, 60, 2000][random.integer(3)]!
      const [sent, rows] = [new Map<unknown, unknown>(), new Map<unknown, unknown>()]
      const put: SinkTask['put'] = (records) => {
        if (records.some(({ partition }) => partition === slow)) throw new RetriableError('busy')
        for (const { key, value } of records) rows.set(key, value)
      }
      const tasks = (_settings: unknown, length: number) => Array.from({ length }, () => ({}))
      const sink = defineSink({ name: 'Own', version: '1', settings: {}, tasks, start: () => ({ put }) })
      succeeded(await client.admin.topics.create([{ name: 'in', partitions: count }]))
      const { herder } = await start('worker', [sink], { 'offset.flush.interval.ms': '60000' })
      const startsAt = random.integer(6)
      for (let round = 0; round < 12; round++) {
        if (round === startsAt)
          await herder.putConnector('s', { 'connector.class': 'Own', topics: 'in', 'tasks.max': '3' })
        if (round % 4 === 3 && random.integer(2) === 0) place = PARTITIONERS[random.integer(3)]!
        else if (round % 4 === 3) {
          count += 1 + random.integer(2)
          succeeded(await client.admin.topics.createPartitions([{ topic: 'in', count }]))
          await client.admin.topics.metadata(['in'])
        } else if (round % 4 === 2) slow = random.integer(count)
        else if (round > startsAt && random.integer(2) === 0)
          await herder.restartAll('s', { includeTasks: true, onlyFailed: false })
        const keys = Array.from({ length: 1 + random.integer(600) }, () => `k${random.integer(keyCount)}`)
        for (const key of keys) sent.set(key, String(round))
        await client.produce(
          'in',
          keys.map((key) => ({ key, value: String(round), partition: place(Buffer.from(key), count) })),
        )
        await world.sleep(1 + random.integer(20_000))
      }
      slow = -1
      await world.sleep(90_000)
      expect([[...sent].filter(([key, value]) => rows.get(key) !== value).length, await herder.gaps()]).toEqual([0, []])
    }, seed),
)
