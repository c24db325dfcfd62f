import { string, topic } from '@ottla/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { JoinWindows, StreamsBuilder } from '../index.ts'
import { Step } from '../runtime/step.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const left = topic('left', { key: string(), value: string() })
const right = topic('right', { key: string(), value: string() })
const joined = topic('joined', { key: string(), value: string() })
const join = (a: string | null, b: string | null) => `${a}+${b}`

function run(build: (builder: StreamsBuilder) => void) {
  const builder = new StreamsBuilder()
  build(builder)
  const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes: 0, emitIntervalMs: 0 })
  const output = driver.createOutputTopic(joined)
  return {
    left: driver.createInputTopic(left),
    right: driver.createInputTopic(right),
    results: () => output.readValuesToList(),
  }
}

test('joins two streams within their window and emits unmatched records when it closes', async () => {
  const {
    left: l,
    right: r,
    results,
  } = run((builder) =>
    builder
      .stream(left)
      .outerJoin(builder.stream(right), join, JoinWindows.ofTimeDifferenceWithNoGrace(10), {})
      .to(joined),
  )
  await l.pipeInput('a', 'l1', 0)
  await r.pipeInput('a', 'r1', 10)
  await r.pipeInput('b', 'r2', 12)
  expect(results()).toEqual(['l1+r1'])
  await l.pipeInput('b', 'l2', 30)
  expect(results()).toEqual(['null+r2'])
  await l.pipeInput('c', 'l3', 50)
  expect(results()).toEqual(['l2+null'])
})

test('emits an unmatched record at once in an eager join, and again with its match', async () => {
  const {
    left: l,
    right: r,
    results,
  } = run((builder) =>
    builder.stream(left).outerJoin(builder.stream(right), join, JoinWindows.of(10).after(5), {}).to(joined),
  )
  await l.pipeInput('a', 'l1', 0)
  await r.pipeInput('a', 'r1', 5)
  await r.pipeInput('a', 'r2', 6)
  expect(results()).toEqual(['l1+null', 'l1+r1', 'null+r2'])
})

test('joins a stream with the current value of a table', async () => {
  const {
    left: l,
    right: r,
    results,
  } = run((builder) => builder.stream(left).leftJoin(builder.table(right), join).to(joined))
  await l.pipeInput('a', 'l1')
  await r.pipeInput('a', 'r1')
  await l.pipeInput('a', 'l2')
  await r.pipeInput('a', null)
  await l.pipeInput('a', 'l3')
  expect(results()).toEqual(['l1+null', 'l2+r1', 'l3+null'])
})

test('joins a global table by any key', async () => {
  const {
    left: l,
    right: r,
    results,
  } = run((builder) =>
    builder
      .stream(left)
      .join(builder.globalTable(right), (_key, value) => value, join)
      .to(joined),
  )
  await r.pipeInput('x', 'found')
  await l.pipeInput('a', 'x')
  await l.pipeInput('a', 'y')
  expect(results()).toEqual(['x+found'])
})

test('a global table uses its own timestamp extractor instead of the default one', async () => {
  const builder = new StreamsBuilder()
  builder
    .stream(left)
    .join(builder.globalTable(right, { timestamps: ({ timestamp }) => timestamp }), (key) => key, join)
    .to(joined)
  const driver = new TopologyTestDriver(builder.build(), { defaultTimestampExtractor: ({ value }) => Number(value) })
  await driver.createInputTopic(right).pipeInput('x', 'found')
  await driver.createInputTopic(left).pipeInput('x', '1000')
  expect(driver.createOutputTopic(joined).readValuesToList()).toEqual(['1000+found'])
})

test('a global table deletes a row although its extractor finds no time in a tombstone', async () => {
  const builder = new StreamsBuilder()
  const table = builder.globalTable(right, { timestamps: ({ value }) => Date.parse(String(value)) })
  builder
    .stream(left)
    .join(table, (key) => key, join)
    .to(joined)
  const driver = new TopologyTestDriver(builder.build())
  for (const row of ['2024-05-01', null]) {
    await driver.createInputTopic(right).pipeInput('x', row)
    await driver.createInputTopic(left).pipeInput('x', 'order')
  }
  expect(driver.createOutputTopic(joined).readValuesToList()).toEqual(['order+2024-05-01'])
})

test('a table-table join follows updates and deletes on both sides', async () => {
  const {
    left: l,
    right: r,
    results,
  } = run((builder) =>
    builder.table(left).outerJoin(builder.table(right), join, { value: string() }).toStream().to(joined),
  )
  await l.pipeInput('a', 'l1')
  await r.pipeInput('a', 'r1')
  await l.pipeInput('a', null)
  await r.pipeInput('a', null)
  expect(results()).toEqual(['l1+null', 'l1+r1', 'null+r1', null])
})

test('reports the records of either side that arrive after their grace period', async () => {
  const dropLate = vi.spyOn(Step.prototype, 'dropLate')
  onTestFinished(() => dropLate.mockRestore())
  const sides = run((builder) =>
    builder.stream(left).join(builder.stream(right), join, JoinWindows.ofTimeDifferenceAndGrace(10, 5), {}).to(joined),
  )
  for (const timestamp of [100, 90, 20]) await sides.left.pipeInput('a', 'l', timestamp)
  for (const timestamp of [100, 90, 30]) await sides.right.pipeInput('b', 'r', timestamp)
  expect(dropLate.mock.calls).toEqual([[20], [30]])
})
