import { string, topic } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { StreamsBuilder, type VersionedKeyValueStore } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const table = topic('table', { key: string(), value: string() })
const stream = topic('stream', { key: string(), value: string() })

test('joins a record with the table version as of its timestamp, including late versions', async () => {
  const builder = new StreamsBuilder()
  const versions = builder.table(table, { store: 'versions', history: 100 })
  builder
    .stream(stream)
    .join(versions, (a, b) => `${a}+${b}`, { grace: 10 })
    .to('out', { value: string() })
  const driver = new TopologyTestDriver(builder.build())
  const versionsInput = driver.createInputTopic(table)
  const records = driver.createInputTopic(stream)
  const joined = driver.createOutputTopic(topic('out', { key: string(), value: string() }))
  await versionsInput.pipeInput('a', 'old', 0)
  await records.pipeInput('a', 'r1', 20)
  expect(joined.isEmpty).toBe(true)
  await versionsInput.pipeInput('a', 'late', 15)
  await versionsInput.pipeInput('a', 'new', 40)
  await records.pipeInput('a', 'r2', 45)
  expect(joined.readValuesToList()).toEqual(['r1+late'])
})

test('returns the value for each time in its history, in any write order', async () => {
  const puts = fc.array(fc.record({ time: fc.nat(300), value: fc.option(fc.constantFrom('x', 'y', 'z')) }), {
    maxLength: 40,
  })
  await fc.assert(
    fc.property(puts, (all) => {
      const builder = new StreamsBuilder()
      builder.table(table, { store: 'versions', history: 100 })
      const store = new TopologyTestDriver(builder.build()).getStateStore<VersionedKeyValueStore<string, string>>(
        'versions',
      )
      const held = new Map()
      let latest = -1
      for (const { time, value } of all) {
        latest = Math.max(latest, time)
        const place = store.put('a', value, time)
        expect(place === 'tooOld').toBe(time < latest - 100)
        if (place !== 'tooOld') held.set(time, value)
      }
      for (let time = Math.max(0, latest - 100); time <= latest; time++) {
        const known = [...held.keys()].filter((from) => from <= time)
        const expected = known.length === 0 ? null : held.get(Math.max(...known))
        expect(store.get('a', time)?.value ?? null).toBe(expected)
      }
    }),
    { seed: 5, numRuns: 100 },
  )
})
