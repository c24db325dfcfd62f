import { describe, expect, it } from 'vitest'
import { findChangedFiles, selectMembers } from './selection.ts'

const seconds = { 'packages/log': 20, 'packages/broker': 60, 'packages/tools': 5, 'packages/other': 1 }
const members = Object.keys(seconds)
const passed = (seconds: number) => ({ passed: 1, seconds, failures: [], skips: [], retries: [] })
const outcomes = Object.fromEntries(Object.entries(seconds).map(([member, time]) => [member, passed(time)]))
const last = { outcomes, postponed: [] }
const dependents = () => ['packages/log', 'packages/broker', 'packages/tools']

describe('the packages that npm test selects', () => {
  it('are none if nothing has changed, or only the manual', () => {
    expect(selectMembers(members, last, [], dependents)).toEqual({ members: [], postponed: [] })
    expect(selectMembers(members, last, ['docs/a.md', 'README.md'], dependents).members).toEqual([])
  })

  it('are the changed one and its cheap dependents, and the others in the next run without a change', () => {
    const first = selectMembers(members, last, ['packages/log/src/a.ts'], dependents)
    expect(first).toEqual({ members: ['packages/log', 'packages/tools'], postponed: ['packages/broker'] })
    const second = selectMembers(members, { ...first, outcomes }, ['packages/other/src/a.ts'], () => [])
    expect(second).toEqual({ members: ['packages/other'], postponed: ['packages/broker'] })
    expect(selectMembers(members, { ...second, outcomes }, [], dependents)).toEqual({
      members: ['packages/broker'],
      postponed: [],
    })
  })

  it('include a changed package that exceeds the budget, but no dependents of a changed test', () => {
    expect(selectMembers(members, last, ['packages/broker/src/a.test.ts'], dependents)).toEqual({
      members: ['packages/broker'],
      postponed: [],
    })
  })

  it('include those that failed or are new', () => {
    const failed = { ...outcomes, 'packages/broker': { ...passed(60), failures: ['wrong'] } }
    const selection = selectMembers([...members, 'packages/new'], { ...last, outcomes: failed }, [], dependents)
    expect(selection.members).toEqual(['packages/broker', 'packages/new'])
  })

  it.each(['pnpm-lock.yaml', 'vitest.config.ts', 'packages/removed/src/a.ts'])('are all if %s has changed', (file) => {
    expect(selectMembers(members, last, [file], () => [])).toEqual({ members, postponed: [] })
  })
})

it('finds edited, added and removed files', () => {
  const changed = findChangedFiles({ same: '1', edited: '1', removed: '1' }, { same: '1', edited: '2', added: '1' })
  expect(changed).toEqual(['edited', 'removed', 'added'])
})
