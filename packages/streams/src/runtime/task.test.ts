// @ts-nocheck
import { int64, string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { keyValueStore, logAndContinue, StreamRecord, StreamsBuilder, Topology } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const input = topic('in', { key: string(), value: string() })
const output = topic('out', { key: string(), value: string() })

function failingProgram() {
  const builder = new StreamsBuilder()
  const checked = builder.stream(input).mapValues(
    (value) => {
      if (value === 'bad') throw new Error('not this one')
      return value
    },
    { value: string() },
  )
  checked.to(output)
  return builder.build()
}

test('a function that throws ends the task with an error that names the node and the record', async () => {
  const driver = new TopologyTestDriver(failingProgram())
  const records = driver.createInputTopic(input)
  await records.pipeInput('a', 'good')
  await expect(records.pipeInput('a', 'bad')).rejects.toThrow(
    'the step KSTREAM-MAPVALUES-0000000001 failed at in-0, offset 1: not this one',
  )
})

test('a handler can skip the record, which goes to the dead letter topic', async () => {
  const settings = { processingExceptionHandler: logAndContinue, deadLetterTopic: 'dead' }
  const driver = new TopologyTestDriver(failingProgram(), settings)
  const records = driver.createInputTopic(input)
  await records.pipeInput('a', 'bad')
  await records.pipeInput('a', 'good')
  expect(driver.createOutputTopic(output).readValuesToList()).toEqual(['good'])
  const dead = driver.createOutputTopic(topic('dead', { key: string(), value: string() })).readRecord()
  expect(dead.value).toBe('bad')
  const reasons = Object.fromEntries(dead.headers.map(({ key, value }) => [key, String(Buffer.from(value))]))
  expect(reasons).toMatchObject({
    '__streams.errors.message': 'not this one',
    '__streams.errors.topic': 'in',
    '__streams.errors.offset': '0',
  })
})

test('a processor keeps counts and emits them on a wall-clock schedule', async () => {
  class Counter {
    init(context) {
      this.counts = context.getStateStore('counts')
      context.schedule({ every: 1000, by: 'wallClock' }, (now) => {
        for (const [key, count] of this.counts.all()) context.forward(new StreamRecord(key, String(count), now))
      })
    }

    process({ key }) {
      this.counts.put(key, (this.counts.get(key) ?? 0) + 1)
    }
  }
  const topology = new Topology({ key: string(), value: string() })
    .addSource('source', { topics: 'in' })
    .addProcessor('counter', () => new Counter(), {
      parents: ['source'],
      stores: [keyValueStore('counts', { key: string(), value: int64() })],
    })
    .addSink('sink', 'out', { parents: ['counter'] })
  const driver = new TopologyTestDriver(topology)
  const records = driver.createInputTopic(input)
  for (const key of ['b', 'a', 'b']) await records.pipeInput(key, 'x')
  const counted = driver.createOutputTopic(output)
  await driver.advanceWallClockTime(999)
  expect(counted.isEmpty).toBe(true)
  await driver.advanceWallClockTime(1)
  expect(counted.readKeyValuesToList()).toEqual([
    ['a', '1'],
    ['b', '2'],
  ])
})

test('a store is available only to the nodes connected to it', () => {
  const topology = new Topology({ key: string(), value: string() })
    .addSource('source', { topics: 'in' })
    .addProcessor('stranger', () => ({ init: (context) => context.getStateStore('counts'), process: () => {} }), {
      parents: ['source'],
    })
    .addStateStore(keyValueStore('counts', { key: string(), value: int64() }))
  expect(() => new TopologyTestDriver(topology)).toThrow('stranger is not connected to a store counts')
})

test('closes all processors although one of them fails to close (KAFKA-20616)', async () => {
  const closed = []
  const topology = new Topology().addSource('source', { topics: 'in', key: string(), value: string() })
  for (const name of ['one', 'two']) {
    const close = () => {
      closed.push(name)
      throw new Error(`${name} cannot close`)
    }
    topology.addProcessor(name, () => ({ process: () => {}, close }), { parents: ['source'] })
  }
  const driver = new TopologyTestDriver(topology)
  await expect(async () => driver.close()).rejects.toThrow('one cannot close')
  expect(closed).toEqual(['one', 'two'])
})
