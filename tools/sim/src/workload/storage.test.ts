import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { storageRacesWorkload, storageWorkload } from './storage.ts'

describe('storage', () => itRunsSeeds(storageWorkload, 0, 124))
describe('storage-races', () => itRunsSeeds(storageRacesWorkload, 0, 49))
