import { beforeAll, describe, expect, it } from 'vitest'
import { render, tableOf } from './format.ts'
import { loadYaml } from './lazy-yaml.ts'

beforeAll(loadYaml)

describe('tableOf', () => {
  it('prints borderless columns, headings as words, lists with commas and missing values as a dash', () => {
    const rows = [
      { topic: 'orders', replicationFactor: 3, isr: [1, 2, 3] },
      { topic: 'a', replicationFactor: null, isr: [] },
    ]
    expect(tableOf(rows, ['topic', 'replicationFactor', 'isr'])).toBe(
      ['TOPIC   REPLICATION FACTOR  ISR', 'orders  3                   1,2,3', 'a       -', ''].join('\n'),
    )
  })
})

describe('render', () => {
  it('renders the whole value as JSON and YAML', () => {
    expect(JSON.parse(render({ a: [1] }, 'json'))).toEqual({ a: [1] })
    expect(render({ a: [1] }, 'yaml')).toBe('a:\n  - 1')
  })
})
