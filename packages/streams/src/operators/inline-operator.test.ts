// @ts-nocheck
import { string } from '@ottla/client'
import { expect, test } from 'vitest'
import { StreamsBuilder, timedValueMapper } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

const NAMES = ['keep', 'drop', 'key', 'look', 'value', 'time']

test.each(['plain', 'asynchronous', 'branching'])(
  'a %s chain applies each step, and names the one that fails',
  (kind) =>
    Scene.run(async (scene) => {
      const failed = []
      const call = (name, value, result) => {
        const run = () => {
          if (value.startsWith(name)) throw new Error('a fault of the application')
          return result
        }
        return kind === 'asynchronous' ? Promise.resolve().then(run) : run()
      }
      const steps = [
        (stream, name) => stream.filter((value) => call(name, value, value !== 'no'), { name }),
        (stream, name) => stream.filterNot((value) => call(name, value, value === 'not'), { name }),
        (stream, name) =>
          stream.selectKey((key, value) => call(name, value, value === 'a' ? undefined : key + value), { name }),
        (stream, name) => stream.peek((value) => call(name, value, false), { name }),
        (stream, name) =>
          stream.mapValues((value, ...rest) => call(name, value, value + JSON.stringify(rest)), { name }),
        (stream, name) =>
          stream.processValues(
            () => timedValueMapper((value, key, time) => call(name, value, `${value} ${key} ${time}`)),
            { name },
          ),
      ]
      const builder = new StreamsBuilder()
      let stream = builder.stream('in', text)
      for (const [index, step] of steps.entries()) {
        stream = step(stream, NAMES[index])
        if (kind === 'branching') stream.foreach(() => {})
      }
      stream.to('out', { key: string(), value: string() })
      const values = ['a', 'no', 'not', ...NAMES, 'b']
      await scene.client.producer().send(
        'in',
        values.map((value, timestampMs) => ({ key: 'k', value, timestampMs })),
      )
      await scene.start('one', builder.build(), {
        processingExceptionHandler({ step, offset }) {
          failed.push([step, values[offset]])
          return 'continue'
        },
      })
      await scene.expectRecords('out', ['a[null] null 0', 'b["kb"] kb 9'])
      expect(failed).toEqual(NAMES.map((name) => [name, name]))
    }),
)
