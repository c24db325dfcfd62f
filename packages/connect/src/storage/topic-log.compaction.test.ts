import { SeededRandom } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { type ConfigRecord, decodeConfigRecord, encodeConfigRecord } from './config-record.ts'
import { ConfigState } from './config-state.ts'
import { OffsetTable } from './offset-table.ts'
import type { TextRecord } from './record-log.ts'

function compact(log: readonly TextRecord[]): TextRecord[] {
  const last = new Map(log.map((record) => [record.key, record]))
  return log.filter((record) => record.value !== null && last.get(record.key) === record)
}

test.each([null, { id: 9 }])('keeps the offset %j of a source partition with two spellings', (offset) => {
  const partition = { protocol: '1', table: 'orders' }
  const replay = (records: readonly TextRecord[]) => {
    const table = new OffsetTable()
    for (const record of records) table.apply(record)
    return table
  }
  const log = [
    { key: '["shop",{"table":"orders","protocol":"1"}]', value: '{"id":1}' },
    { key: '["shop",{"protocol":"1","table":"orders"}]', value: '{"id":2}' },
  ]
  const whole = [...log, ...replay(log).encode('shop', [{ partition, offset }])]
  // The two keys can be in different partitions of the topic, and are then read in any order.
  for (const records of [whole, compact(whole), compact(whole).reverse()]) {
    expect(replay(records).get('shop', partition)).toEqual(offset)
  }
})

test('keeps connectors, and drops task configs only if their connector has been reconfigured since', () => {
  const random = new SeededRandom(1)
  const name = 'shop'
  const replay = (records: readonly TextRecord[]) => {
    const state = new ConfigState()
    for (const record of records) state.apply(decodeConfigRecord(record))
    const isCurrent = state.taskSets.get(name)?.connectorProperties === state.connectors.get(name)
    const tasks = isCurrent ? state.taskConfigs(name) : []
    return [state.connectors, state.targetState(name), state.fencedCounts, tasks, tasks.length > 0 && state.unfenced]
  }
  const log: TextRecord[] = []
  for (let step = 0; step < 150; step++) {
    const [properties, count] = [{ step: `${step}` }, random.integer(3)]
    const tasks = Array.from({ length: count }, (_, task) => ({ type: 'task', name, task, properties }) as const)
    const change = random.pick<ConfigRecord[]>([
      [{ type: 'connector', name, properties: random.chance(0.7) ? properties : null }],
      [{ type: 'target-state', name, state: random.pick(['PAUSED', 'STOPPED', null]) }],
      [...tasks, { type: 'commit', name, count }],
      [{ type: 'tasks-fencing', name, count }],
    ])
    for (const record of change) log.push(encodeConfigRecord(record))
    expect(replay(compact(log)), `step ${step}`).toEqual(replay(log))
  }
})
