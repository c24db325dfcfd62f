import { topic } from '@ottla/client'
import { expect, it } from 'vitest'
import { StreamsBuilder } from '../../index.ts'
import { text } from '../../testing/scene.ts'
import { TopologyTestDriver } from '../../testing/topology-test-driver.ts'

it('reports the records that a join with a table drops for a null key or value', async () => {
  const builder = new StreamsBuilder({ defaults: text })
  builder
    .stream('in')
    .join(builder.table('table'), (left, right) => `${left}${right}`)
    .to('out')
  const missing: string[] = []
  const driver = new TopologyTestDriver(builder.build(), {
    droppedRecordHandler: (record) => missing.push(record.missing),
  })
  const input = driver.createInputTopic(topic('in', text))
  for (const [key, value] of [
    [null, 'x'],
    ['a', null],
    ['a', 'without a row'],
  ])
    await input.pipeInput(key!, value!, 0)
  expect(missing).toEqual(['key', 'value'])
})
