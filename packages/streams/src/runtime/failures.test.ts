import { type Serde, string, TransientError, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { JoinWindows, type KStream, logAndContinue, StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

type Stream = KStream<string, string>
const serdes = { key: string(), value: string() }
const [input, output, dead] = [topic('in', serdes), topic('out', serdes), topic('dead', serdes)]

function check<T>(value: T): T {
  if (value === 'bad') throw new TypeError('bad does not fit')
  return value
}
const strict: Serde<string> = { ...string(), serialize: check }
const latest = (stream: Stream) => stream.groupByKey().reduce((_, value) => value)

function start(add: (stream: Stream, builder: StreamsBuilder) => unknown) {
  const builder = new StreamsBuilder({ defaults: serdes })
  add(builder.stream(input), builder)
  const handlers = { processingExceptionHandler: logAndContinue, productionExceptionHandler: logAndContinue }
  return new TopologyTestDriver(builder.build(), { ...handlers, deadLetterTopic: dead.name })
}

test.each<[string, (stream: Stream, builder: StreamsBuilder) => unknown]>([
  ['a serializer', (stream) => stream.to('out', { value: strict })],
  [
    'an asynchronous serializer',
    (stream) => stream.to('out', { value: { ...strict, serialize: async (v) => check(v) } }),
  ],
  ['a step after a cache', (stream) => latest(stream).toStream().mapValues(check).to('out')],
  [
    'a serializer after a cache',
    (stream) =>
      latest(stream)
        .toStream()
        .to('out', { value: strict as never }),
  ],
  [
    'a step after two caches',
    (stream) =>
      latest(latest(stream).toStream() as Stream)
        .toStream()
        .mapValues(check)
        .to('out'),
  ],
  ['a step after suppress', (stream) => latest(stream).suppress({ until: 5 }).toStream().mapValues(check).to('out')],
  [
    'the joiner of an unmatched record',
    (stream, builder) =>
      stream
        .leftJoin(builder.stream(topic('other', serdes)), check, JoinWindows.ofTimeDifferenceWithNoGrace(5))
        .to('out'),
  ],
  [
    'the joiner of a record that waited for a versioned table',
    (stream, builder) =>
      stream
        .leftJoin(builder.table(topic('other', serdes), { store: 's', history: 50 }), check, { grace: 5 })
        .to('out'),
  ],
])('when %s fails, its input record is the only dead letter', async (_, add) => {
  const driver = start(add)
  for (const [index, value] of ['bad', 'good', 'later', 'last'].entries()) {
    const record = { key: Buffer.from(`k${index}`), value: Buffer.from(value), timestamp: 10 * index, headers: [] }
    await driver.pipe({ topic: input.name, ...record }, { commit: index > 1 })
  }
  expect(driver.createOutputTopic(dead).readKeyValuesToList()).toEqual([['k0', 'bad']])
  expect(driver.createOutputTopic(output).readValuesToList().slice(0, 2)).toEqual(['good', 'later'])
})

test('an outage of a serializer is neither skipped nor a dead letter', async () => {
  const serialize = () => Promise.reject(new TransientError('the registry responded with 503'))
  const driver = start((stream) => stream.to('out', { value: { ...strict, serialize } }))
  await expect(driver.createInputTopic(input).pipeInput('k', 'v')).rejects.toBeInstanceOf(TransientError)
  expect(driver.written).toEqual([])
})
