import { TopologyTestDriver } from '@ottla/streams/testing'
import { expect, test } from 'vitest'
import { clicks, clicksPerMinute, topology } from './topology.ts'

test('emits one result per minute, including late clicks within the grace period', async () => {
  const driver = new TopologyTestDriver(topology())
  const output = driver.createOutputTopic(clicksPerMinute)
  const click = (time: string) => driver.createInputTopic(clicks).pipeInput('/home', { at: `2025-06-01T${time}Z` })
  for (const time of ['12:00:05', '12:00:40', '12:01:05', '12:00:55']) await click(time)
  expect(output.readValuesToList()).toEqual([])
  for (const time of ['12:01:10', '12:00:59']) await click(time)
  expect(output.readValuesToList()).toEqual([{ minute: '2025-06-01T12:00:00.000Z', clicks: 3 }])
})
