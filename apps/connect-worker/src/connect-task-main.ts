/** The entry of the thread of a task with `task.isolation=thread`. */
import { serveTask } from '@ottla/connect/worker'
import { loadPlugins } from './connect-worker/load-plugins.ts'

void serveTask(loadPlugins)
