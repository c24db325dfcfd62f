// @module-tag sim
import { describe } from 'vitest'
import { groupsWorkload } from './groups.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('groups', () => itRunsSeeds(groupsWorkload, 0, 24))
describe('groups', { tags: 'long' }, () => itRunsSeeds(groupsWorkload, 25, 49))
