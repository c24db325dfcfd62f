import { expect, test } from 'vitest'
import { defineSource } from '../define/define.ts'
import { clusterSettings, simulateConnect } from '../testing/simulated-connect.ts'
import { createInternalTopics } from './internal-topics.ts'

test('a worker that may not create internal topics starts only after they are created', { tags: 'slow' }, () =>
  simulateConnect(async ({ world, client, start, eventually }) => {
    const settings = {
      ...clusterSettings('g'),
      'bootstrap.servers': 'broker:9092',
      'internal.topics.automatic.creation.enable': 'false',
    }
    await expect(start('a', [], settings)).rejects.toThrow(/the topic g-\w+ is missing/)
    expect(await client.admin.topics.list()).toEqual([])
    for (const isNew of [true, false]) {
      const topics = []
      for await (const topic of createInternalTopics(settings, world.node('tool').platform)) topics.push(topic)
      expect(topics).toEqual(['g-offset', 'g-config', 'g-status'].map((name) => ({ name, isNew })))
    }
    const source = defineSource({ name: 'Reader', version: '1', settings: {}, start: () => ({ poll: async () => [] }) })
    const { herder } = await start('b', [source], settings)
    await herder.putConnector('x', { 'connector.class': 'Reader', 'offsets.storage.topic': 'own' })
    await eventually(() => expect(JSON.stringify(herder.status('x'))).toContain('the topic own is missing'))
  }),
)
