import type { TaskTable } from '@ottla/platform'
import { compactionTasks } from '@ottla/storage'

/** The tasks that the broker's worker threads can run. Each thread loads this module's bundle. */
export const tasks: TaskTable = compactionTasks
