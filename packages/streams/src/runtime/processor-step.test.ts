import { string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { logAndContinue, type Processor, type ProcessorContext, StreamRecord, StreamsBuilder } from '../index.ts'
import { type TestDriverOptions, TopologyTestDriver } from '../testing/index.ts'

type Context = ProcessorContext<string, string>
const [input, output] = ['in', 'out'].map((name) => topic(name, { key: string(), value: string() }))

/** Takes longer for earlier values, so that records would be reordered if nothing prevented it. */
async function slowly(value: string): Promise<string> {
  for (let turns = value.startsWith('1') ? 20 : 1; turns > 0; turns--) await Promise.resolve()
  if (value.endsWith('bad')) throw new Error('the lookup failed')
  return value
}

function run(begin: (context: Context) => Processor<string, string>['process'], options?: TestDriverOptions) {
  const builder = new StreamsBuilder()
  const make = (): Processor<string, string, string, string> => {
    let process: Processor<string, string>['process']
    return {
      init(context) {
        process = begin(context)
      },
      process: (record) => process(record),
    }
  }
  builder.stream(input!).process(make).mapValues(slowly).to(output!)
  const driver = new TopologyTestDriver(builder.build(), options)
  const pipe = (value: string) => driver.createInputTopic(input!).pipeInput('k', value)
  return { driver, pipe, results: driver.createOutputTopic(output!) }
}

const forwardTwice = (context: Context) => (record: StreamRecord<string, string>) => {
  for (const number of [1, 2]) void context.forward(record.withValue(number + record.value))
}

test('a record finishes only after its unawaited forwards have, in order', async () => {
  const { pipe, results } = run(forwardTwice)
  await pipe('a')
  expect(results.readValuesToList()).toEqual(['1a', '2a'])
})

test('tracks the forwards of an asynchronous processor and of a punctuator', async () => {
  const { driver, pipe, results } = run((context) => {
    context.schedule({ every: 10, by: 'wallClock' }, (time) => forwardTwice(context)(new StreamRecord('k', 't', time)))
    return async (record) => forwardTwice(context)(await Promise.resolve(record))
  })
  await pipe('a')
  await driver.advanceWallClockTime(10)
  expect(results.readValuesToList()).toEqual(['1a', '2a', '1t', '2t'])
})

test('a failure after an unawaited forward fails the record', async () => {
  await expect(run(forwardTwice).pipe('bad')).rejects.toThrow('the lookup failed')
})

test('finishes earlier forwards of a processor that throws', async () => {
  const throwing = (context: Context) => (record: StreamRecord<string, string>) => {
    forwardTwice(context)(record)
    throw new Error('afterwards')
  }
  const { pipe, results } = run(throwing, { processingExceptionHandler: logAndContinue })
  await pipe('a')
  expect(results.readValuesToList()).toEqual(['1a', '2a'])
})

test('rejects a forward after the record is finished', async () => {
  let forwardLater = () => {}
  const { pipe } = run((context) => (record) => {
    forwardLater = () => void context.forward(record)
  })
  await pipe('a')
  expect(forwardLater).toThrow('outside of process()')
})

test('the first record waits for an asynchronous init', async () => {
  const seen: string[] = []
  const builder = new StreamsBuilder()
  builder.stream(input!).process(() => ({
    init: async () => void seen.push(await slowly('1 init')),
    process: ({ value }) => void seen.push(value),
  }))
  await new TopologyTestDriver(builder.build()).createInputTopic(input!).pipeInput('k', 'record')
  expect(seen).toEqual(['1 init', 'record'])
})
