// @module-tag sim
import { describe } from 'vitest'
import { groupsWorkload } from './groups.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('groups', () => itRunsSeeds(groupsWorkload, 0, 24))
describe('groups', { tags: 'long' }, () => itRunsSeeds(groupsWorkload, 25, 49))
describe('a static member that misses a generation', () => itRunsSeeds(groupsWorkload, 782232708, 782232708))
