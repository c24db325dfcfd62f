/** The entry of the thread of a task with `task.isolation=thread`. */
import { serveTask } from '@ottla/connect/worker'
import { loadPlugins } from './load-plugins.ts'

void serveTask(loadPlugins)
