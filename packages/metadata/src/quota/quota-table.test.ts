import { expect, it } from 'vitest'
import { QuotaTable } from './quota-table.ts'

type Entity = Record<string, string | null>

function tableOf(key: string, limits: readonly (readonly [Entity, number])[]): QuotaTable {
  const stored = limits.map(([entity, limit]) => ({
    entity: Object.entries(entity).map(([type, name]) => ({ type, name })),
    quotas: new Map([[key, limit]]),
  }))
  return new QuotaTable(new Map(stored.map((quota, index) => [String(index), quota])))
}

const levels: readonly Entity[] = [
  { user: 'ann', 'client-id': 'web' },
  { user: 'ann', 'client-id': null },
  { user: 'ann' },
  { user: null, 'client-id': 'web' },
  { user: null, 'client-id': null },
  { user: null },
  { 'client-id': 'web' },
  { 'client-id': null },
]
const ann = { principal: 'User:ann', clientId: 'web' }

it.each([...levels.entries()])(
  'precedence level %i wins over all later ones, and is shared by the entity that it names',
  (index, level) => {
    const table = tableOf('producer_byte_rate', levels.map((entity, limit) => [entity, limit] as const).slice(index))
    expect(table.find('Produce', ann)).toEqual({
      limit: index,
      user: 'user' in level ? 'ann' : '',
      clientId: 'client-id' in level ? 'web' : '',
    })
    expect(table.find('Fetch', ann)).toBeUndefined()
  },
)

it('treats NaN as no limit, and applies the default to a client without an id', () => {
  const table = tableOf('producer_byte_rate', [
    [{ user: 'ann' }, Number.NaN],
    [{ 'client-id': null }, 5],
  ])
  expect(table.find('Produce', ann)).toBeUndefined()
  expect(table.find('Produce', { principal: 'User:bo', clientId: null })?.limit).toBe(5)
})

it('matches an IP address in any notation', () => {
  const table = tableOf('connection_creation_rate', [
    [{ ip: '167772161' }, 1],
    [{ ip: null }, 2],
  ])
  expect(['::ffff:10.0.0.1', '10.0.0.2'].map((host) => table.connectionRateOf(host))).toEqual([1, 2])
})
