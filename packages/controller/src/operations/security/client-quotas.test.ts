import { imageRecords } from '@ottla/metadata'
import { errorCodes } from '@ottla/protocol'
import { alterClientQuotasRequest } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { featureRecords, TestState } from '../../testing/test-state.ts'
import { alterClientQuotas } from './client-quotas.ts'

type Entity = Readonly<Record<string, string | null>>
type Quotas = Readonly<Record<string, number | null>>

/** Builds an entry of an AlterClientQuotas request. A null value removes the quota. */
const entry = (entity: Entity, quotas: Quotas) => ({
  entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
  ops: Object.entries(quotas).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
})

function alter(state: TestState, entries: ReturnType<typeof entry>[], validateOnly = false): number[] {
  const request = alterClientQuotasRequest.create({ entries, validateOnly })
  return state.run((current) => alterClientQuotas(current, request)).entries.map(({ errorCode }) => errorCode)
}

const quotasOf = (state: TestState) =>
  [...state.image.clientQuotas.values()].map(({ entity, quotas }) => [
    Object.fromEntries(entity.map(({ type, name }) => [type, name])),
    Object.fromEntries(quotas),
  ])

describe('alterClientQuotas', () => {
  it('sets and removes quotas, and keeps them in snapshots', () => {
    const state = new TestState(featureRecords())
    alter(state, [
      entry({ user: 'al' }, { producer_byte_rate: 1000, request_percentage: 12.5 }),
      entry({ user: null, 'client-id': 'c' }, { consumer_byte_rate: 2000 }),
    ])
    alter(state, [entry({ 'client-id': 'c', user: null }, { consumer_byte_rate: 3000, producer_byte_rate: 5 })])
    alter(state, [entry({ user: 'al' }, { request_percentage: null, speed: null })])
    const expected = [
      [{ user: 'al' }, { producer_byte_rate: 1000 }],
      [
        { user: null, 'client-id': 'c' },
        { consumer_byte_rate: 3000, producer_byte_rate: 5 },
      ],
    ]
    expect(quotasOf(state)).toEqual(expected)
    expect(quotasOf(new TestState([...imageRecords(state.image)]))).toEqual(expected)
    alter(state, [entry({ user: 'al' }, { producer_byte_rate: null })])
    expect(quotasOf(state)).toEqual(expected.slice(1))
  })

  it('writes nothing if nothing changes or the request is validate-only', () => {
    const state = new TestState(featureRecords())
    const set = entry({ user: 'al' }, { producer_byte_rate: 1000 })
    expect(alter(state, [set], true)).toEqual([errorCodes.NONE])
    expect(quotasOf(state)).toEqual([])
    alter(state, [set])
    const { offset } = state.image
    alter(state, [set, entry({ user: 'bo' }, { producer_byte_rate: null })])
    expect(state.image.offset).toBe(offset)
  })

  it.each<[string, Entity, Quotas]>([
    ['no entity', {}, { producer_byte_rate: 1 }],
    ['an unknown type', { planet: 'mars' }, { producer_byte_rate: 1 }],
    ['an empty name', { user: '' }, { producer_byte_rate: 1 }],
    ['an unknown quota', { user: 'al' }, { speed: 1 }],
    ['a quota of addresses for a user', { user: 'al' }, { connection_creation_rate: 1 }],
    ['a quota of users for an address', { ip: '10.0.0.1' }, { producer_byte_rate: 1 }],
    ['an address beside a user', { ip: '10.0.0.1', user: 'al' }, { connection_creation_rate: 1 }],
    ['what is not an address', { ip: '10.0.0.0/8' }, { connection_creation_rate: 1 }],
    ['zero', { user: 'al' }, { request_percentage: 0 }],
    ['NaN', { user: 'al' }, { producer_byte_rate: Number.NaN }],
    ['infinity', { user: 'al' }, { request_percentage: Number.POSITIVE_INFINITY }],
    ['half a byte', { user: 'al' }, { producer_byte_rate: 0.5 }],
    ['too many connections', { ip: null }, { connection_creation_rate: 2 ** 31 }],
  ])('rejects %s, and still applies the valid entries', (_words, entity, quotas) => {
    const state = new TestState(featureRecords())
    const good = entry({ user: 'bo' }, { producer_byte_rate: 7 })
    expect(alter(state, [entry(entity, quotas), good])).toEqual([errorCodes.INVALID_REQUEST, errorCodes.NONE])
    expect(quotasOf(state)).toEqual([[{ user: 'bo' }, { producer_byte_rate: 7 }]])
  })

  it('does not change an entity that is named twice', () => {
    const state = new TestState(featureRecords())
    const twice = [
      entry({ user: 'al', 'client-id': 'c' }, { producer_byte_rate: 1 }),
      entry({ 'client-id': 'c', user: 'al' }, { producer_byte_rate: 2 }),
    ]
    expect(alter(state, twice)).toEqual([errorCodes.INVALID_REQUEST])
    expect(quotasOf(state)).toEqual([])
  })
})
