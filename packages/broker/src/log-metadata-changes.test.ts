import { createPartitionsApi, deleteTopicsApi, incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ServedBroker } from './testing/served-broker.ts'

it('logs created, expanded and deleted topics, and changed configs', async () => {
  const served = await ServedBroker.start('metadata news')
  const { log } = served.world
  const from = log.lines().length
  await served.createTopic('t', 2, { 'retention.ms': '1000000' })
  await served.send(createPartitionsApi, { topics: [{ name: 't', count: 3, assignments: null }], timeoutMs: 1000 })
  const configs = ['retention.ms', 'retention.bytes'].map((name) => ({ name, configOperation: 0, value: '2000000' }))
  const resources = [{ resourceType: 2, resourceName: 't', configs }]
  await served.send(incrementalAlterConfigsApi, { resources })
  await served.send(deleteTopicsApi, { topicNames: ['t'], topics: [{ name: 't' }], timeoutMs: 1000 })
  const told = log.lines().slice(from)
  expect(told.filter(({ level }) => level === 'info').map(({ message, fields }) => [message, fields])).toEqual([
    ['topics created', { topics: ['t'], partitions: 2 }],
    ['partitions added', { topics: ['t'], partitions: 1 }],
    ['settings altered', { settings: ['topic t: retention.ms, retention.bytes'] }],
    ['topics deleted', { topics: ['t'], partitions: 3 }],
  ])
})
