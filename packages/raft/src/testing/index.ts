export { parseScenario, printScenario, type ScenarioBlock } from '@ottla/platform/testing'
export { encodeControlRecords } from '../quorum-records.ts'
export { type BatchMark, marksOf } from './batch-mark.ts'
export { MemoryDisk, MemoryFiles } from './memory-files.ts'
