import { compactionTasks } from '../src/index.ts'

/** The tasks that the benchmark's worker threads load. */
export const tasks = compactionTasks
