/** Entry point of the worker thread for a task with `task.isolation=thread`. */
import { serveTask } from '@ottla/connect/worker'
import { loadPlugins } from './load-plugins.ts'

void serveTask(async (worker) => (await loadPlugins(worker)).plugins)
