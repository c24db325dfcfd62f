import { expect, test } from 'vitest'
import { decodeConfigRecord, encodeConfigRecord } from './config-record.ts'
import { ConfigState } from './config-state.ts'

const settings = '{"properties":{"a":"b"}}'
const connector = ['connector-x-1', settings] as const
const task = (id: number) => [`task-x-1-${id}`, settings] as const
const commit = ['commit-x-1', '{"tasks":2}'] as const

function replay(...records: (readonly [string, string | null])[]): ConfigState {
  const state = new ConfigState()
  for (const [key, value] of records) {
    const record = decodeConfigRecord({ key, value })
    expect(encodeConfigRecord(record)).toEqual({ key, value })
    state.apply(record)
  }
  return state
}

test('task configs take effect only when all of them are committed', () => {
  expect(replay(connector, task(0), task(1), commit).taskConfigs('x-1')).toHaveLength(2)
  expect(replay(connector, task(0), task(1)).taskConfigs('x-1')).toEqual([])
  expect(replay(connector, task(1), commit, task(0)).taskConfigs('x-1')).toEqual([])
})

test('a connector does not inherit the tasks of a deleted one, before or after compaction', () => {
  expect(replay(connector, task(0), task(1), commit, ['connector-x-1', null], connector).taskConfigs('x-1')).toEqual([])
  expect(replay(task(0), task(1), commit, connector).taskConfigs('x-1')).toEqual([])
})

test('prefers state.v2, in which STOPPED is stored, over the PAUSED that older workers read', () => {
  expect(replay(['target-state-x', '{"state":"PAUSED","state.v2":"STOPPED"}']).targetState('x')).toBe('STOPPED')
})
