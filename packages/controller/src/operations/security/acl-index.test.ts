import { LayeredMap } from '@ottla/metadata'
import { expect, it, vi } from 'vitest'
import { TestState } from '../../testing/test-state.ts'
import { createAcls, deleteAcls } from './acls.ts'

const rule = { resourceName: 'orders', operation: 3, permissionType: 3 }
const create = (state: TestState, ...users: number[]) =>
  createAcls(state, {
    creations: users.map((user) => ({
      ...rule,
      resourceType: 2,
      resourcePatternType: 3,
      principal: `User:${user}`,
      host: '*',
    })),
  }).records
const remove = (state: TestState, user: number) =>
  deleteAcls(state, {
    filters: [
      {
        ...rule,
        resourceTypeFilter: 2,
        resourceNameFilter: 'orders',
        patternTypeFilter: 3,
        principalFilter: `User:${user}`,
        hostFilter: '*',
      },
    ],
  }).records

it('adds and deletes single ACLs without reading all others', ({ onTestFinished }) => {
  const state = new TestState([])
  state.apply(create(state, ...Array.from({ length: 2_000 }, (_, user) => user)))
  for (const user of [-1, -2]) state.apply(create(state, user))
  const scans = vi.spyOn(LayeredMap.prototype, 'entries')
  onTestFinished(() => scans.mockRestore())
  for (const user of [-3, -3, 7]) state.apply(create(state, user))
  for (const user of [8, 8, -3]) state.apply(remove(state, user))
  expect(state.image.acls.size).toBe(2_001)
  expect(scans).not.toHaveBeenCalled()
})

it('forgets an ACL whose record was never committed', () => {
  const state = new TestState([])
  const before = state.image
  state.apply(create(state, 1))
  expect(create(state, 1)).toEqual([])
  state.image = before
  expect(create(state, 1)).toHaveLength(1)
})
