// @module-tag sim
import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { storageRacesWorkload, storageWorkload } from './storage.ts'

describe('storage', () => itRunsSeeds(storageWorkload, 0, 24))
describe('storage', { tags: 'long' }, () => itRunsSeeds(storageWorkload, 25, 124))
describe('storage-races', () => itRunsSeeds(storageRacesWorkload, 0, 24))
describe('storage-races', { tags: 'long' }, () => itRunsSeeds(storageRacesWorkload, 25, 49))
