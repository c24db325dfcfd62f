import { BadRecordError } from '@ottla/client'
import { expect, test } from 'vitest'
import { defineSink, defineTransform } from '../define/define.ts'
import { simulateConnect } from '../testing/simulated-connect.ts'

test.for(['put', 'transform'])('a restart sets no more records aside after %s has reached the limit', (culprit) =>
  simulateConnect(async ({ client, start, world, values }) => {
    let hasBug = true
    const call = (name: string) => {
      if (hasBug && name === culprit) throw new BadRecordError('a bug')
      return {}
    }
    const { herder } = await start('worker', [
      defineSink({ name: 'Own', settings: {}, start: () => ({ put: (all) => void (all.length > 0 && call('put')) }) }),
      defineTransform({ name: 'Check', settings: {}, start: () => ({ transform: () => call('transform') }) }),
    ])
    await client.produce(
      'in',
      Array.from({ length: 20 }, (_, at) => ({ value: String(at) })),
    )
    const observe = async () => {
      await world.sleep(20_000)
      return [(await values('dead')).length, herder.withHealth(herder.status('s')!).tasks[0]?.health?.state]
    }
    await herder.putConnector('s', {
      'connector.class': 'Own',
      defaults: 'safe-v2',
      topics: 'in',
      transforms: 'check',
      'transforms.check.type': 'Check',
      'consumer.override.max.poll.records': '3',
      'task.bad.records.consecutive.max': '3',
      'errors.deadletterqueue.topic.name': 'dead',
    })
    expect(await observe()).toEqual([3, 'stopped'])
    for (let round = 0; round < 2; round++) {
      await herder.restart('s', 0)
      expect(await observe()).toEqual([3, 'stopped'])
    }
    await herder.patchConnector('s', { 'task.bad.records.consecutive.max': '4' })
    expect(await observe()).toEqual([7, 'stopped'])
    hasBug = false
    await herder.restart('s', 0)
    expect(await observe()).toEqual([7, 'working'])
    expect(herder.parts.notes.all('bad-records', 's').size).toBe(0)
  }),
)
