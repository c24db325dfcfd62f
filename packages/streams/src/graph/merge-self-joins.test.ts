import { string, topic } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { JoinWindows, StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const serdes = { key: string(), value: string() }

async function selfJoin(optimization: 'all' | 'none', times: readonly number[]) {
  const builder = new StreamsBuilder({ optimization })
  const stream = builder.stream('in', serdes)
  stream.join(stream, (a, b) => `${a}/${b}`, JoinWindows.ofTimeDifferenceAndGrace(10, 50).before(3)).to('out', serdes)
  const driver = new TopologyTestDriver(builder.build())
  const input = driver.createInputTopic(topic('in', serdes))
  for (const [index, time] of times.entries()) await input.pipeInput('key', String(index), time)
  return { storeCount: driver.stores.size, results: driver.createOutputTopic(topic('out', serdes)).readValuesToList() }
}

test('a self-join with one store produces the same results, in the same order, as with two', async () => {
  const property = fc.property(fc.array(fc.nat(40)), async (times) => {
    const { results } = await selfJoin('none', times)
    expect(await selfJoin('all', times)).toEqual({ storeCount: 1, results })
  })
  await fc.assert(property, { seed: 3, numRuns: 50 })
})
