import { expect, it } from 'vitest'
import { nextRole, type RoleEvent, type RoleName } from './replica-role.ts'

it.each<[string, RoleEvent[], RoleName]>([
  ['leads only after its restore, even if its log has grown meanwhile', ['elected-blank', 'elected'], 'restoring'],
  [
    'keeps leading a restored partition that has no records',
    ['elected-blank', 'restore-finished', 'elected-blank'],
    'leader',
  ],
  [
    'does not lead if it is deposed during its restore',
    ['elected-blank', 'not-elected', 'restore-finished'],
    'follower',
  ],
  ['never returns once it is removed', ['elected-blank', 'removed', 'restore-finished', 'elected'], 'removed'],
])('a replica %s', (_, events, role) => {
  expect(events.reduce<RoleName>(nextRole, 'follower')).toBe(role)
})
