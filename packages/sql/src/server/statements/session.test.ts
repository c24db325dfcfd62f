// @ts-nocheck
import { expect, test } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { Session } from './session.ts'

const open = (request) => new Session(createStubContext().settings, {}, request)

test('a request can have a thousand variables of 64 KiB', () => {
  const variables = Array.from({ length: 1000 }, (_, index) => [`v${index}`, ''])
  const session = open({ variables })
  expect(session.apply({ kind: 'define', name: 'V0', value: 'x'.repeat(65_536) })).toBe(true)
  expect(() => session.apply({ kind: 'define', name: 'w', value: '' })).toThrow(
    expect.objectContaining({ code: 'limit-exceeded' }),
  )
  session.apply({ kind: 'undefine', name: 'w' })
  expect(session.variables.size).toBe(1000)
})

test('SET and UNSET keep the other overrides', () => {
  const session = open({
    properties: [
      ['commit.interval.ms', '1'],
      ['max.task.idle.ms', '2'],
    ],
  })
  session.apply({ kind: 'set', name: 'num.standby.replicas', value: '1' })
  session.apply({ kind: 'unset', name: 'commit.interval.ms' })
  expect(session.settings.overrides).toEqual({
    'ksql.streams.max.task.idle.ms': '2',
    'ksql.streams.num.standby.replicas': '1',
  })
})
